package io.panal.client.stack;

import io.panal.api.request.Operation;
import io.panal.api.text.ImageNames;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.TargetStack;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.OwnRights;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A compose file generated from a running stack of Docker or Panal, and verified by parsing the file and
/// comparing the result with the stack.
///
/// @param text the compose file in YAML
/// @param plan the objects that a deployment of the file would request; empty if the file is rejected
/// @param differences the reasons why the file is rejected, or the changes that a deployment would make
/// @param notes the caveats for the user that are not differences
public record ExportedStack(String text, Optional<StackPlan> plan, List<String> differences, List<String> notes) {
    /// The label that marks Docker's services while stopped for a migration by `panal stack move`.
    public static final String MOVE_LABEL = "panal.migration";

    public ExportedStack {
        differences = List.copyOf(differences);
        notes = List.copyOf(notes);
    }

    /// Exports a running stack as a compose file, without changing the swarm.
    ///
    /// @param stack the name of a stack, or else of a service outside any stack
    /// @param moreServices the names of services outside any stack, which the file adds to this stack
    /// @throws CommandFailure if the stack does not exist, is stopped for a migration, or may not be deployed by
    ///     this user
    public static ExportedStack read(ClientSession session, String stack, List<String> moreServices)
            throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        requireDeployRight(engine, stack);
        RunningStack running = RunningStack.read(engine, stack);
        List<String> notes = new ArrayList<>();
        for (String name : running.services().isEmpty() && moreServices.isEmpty() ? List.of(stack) : moreServices) {
            running = running.withAdoptedService(findStandaloneService(engine, name, moreServices.isEmpty()), engine);
            notes.add("service %s is in no stack: the file deploys it as %s, so remove it first"
                    .formatted(name, running.services().getLast().name()));
        }
        if (running.services().stream().anyMatch(service -> service.labels().containsKey(MOVE_LABEL))) {
            throw CommandFailure.because(
                    "stack %1$s is stopped for a move, so the file would lack its ports and run nowhere: export it from Panal, or after `panal stack move --back %1$s`"
                            .formatted(stack));
        }
        running.services().forEach(service -> addNotes(service.spec(), notes));
        String text = "# panal stack deploy -f FILE " + stack + "\n" + Yaml.serialize(running.project(engine, true));
        EditedComposeFile.PlanResult planned = new EditedComposeFile(stack, text, "").plan(running);
        List<String> differences = planned.plan().isPresent()
                ? running.differences(
                        session.requests(), TargetStack.of(planned.plan().get()))
                : planned.problems().stream().map(EditedComposeFile.Note::text).toList();
        return new ExportedStack(text, planned.plan(), differences, notes);
    }

    /// Returns whether the exported file is valid, and a deployment of the file would change nothing.
    public boolean isExact() {
        return differences.isEmpty();
    }

    /// Fetches a service that belongs to no stack.
    ///
    /// @param mayBeStack whether the user may have meant a stack, which changes only the error message
    private static ServiceView findStandaloneService(EngineClient engine, String name, boolean mayBeStack)
            throws CommandFailure, IOException {
        ServiceView service = ServiceView.listOf(engine.list(Operation.SERVICE_LIST)).stream()
                .filter(listed -> listed.name().equals(name))
                .findFirst()
                .orElseThrow(() -> CommandFailure.because(
                        mayBeStack
                                ? "there is no stack or service %s: see `panal stack ls`".formatted(name)
                                : "there is no service %s: see `panal service ls`".formatted(name)));
        String stack = service.labels().get(StackPlan.LABEL);
        if (stack != null) {
            throw CommandFailure.because("service %s is a part of stack %s: export that stack".formatted(name, stack));
        }
        requireDeployRight(engine, "");
        return service;
    }

    /// Fails unless the user may deploy the stack. A read-only user receives services with redacted values, so the
    /// exported file would be silently wrong.
    ///
    /// @param stack the stack's name; empty for services outside any stack
    private static void requireDeployRight(EngineClient engine, String stack) throws CommandFailure, IOException {
        OwnRights rights = OwnRights.read(engine);
        if (!rights.canDeploy(stack)) {
            throw CommandFailure.because(
                    "you may export only what you may deploy, because other services' values are hidden: see `panal whoami`");
        }
    }

    /// Adds a note for each part of a service that a deployment may not reproduce: an image without a digest, or
    /// an environment variable without a value.
    private static void addNotes(ServiceSpecView spec, List<String> notes) {
        ContainerSpecView container = spec.containerSpec();
        if (!ImageNames.hasDigest(container.image())) {
            notes.add("service %s has no digest for %s: a deployment may get another image"
                    .formatted(spec.name(), container.image()));
        }
        for (String variable : container.env()) {
            if (!variable.contains("=")) {
                notes.add("service %s has no value for %s: a deployment takes it from your environment"
                        .formatted(spec.name(), variable));
            }
        }
    }
}
