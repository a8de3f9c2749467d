package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.NodeView;
import io.panal.client.view.TlsInfoView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `node ls`, which lists the swarm's nodes sorted by hostname.
final class NodeList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal node ls",
            "[OPTIONS]",
            "List nodes in the swarm",
            List.of("panal node ls", "panal node list"),
            "-f, --filter filter   Filter output based on conditions provided\n"
                    + CommandUsage.TABLE_FORMAT
                    + "-q, --quiet   Only display IDs\n",
            CommandUsage.Arity.NONE);
    /// The default table format and column headers of `node ls`.
    private static final ListKind LISTING = new ListKind(
            "*node.nodeContext",
            "table {{.ID}} {{if .Self}}*{{else}} {{ end }}\t{{.Hostname}}\t{{.Status}}\t{{.Availability}}"
                    + "\t{{.ManagerStatus}}\t{{.EngineVersion}}",
            Map.of(
                    "ID", "ID",
                    "Self", "",
                    "Hostname", "HOSTNAME",
                    "Status", "STATUS",
                    "Availability", "AVAILABILITY",
                    "ManagerStatus", "MANAGER STATUS",
                    "EngineVersion", "ENGINE VERSION",
                    "TLSStatus", "TLS STATUS"));

    private NodeList() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean quiet = arguments.isOn("quiet");
        List<NodeView> nodes = NodeView.listOf(
                session.engine().list(RequestPath.of(Operation.NODE_LIST).filters(arguments.filters())));
        nodes.sort((one, other) -> Text.NATURAL.compare(one.hostname(), other.hostname()));
        JsonObject info =
                nodes.isEmpty() || quiet ? JsonObject.empty() : session.engine().info();
        List<Map<String, @Nullable Object>> rows = new ArrayList<>(nodes.size());
        for (NodeView node : nodes) {
            rows.add(row(node, info));
        }
        String format = arguments.text("format");
        boolean isTable = format.isEmpty() || format.equals("table");
        session.out().print(LISTING.render(quiet && isTable ? "{{.ID}}" : format, rows));
        return 0;
    }

    /// Returns a node's template fields for `node ls`.
    ///
    /// @param info the daemon's `/info` response
    private static Map<String, @Nullable Object> row(NodeView node, JsonObject info) {
        Map<String, @Nullable Object> row = new HashMap<>();
        row.put("ID", node.id());
        row.put("Self", node.id().equals(info.text("Swarm.NodeID")));
        row.put("Hostname", node.hostname());
        row.put("Status", Text.capitalize(node.state()));
        row.put("Availability", Text.capitalize(node.availability()));
        row.put("ManagerStatus", node.isLeader() ? "Leader" : Text.capitalize(node.reachability()));
        row.put("EngineVersion", node.engineVersion());
        row.put("TLSStatus", tlsStatus(node, info));
        return row;
    }

    /// Compares a node's CA with the swarm's CA in `info`, and returns `Ready`, `Needs Rotation` or `Unknown`.
    private static String tlsStatus(NodeView node, JsonObject info) {
        JsonObject expected = info.tree("Swarm.Cluster.TLSInfo");
        TlsInfoView held = node.tlsInfo();
        if (expected.map().isEmpty() || held.map().isEmpty()) {
            return "Unknown";
        }
        return expected.map().equals(held.map()) ? "Ready" : "Needs Rotation";
    }
}
