package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.NewestRelease;
import io.panal.client.deploy.Rollout;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackPaths;
import io.panal.core.access.Operation;
import io.panal.core.model.ReleaseSource;
import java.io.IOException;
import java.util.ArrayList;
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
            -m, --message string   Note for the stack's history
            -q, --quiet   Suppress progress output
            --timeout duration   Give up waiting after this time (default 10m)
            """,
            new CommandUsage.Arity(0, 2, false));

    private StackRollback() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackRollback());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> operands = addDefaultStack(arguments.operands(), session);
        String stack = operands.getFirst();
        Map<String, JsonObject> before = specs(stack, session);
        RequestPath path = RequestPath.of(Operation.STACK_ROLLBACK, stack)
                .with("release", operands.size() > 1 ? operands.getLast() : "");
        ReleaseSource source = ReleaseSource.NONE.withMessage(arguments.text("message"));
        JsonObject response = session.engine().post(path.with("message", source.message()), Map.of());
        response.texts("Skipped").forEach(session.out()::println);
        session.out().println("Returning stack " + stack + " to release " + response.number("ReturnsTo"));
        Map<String, JsonObject> after = specs(stack, session);
        Set<String> changed = new TreeSet<>(after.keySet());
        changed.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        before.keySet().stream()
                .filter(name -> !after.containsKey(name))
                .forEach(name -> session.out().println("Removing service " + name));
        changed.forEach(name ->
                session.out().println((before.containsKey(name) ? "Updating" : "Creating") + " service " + name));
        session.out().flush();
        response.texts("Warnings").forEach(session.err()::println);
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
    private static List<String> addDefaultStack(List<String> operands, Session session)
            throws CommandFailure, IOException {
        boolean isOnlyRelease = operands.size() == 1
                && operands.getFirst().matches("[0-9]+")
                && specs(operands.getFirst(), session).isEmpty();
        List<String> complete = new ArrayList<>(operands);
        if (operands.isEmpty() || isOnlyRelease) {
            complete.addFirst(StackNames.resolve(List.of(), session));
        }
        return complete;
    }

    /// Fetches the current specs of a stack's services, by service name.
    private static Map<String, JsonObject> specs(String stack, Session session) throws CommandFailure, IOException {
        Map<String, JsonObject> specs = new TreeMap<>();
        for (JsonObject service :
                session.engine().list(StackPaths.listInStack(Operation.SERVICE_LIST, stack, Map.of()))) {
            specs.put(service.text("Spec.Name"), service.tree("Spec"));
        }
        return specs;
    }
}
