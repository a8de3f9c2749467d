package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.StackPatch;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StoredVariables;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.tree.Mapping;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The stack whose setting a command changes, with its running services and the compose files that are at hand.
///
/// The files only tell where a variable is used. Nothing else of them is deployed.
///
/// @param request the files of the working directory; empty if `--stack` has named the stack
record SettingTarget(String stack, List<ServiceView> services, Optional<Request> request, Session session) {
    /// The options of a command that makes a release with a changed setting.
    static final String OPTIONS = "-d, --detach   Exit immediately instead of waiting for all tasks to run\n"
            + StackNames.OPTIONS
            + "--timeout duration   Give up waiting after this time (default 10m)\n";

    /// Finds the stack. One that does not run yet needs its files, so that a typo stores nothing.
    static SettingTarget of(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolveOptions(arguments, session);
        Optional<Request.Variant> variant = StackNames.readVariant(arguments, "environment");
        Optional<Request> request = arguments.has("stack")
                ? Optional.empty()
                : Optional.of(StackNames.requestHere(session).withVariant(variant));
        List<ServiceView> services = StackPatch.listServices(session.engine(), stack);
        if (services.isEmpty() && (request.isEmpty() || !Projects.hasVariant(request.get(), StackFile.disk(session)))) {
            throw CommandFailure.because(
                    "nothing found in stack: %s\nBefore its first deployment, run the command beside its files."
                            .formatted(stack));
        }
        return new SettingTarget(stack, services, request, session);
    }

    /// Reads the files with these variables; empty if there are none, or they are not valid so.
    Optional<Mapping> readFiles(Map<String, String> variables) {
        return request.map(files -> Projects.read(files.withVariables(variables), StackFile.disk(session)))
                .filter(ReadResult.Read.class::isInstance)
                .map(result -> ((ReadResult.Read) result).project());
    }

    /// Fetches the stack's stored variables, in order to change them.
    StoredVariables readVariables() throws CommandFailure, IOException {
        return new StoredVariables(session, StackSettings.read(session.engine(), stack), services, this::readFiles);
    }

    /// Waits for the services that have changed, unless `--detach` is set.
    void await(Set<String> changed, Arguments arguments) throws CommandFailure, IOException {
        if (changed.isEmpty()) {
            session.out().println("Stored for stack %s. No running service has changed.".formatted(stack));
        } else if (!arguments.isOn("detach")) {
            Rollout.await(session, stack, changed, StackDeploy.timeout(arguments), false);
        }
    }
}
