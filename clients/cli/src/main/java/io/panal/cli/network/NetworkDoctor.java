package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NetworkCheckView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `network doctor`, which compares the network state in the nodes' kernels with the desired state.
///
/// Differences are printed to stdout, and errors to stderr.
final class NetworkDoctor implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network doctor",
            "[OPTIONS]",
            "Compare the networks in the nodes' kernels with the desired state",
            "--fix   Repair all differences\n" + CommandUsage.TABLE_FORMAT
                    + "--node list   Check only this node (can be repeated)\n",
            CommandUsage.Arity.NONE);
    /// The default table format and column headers for the differences that `network doctor` finds.
    private static final ListKind LISTING = new ListKind(
            "*network.differenceContext",
            "table {{.Node}}\t{{.Where}}\t{{.What}}\t{{.Found}}\t{{.Wanted}}",
            Map.of(
                    "Node", "NODE",
                    "NodeID", "NODE ID",
                    "Where", "WHERE",
                    "What", "WHAT",
                    "Found", "FOUND",
                    "Wanted", "DESIRED",
                    "Mended", "REPAIRED"));

    private NetworkDoctor() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkDoctor());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean fix = arguments.isOn("fix");
        String format = arguments.text("format");
        boolean isTable = format.isEmpty() || format.startsWith("table");
        Map<String, List<String>> limit = arguments.has("node") ? Map.of("node", arguments.all("node")) : Map.of();
        if (fix) {
            NetworkCheckView repaired = new NetworkCheckView(session.engine()
                    .post(RequestPath.of(Operation.NETWORK_REPAIR).filters(limit), null));
            print(session, isTable ? "Repaired:" : "", format, rows(repaired, true));
        }
        NetworkCheckView found = new NetworkCheckView(
                session.engine().get(RequestPath.of(Operation.NETWORK_CHECK).filters(limit)));
        List<NetworkCheckView.Node> nodes = found.nodes();
        List<Map<String, @Nullable Object>> differences = rows(found, false);
        print(session, isTable && fix ? "Remaining differences:" : "", format, differences);
        boolean hasErrors = printNodeErrors(session, nodes);
        if (found.scope().equals("node") && !nodes.getFirst().id().isEmpty()) {
            session.err()
                    .println(
                            "This node is not a manager, so it checked only its own networks; a manager checks all nodes.");
        }
        if (!differences.isEmpty() || hasErrors) {
            return 1;
        }
        if (isTable) {
            session.out().println(noDifferencesMessage(nodes));
        }
        return 0;
    }

    /// Returns the message that the nodes' kernel networking matches the desired state.
    private static String noDifferencesMessage(List<NetworkCheckView.Node> nodes) {
        return nodes.size() == 1
                ? "The networks of %s have no differences.".formatted(name(nodes.getFirst()))
                : "The networks of %d nodes have no differences.".formatted(nodes.size());
    }

    /// Prints the nodes that did not respond, and the problems that nodes report.
    ///
    /// @return whether anything was printed
    private static boolean printNodeErrors(Session session, List<NetworkCheckView.Node> nodes) {
        boolean any = false;
        for (NetworkCheckView.Node node : nodes) {
            String error = node.error();
            if (!error.isEmpty()) {
                session.err().println("node %s did not respond: %s".formatted(name(node), error));
                any = true;
            }
            for (String problem : node.problems()) {
                session.err().println("node %s: %s".formatted(name(node), problem));
                any = true;
            }
        }
        return any;
    }

    /// Returns the node's hostname, or the ID if the hostname is unknown.
    private static String name(NetworkCheckView.Node node) {
        return node.hostname().isEmpty() ? node.id() : node.hostname();
    }

    /// Returns one table row per difference between a node's actual and desired network state.
    private static List<Map<String, @Nullable Object>> rows(NetworkCheckView response, boolean isRepaired) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (NetworkCheckView.Node node : response.nodes()) {
            for (NetworkCheckView.Difference difference : node.differences()) {
                rows.add(Map.of(
                        "Node", name(node),
                        "NodeID", node.id(),
                        "Where", difference.where(),
                        "What", difference.what(),
                        "Found", difference.found(),
                        "Wanted", difference.desired(),
                        "Mended", Boolean.toString(isRepaired)));
            }
        }
        return rows;
    }

    /// Prints the network differences under an optional title. Prints nothing for an empty list.
    private static void print(
            Session session, String title, String format, List<Map<String, @Nullable Object>> differences)
            throws CommandFailure {
        if (differences.isEmpty()) {
            return;
        }
        if (!title.isEmpty()) {
            session.out().println(title);
        }
        session.out().print(LISTING.render(format, differences));
    }
}
