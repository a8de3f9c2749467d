package io.panal.cli.stack;

import io.panal.api.model.ReleaseSource;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.DataGuard;
import io.panal.client.deploy.NewestRelease;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.ServiceChanges;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StackVariables;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackPaths;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Implements `stack rollback`, which reverts a whole stack to the previous good release (recorded deployment) or
/// to a chosen release.
final class StackRollback implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack rollback",
            "[OPTIONS] [STACK] [RELEASE]",
            "Return a whole stack to its previous good release, or to a given one",
            """
            -d, --detach   Exit immediately instead of waiting for all tasks to run
            """ + StackNames.OPTION + DataGuard.OPTION_HELP + """
            -m, --message string   Note for the stack's history
            -q, --quiet   Suppress progress output
            --timeout duration   Give up waiting after this time (default 10m)
            --with-secrets   Also restore the release's secrets, if they have been replaced since
            """,
            new CommandUsage.Arity(0, 2, false));

    private StackRollback() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackRollback());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> operands = addDefaultStack(arguments, session);
        String stack = operands.getFirst();
        Map<String, ServiceSpecView> before = specs(stack, session);
        String release = operands.size() > 1 ? operands.getLast() : "";
        new DataGuard(session.engine(), arguments.all(DataGuard.OPTION))
                .checkRollback(stack, release)
                .require();
        RequestPath path = RequestPath.of(Operation.STACK_ROLLBACK, stack)
                .with("release", release)
                .with("secrets", arguments.isOn("with-secrets"));
        ReleaseSource source = ReleaseSource.NONE.withMessage(arguments.text("message"));
        JsonObject response = session.engine().post(path.with("message", source.message()), Map.of());
        response.texts("Skipped").forEach(session.out()::println);
        session.out().println("Returning stack " + stack + " to release " + response.number("ReturnsTo"));
        Map<String, ServiceSpecView> after = specs(stack, session);
        Set<String> changed = new TreeSet<>(after.keySet());
        changed.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        before.keySet().stream()
                .filter(name -> !after.containsKey(name))
                .forEach(name -> session.out().println("Removing service " + name));
        for (String name : changed) {
            ServiceSpecView previous = before.get(name);
            session.out().println((previous != null ? "Updating" : "Creating") + " service " + name);
            if (previous != null) {
                ServiceChanges.list(previous, Objects.requireNonNull(after.get(name)))
                        .forEach(line -> session.out().println("  " + line));
            }
        }
        session.out().flush();
        response.texts("Warnings").forEach(session.err()::println);
        warnAboutVariables(stack, after.values(), session);
        if (!source.message().isEmpty()) {
            NewestRelease.fetch(stack, session.engine())
                    .describeUnrecorded(source, true)
                    .ifPresent(session.err()::println);
        }
        if (!arguments.isOn("detach")) {
            Rollout.await(session, stack, changed, StackDeploy.timeout(arguments), arguments.isOn("quiet"));
        }
        return 0;
    }

    /// Returns the positional arguments with the stack first. A single number is a release of the working
    /// directory's stack, unless a stack has that number as its name.
    private static List<String> addDefaultStack(Arguments arguments, Session session)
            throws CommandFailure, IOException {
        List<String> operands = arguments.operands();
        boolean isOnlyRelease = operands.size() == 1
                && operands.getFirst().matches("[0-9]+")
                && specs(operands.getFirst(), session).isEmpty();
        List<String> complete = new ArrayList<>(operands);
        List<String> named = operands.isEmpty() || isOnlyRelease ? List.of() : List.of(complete.removeFirst());
        complete.addFirst(StackNames.resolve(named, StackNames.readVariant(arguments, "environment"), session));
        return complete;
    }

    /// Fetches the current specs of a stack's services, by service name.
    private static Map<String, ServiceSpecView> specs(String stack, Session session)
            throws CommandFailure, IOException {
        Map<String, ServiceSpecView> specs = new TreeMap<>();
        for (ServiceView service : ServiceView.listOf(
                session.engine().list(StackPaths.listInStack(Operation.SERVICE_LIST, stack, Map.of())))) {
            specs.put(service.name(), service.spec());
        }
        return specs;
    }

    /// Warns about the stored variables whose values a rollback has undone only until the next deployment.
    private static void warnAboutVariables(String stack, Collection<ServiceSpecView> specs, Session session)
            throws CommandFailure, IOException {
        StackVariables stored = StackSettings.read(session.engine(), stack).variables();
        for (String name : stored.byName().keySet()) {
            if (specs.stream()
                    .anyMatch(spec -> !Objects.equals(
                            spec.variables().get(name),
                            stored.apply(spec.nameInStack(), spec.variables()).get(name)))) {
                session.err()
                        .println(
                                "Warning: the next deployment gives %1$s its stored value again: `panal env unset --stack %2$s %1$s` prevents that"
                                        .formatted(name, stack));
            }
        }
    }
}
