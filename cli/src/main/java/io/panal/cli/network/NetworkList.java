package io.panal.cli.network;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.LabelColumn;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `network ls`, which lists networks sorted by name.
final class NetworkList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal network ls",
            "[OPTIONS]",
            "List networks",
            List.of("panal network ls", "panal network list"),
            "-f, --filter filter   Provide filter values (e.g. \"driver=bridge\")\n" + CommandUsage.TABLE_FORMAT + """
                    --no-trunc   Do not truncate the output
                    -q, --quiet   Only display network IDs
                    """,
            CommandUsage.Arity.NONE);
    /// The default table format and column headers of `network ls`.
    private static final ListKind LISTING = new ListKind(
            "*network.networkContext",
            "table {{.ID}}\t{{.Name}}\t{{.Driver}}\t{{.Scope}}",
            Map.of(
                    "ID", "NETWORK ID",
                    "Name", "NAME",
                    "Driver", "DRIVER",
                    "Scope", "SCOPE",
                    "IPv4", "IPV4",
                    "IPv6", "IPV6",
                    "Internal", "INTERNAL",
                    "Labels", "LABELS",
                    "CreatedAt", "CREATED AT"));

    private NetworkList() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<JsonObject> networks =
                session.engine().list(RequestPath.of(Operation.NETWORK_LIST).filters(arguments.filters()));
        networks.sort((one, other) -> Text.NATURAL.compare(one.text("Name"), other.text("Name")));
        boolean shorten = !arguments.isOn("no-trunc");
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (JsonObject network : networks) {
            rows.add(row(network, shorten));
        }
        String format = arguments.text("format");
        boolean quiet = arguments.isOn("quiet") && (format.isEmpty() || format.equals("table"));
        session.out().print(LISTING.render(quiet ? "{{.ID}}" : format, rows));
        return 0;
    }

    /// Returns a network's template fields for `network ls`.
    ///
    /// @param shorten whether the ID is truncated
    private static Map<String, @Nullable Object> row(JsonObject network, boolean shorten) {
        Map<String, @Nullable Object> row = new HashMap<>();
        row.put("ID", shorten ? Text.shortId(network.text("Id")) : network.text("Id"));
        row.put("Name", network.text("Name"));
        row.put("Driver", network.text("Driver"));
        row.put("Scope", network.text("Scope"));
        row.put("IPv4", Boolean.toString(network.isTrue("EnableIPv4")));
        row.put("IPv6", Boolean.toString(network.isTrue("EnableIPv6")));
        row.put("Internal", Boolean.toString(network.isTrue("Internal")));
        row.put("Labels", LabelColumn.format(network.strings("Labels")));
        row.put("CreatedAt", network.text("Created").replace('T', ' ').replace("Z", " +0000 UTC"));
        row.put("Label", LabelColumn.lookup(network.strings("Labels")));
        return row;
    }
}
