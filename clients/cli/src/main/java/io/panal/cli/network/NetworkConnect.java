package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Implements `network connect`, which attaches a container to a network.
final class NetworkConnect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network connect",
            "[OPTIONS] NETWORK CONTAINER",
            "Connect a container to a network",
            """
            --alias strings   Add network-scoped alias for the container
            --driver-opt strings   driver options for the network
            --gw-priority int   Highest gw-priority provides the default gateway. Accepts positive and negative values.
            --ip string   IPv4 address (e.g., "172.30.100.104")
            --ip6 string   IPv6 address (e.g., "2001:db8::33")
            --link list   Add link to another container
            --link-local-ip strings   Add a link-local address for the container
            """,
            CommandUsage.Arity.TWO);

    private NetworkConnect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkConnect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject addresses = JsonObject.empty();
        if (arguments.has("ip")) {
            addresses.put("IPv4Address", arguments.text("ip"));
        }
        if (arguments.has("ip6")) {
            addresses.put("IPv6Address", arguments.text("ip6"));
        }
        if (arguments.has("link-local-ip")) {
            addresses.put("LinkLocalIPs", splitAtCommas(arguments.all("link-local-ip")));
        }
        // The daemon fills in the rest of an endpoint; docker sends it empty too.
        JsonObject place = JsonObject.empty()
                .put("IPAMConfig", addresses.map())
                .put("Links", arguments.has("link") ? arguments.all("link") : null)
                .put("Aliases", splitAtCommas(arguments.all("alias")))
                .put("MacAddress", "")
                .put("DriverOpts", driverOptions(arguments))
                .put("GwPriority", arguments.has("gw-priority") ? Long.parseLong(arguments.text("gw-priority")) : 0)
                .put("NetworkID", "")
                .put("EndpointID", "")
                .put("Gateway", "")
                .put("IPAddress", "")
                .put("IPPrefixLen", 0)
                .put("IPv6Gateway", "")
                .put("GlobalIPv6Address", "")
                .put("GlobalIPv6PrefixLen", 0)
                .put("DNSNames", null);
        JsonObject request =
                JsonObject.empty().put("Container", arguments.operand(1)).put("EndpointConfig", place.map());
        session.engine().post(RequestPath.of(Operation.NETWORK_CONNECT, arguments.operand(0)), request.map());
        return 0;
    }

    /// Parses the `key=value` pairs of `--driver-opt`.
    private static Map<String, String> driverOptions(Arguments arguments) throws CommandFailure {
        Map<String, String> options = new LinkedHashMap<>();
        for (String pair : splitAtCommas(arguments.all("driver-opt"))) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw CommandFailure.because("invalid key/value pair format in driver options");
            }
            options.put(
                    pair.substring(0, equals).strip(),
                    pair.substring(equals + 1).strip());
        }
        return options;
    }

    private static List<String> splitAtCommas(List<String> values) {
        return values.stream().flatMap(value -> Stream.of(value.split(",", -1))).toList();
    }
}
