package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.RebalanceView;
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
        RebalanceView.Plan plan = new RebalanceView.Plan(engine.get(path(Operation.REBALANCE_PLAN, arguments)));
        for (RebalanceView.Staying staying : plan.staying()) {
            session.out().println("%s is left alone: %s.".formatted(staying.service(), staying.reason()));
        }
        RequestPath path = path(Operation.REBALANCE_LIST, arguments);
        if (arguments.isOn("dry-run")) {
            printMoves(plan.moves(), session);
        } else {
            // The leader computes a fresh plan, so print the leader's moves, including any earlier rebalance that
            // is still running.
            Set<String> finishedEarlier = RebalanceView.listOf(engine.list(path)).stream()
                    .filter(one -> !one.isUnderWay())
                    .map(NodeRebalance::identity)
                    .collect(Collectors.toSet());
            var _ = engine.post(path(Operation.REBALANCE_BEGIN, arguments), null);
            List<RebalanceView> begun = listCurrentRebalances(engine, path, finishedEarlier);
            printMoves(moves(begun), session);
            if (!arguments.isOn("detach") && !begun.isEmpty()) {
                reportOutcome(follow(session, path, finishedEarlier), session);
            }
        }
        if (plan.isPartial()) {
            session.out().println("That is the most for one rebalance: run the command again afterwards.");
        }
        return 0;
    }

    /// Returns the request path of a rebalance endpoint, restricted to the services on the command line.
    private static RequestPath path(Operation operation, Arguments arguments) {
        return RequestPath.of(operation).with("services", String.join(",", arguments.operands()));
    }

    /// Returns a key that identifies one rebalance: the service and the start time.
    private static String identity(RebalanceView rebalance) {
        return rebalance.service() + " " + rebalance.startedAt();
    }

    /// Fetches the services' rebalances, omitting the rebalances that ended before this command started.
    private static List<RebalanceView> listCurrentRebalances(
            EngineClient engine, RequestPath path, Set<String> finishedEarlier) throws IOException {
        return RebalanceView.listOf(engine.list(path)).stream()
                .filter(one -> !finishedEarlier.contains(identity(one)))
                .toList();
    }

    /// Returns the task relocations of all these rebalances.
    private static List<RebalanceView.Move> moves(List<RebalanceView> rebalances) {
        return rebalances.stream().flatMap(one -> one.moves().stream()).toList();
    }

    private static void printMoves(List<RebalanceView.Move> moves, Session session) {
        String rows = moves.stream()
                .map(move -> "%s\t%s\t%s\n".formatted(move.task(), move.from(), move.to()))
                .sorted(Text.NATURAL)
                .collect(Collectors.joining());
        session.out().print(moves.isEmpty() ? "No task needs to move.\n" : Columns.align("TASK\tFROM\tTO\n" + rows));
        session.out().flush();
    }

    /// Polls the rebalances and prints each change of a task's move. Returns the final states once all rebalances
    /// have ended.
    private static List<RebalanceView> follow(Session session, RequestPath path, Set<String> finishedEarlier)
            throws CommandFailure, IOException {
        Map<String, String> lastLineByTask = new HashMap<>();
        while (true) {
            List<RebalanceView> now = listCurrentRebalances(session.engine(), path, finishedEarlier);
            for (RebalanceView.Move move : moves(now)) {
                String line = describeMove(move);
                if (!line.isEmpty() && !line.equals(lastLineByTask.put(move.task(), line))) {
                    session.out().println(move.task() + ": " + line);
                }
            }
            session.out().flush();
            if (now.stream().noneMatch(one -> one.isUnderWay())) {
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
    private static String describeMove(RebalanceView.Move move) {
        String reason = move.error().isEmpty() ? "" : " (" + move.error().replace('\n', ' ') + ")";
        return switch (move.state()) {
            case "starting" -> "starting on " + move.to() + reason;
            case "moved" -> "runs on " + move.to();
            case "failed" -> "did not start on " + move.to() + reason;
            case "stayed" -> "stays on " + move.from();
            default -> move.hasWaitsFor() ? "waits for " + move.waitsFor() : "";
        };
    }

    /// Prints the number of moved tasks, or throws if a task did not move or a rebalance reported a problem.
    private static void reportOutcome(List<RebalanceView> ended, Session session) throws CommandFailure {
        List<RebalanceView.Move> moves = moves(ended);
        long moved = moves.stream().filter(move -> move.state().equals("moved")).count();
        String reasons = ended.stream()
                .filter(one -> !one.message().isEmpty())
                .map(one -> "; %s: %s".formatted(one.service(), one.message()))
                .collect(Collectors.joining());
        if (moved < moves.size() || !reasons.isEmpty()) {
            throw CommandFailure.because(
                    "%d of %d tasks have moved%s. Look at `panal service ps`, then run the command again"
                            .formatted(moved, moves.size(), reasons));
        }
        session.out().println(moved == 1 ? "1 task has moved." : moved + " tasks have moved.");
    }
}
