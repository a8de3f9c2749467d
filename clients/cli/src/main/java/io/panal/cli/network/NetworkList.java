package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.LabelColumn;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.NetworkView;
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
        List<NetworkView> networks = NetworkView.listOf(
                session.engine().list(RequestPath.of(Operation.NETWORK_LIST).filters(arguments.filters())));
        networks.sort((one, other) -> Text.NATURAL.compare(one.name(), other.name()));
        boolean shorten = !arguments.isOn("no-trunc");
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (NetworkView network : networks) {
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
    private static Map<String, @Nullable Object> row(NetworkView network, boolean shorten) {
        Map<String, @Nullable Object> row = new HashMap<>();
        row.put("ID", shorten ? Text.shortId(network.id()) : network.id());
        row.put("Name", network.name());
        row.put("Driver", network.driver());
        row.put("Scope", network.scope());
        row.put("IPv4", Boolean.toString(network.hasIpv4()));
        row.put("IPv6", Boolean.toString(network.hasIpv6()));
        row.put("Internal", Boolean.toString(network.isInternal()));
        row.put("Labels", LabelColumn.format(network.labels()));
        row.put("CreatedAt", network.created().replace('T', ' ').replace("Z", " +0000 UTC"));
        row.put("Label", LabelColumn.lookup(network.labels()));
        return row;
    }
}
