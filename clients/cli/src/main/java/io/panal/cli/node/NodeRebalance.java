package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Implements `node rebalance`, which redistributes the tasks of replicated services over the nodes.
final class NodeRebalance implements Subcommand.Action {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal node rebalance",
            "[OPTIONS] [SERVICE...]",
            "Spread tasks over the nodes again, within each service's update rules",
            """
            -d, --detach   Exit immediately instead of waiting for the tasks to move
            --dry-run   Only show which tasks would move
            """,
            CommandUsage.Arity.ANY);

    private NodeRebalance() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeRebalance());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        JsonObject plan = engine.get(path(Operation.REBALANCE_PLAN, arguments));
        for (JsonObject staying : plan.trees("Staying")) {
            session.out().println("%s is left alone: %s.".formatted(staying.text("Service"), staying.text("Reason")));
        }
        RequestPath path = path(Operation.REBALANCE_LIST, arguments);
        if (arguments.isOn("dry-run")) {
            printMoves(plan.trees("Moves"), session);
        } else {
            // The leader computes a fresh plan, so print the leader's moves, including any earlier rebalance that
            // is still running.
            Set<String> finishedEarlier = engine.list(path).stream()
                    .filter(one -> !one.isTrue("UnderWay"))
                    .map(NodeRebalance::identity)
                    .collect(Collectors.toSet());
            var _ = engine.post(path(Operation.REBALANCE_BEGIN, arguments), null);
            List<JsonObject> begun = listCurrentRebalances(engine, path, finishedEarlier);
            printMoves(moves(begun), session);
            if (!arguments.isOn("detach") && !begun.isEmpty()) {
                reportOutcome(follow(session, path, finishedEarlier), session);
            }
        }
        if (plan.isTrue("Partial")) {
            session.out().println("That is the most for one rebalance: run the command again afterwards.");
        }
        return 0;
    }

    /// Returns the request path of a rebalance endpoint, restricted to the services on the command line.
    private static RequestPath path(Operation operation, Arguments arguments) {
        return RequestPath.of(operation).with("services", String.join(",", arguments.operands()));
    }

    /// Returns a key that identifies one rebalance: the service and the start time.
    private static String identity(JsonObject rebalance) {
        return rebalance.text("Service") + " " + rebalance.text("StartedAt");
    }

    /// Fetches the services' rebalances, omitting the rebalances that ended before this command started.
    private static List<JsonObject> listCurrentRebalances(
            EngineClient engine, RequestPath path, Set<String> finishedEarlier) throws IOException {
        return engine.list(path).stream()
                .filter(one -> !finishedEarlier.contains(identity(one)))
                .toList();
    }

    /// Returns the task relocations of all these rebalances.
    private static List<JsonObject> moves(List<JsonObject> rebalances) {
        return rebalances.stream().flatMap(one -> one.trees("Moves").stream()).toList();
    }

    private static void printMoves(List<JsonObject> moves, Session session) {
        String rows = moves.stream()
                .map(move -> "%s\t%s\t%s\n".formatted(move.text("Task"), move.text("From"), move.text("To")))
                .sorted(Text.NATURAL)
                .collect(Collectors.joining());
        session.out().print(moves.isEmpty() ? "No task needs to move.\n" : Columns.align("TASK\tFROM\tTO\n" + rows));
        session.out().flush();
    }

    /// Polls the rebalances and prints each change of a task's move. Returns the final states once all rebalances
    /// have ended.
    private static List<JsonObject> follow(Session session, RequestPath path, Set<String> finishedEarlier)
            throws CommandFailure, IOException {
        Map<String, String> lastLineByTask = new HashMap<>();
        while (true) {
            List<JsonObject> now = listCurrentRebalances(session.engine(), path, finishedEarlier);
            for (JsonObject move : moves(now)) {
                String line = describeMove(move);
                if (!line.isEmpty() && !line.equals(lastLineByTask.put(move.text("Task"), line))) {
                    session.out().println(move.text("Task") + ": " + line);
                }
            }
            session.out().flush();
            if (now.stream().noneMatch(one -> one.isTrue("UnderWay"))) {
                return now;
            }
            try {
                session.pause(POLL_INTERVAL);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw CommandFailure.because("interrupted; the tasks continue to move");
            }
        }
    }

    /// Returns the progress text of a task's relocation, such as `starting on node2`; empty if there is nothing to
    /// report.
    private static String describeMove(JsonObject move) {
        String reason =
                move.text("Err").isEmpty() ? "" : " (" + move.text("Err").replace('\n', ' ') + ")";
        return switch (move.text("State")) {
            case "starting" -> "starting on " + move.text("To") + reason;
            case "moved" -> "runs on " + move.text("To");
            case "failed" -> "did not start on " + move.text("To") + reason;
            case "stayed" -> "stays on " + move.text("From");
            default -> move.has("WaitsFor") ? "waits for " + move.text("WaitsFor") : "";
        };
    }

    /// Prints the number of moved tasks, or throws if a task did not move or a rebalance reported a problem.
    private static void reportOutcome(List<JsonObject> ended, Session session) throws CommandFailure {
        List<JsonObject> moves = moves(ended);
        long moved = moves.stream()
                .filter(move -> move.text("State").equals("moved"))
                .count();
        String reasons = ended.stream()
                .filter(one -> !one.text("Message").isEmpty())
                .map(one -> "; %s: %s".formatted(one.text("Service"), one.text("Message")))
                .collect(Collectors.joining());
        if (moved < moves.size() || !reasons.isEmpty()) {
            throw CommandFailure.because(
                    "%d of %d tasks have moved%s. Look at `panal service ps`, then run the command again"
                            .formatted(moved, moves.size(), reasons));
        }
        session.out().println(moved == 1 ? "1 task has moved." : moved + " tasks have moved.");
    }
}
