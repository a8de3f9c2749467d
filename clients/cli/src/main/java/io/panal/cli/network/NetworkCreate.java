package io.panal.cli.network;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ResultView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements `network create`, which creates a network and prints the ID.
final class NetworkCreate implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network create", "[OPTIONS] NETWORK", "Create a network", """
            --attachable   Enable manual container attachment
            --aux-address map   Auxiliary IPv4 or IPv6 addresses used by Network driver (default map[])
            --config-from string   The network from which to copy the configuration
            --config-only   Create a configuration only network
            -d, --driver string   Driver to manage the Network (default "bridge")
            --gateway strings   IPv4 or IPv6 Gateway for the master subnet
            --ingress   Create swarm routing-mesh network
            --internal   Restrict external access to the network
            --ip-range strings   Allocate container ip from a sub-range
            --ipam-driver string   IP Address Management Driver (default "default")
            --ipam-opt map   Set IPAM driver specific options (default map[])
            --ipv4   Enable or disable IPv4 address assignment (default true)
            --ipv6   Enable or disable IPv6 address assignment
            --label list   Set metadata on a network
            -o, --opt map   Set driver specific options (default map[])
            --scope string   Control the network's scope
            --subnet strings   Subnet in CIDR format that represents a network segment
            """, CommandUsage.Arity.ONE);

    private NetworkCreate() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkCreate());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject addresses = JsonObject.empty()
                .put("Driver", arguments.text("ipam-driver", "default"))
                .put("Options", arguments.pairs("ipam-opt"))
                .put("Config", ipamConfigs(arguments));
        JsonObject request = JsonObject.empty()
                .put("Name", arguments.operand(0))
                .put("Driver", arguments.text("driver", "bridge"))
                .put("Scope", arguments.text("scope"))
                .put("IPAM", addresses)
                .put("Internal", arguments.isOn("internal"))
                .put("Attachable", arguments.isOn("attachable"))
                .put("Ingress", arguments.isOn("ingress"))
                .put("ConfigOnly", arguments.isOn("config-only"))
                .put(
                        "ConfigFrom",
                        arguments.has("config-from") ? Map.of("Network", arguments.text("config-from")) : null)
                .put("Options", arguments.pairs("opt"))
                .put("Labels", arguments.pairs("label"));
        if (arguments.has("ipv4")) {
            request.put("EnableIPv4", arguments.isOn("ipv4"));
        }
        if (arguments.has("ipv6")) {
            request.put("EnableIPv6", arguments.isOn("ipv6"));
        }
        if (!session.engine().isAtLeast("1.44")) {
            // Without this, older daemons create a second network with the same name.
            request.put("CheckDuplicate", true);
        }
        ResultView created = session.engine().post(Operation.NETWORK_CREATE, request.map());
        if (!created.warning().isEmpty()) {
            session.err().println("WARNING: " + created.warning());
        }
        session.out().println(created.id());
        return 0;
    }

    /// Builds one IPAM configuration per `--subnet`, assigning each range, gateway and auxiliary address to the
    /// containing subnet.
    private static List<Map<String, @Nullable Object>> ipamConfigs(Arguments arguments) throws CommandFailure {
        Map<String, JsonObject> configurations = new LinkedHashMap<>();
        for (String subnet : splitAtCommas(arguments.all("subnet"))) {
            if (configurations.keySet().stream()
                    .anyMatch(other -> contains(other, subnet) || contains(subnet, other))) {
                throw CommandFailure.because("multiple overlapping subnet configuration is not supported");
            }
            configurations.put(subnet, JsonObject.empty().put("Subnet", subnet));
        }
        for (String range : splitAtCommas(arguments.all("ip-range"))) {
            findContainingSubnet("range", range, configurations).getValue().put("IPRange", range);
        }
        for (String gateway : splitAtCommas(arguments.all("gateway"))) {
            findContainingSubnet("gateway", gateway, configurations).getValue().put("Gateway", gateway);
        }
        Map<String, Map<String, String>> kept = new LinkedHashMap<>();
        for (Map.Entry<String, String> named : arguments.pairs("aux-address").entrySet()) {
            String subnet = findContainingSubnet("aux-address", named.getValue(), configurations)
                    .getKey();
            kept.computeIfAbsent(subnet, _ -> new LinkedHashMap<>()).put(named.getKey(), named.getValue());
        }
        configurations.forEach((subnet, configuration) -> {
            if (kept.containsKey(subnet)) {
                configuration.put("AuxiliaryAddresses", kept.get(subnet));
            }
        });
        return configurations.values().stream().map(JsonObject::map).toList();
    }

    /// Returns the subnet that contains an address, with the subnet's IPAM configuration.
    ///
    /// @param optionName the address's role, for the error if no subnet matches
    private static Map.Entry<String, JsonObject> findContainingSubnet(
            String optionName, String address, Map<String, JsonObject> configurations) throws CommandFailure {
        for (Map.Entry<String, JsonObject> configuration : configurations.entrySet()) {
            if (contains(configuration.getKey(), address)) {
                return configuration;
            }
        }
        throw CommandFailure.because("no matching subnet for %s %s".formatted(optionName, address));
    }

    /// Returns whether an IPv4 or IPv6 subnet in CIDR notation contains the address; false for malformed input.
    private static boolean contains(String subnet, String address) {
        Optional<Subnet> narrow = Subnet.parse(subnet);
        return narrow.isPresent()
                ? Subnet.parseAddress(address).filter(narrow.get()::contains).isPresent()
                : Ipv6Subnet.parse(subnet)
                        .flatMap(wide -> Ipv6Subnet.parse(address).filter(wide::contains))
                        .isPresent();
    }

    private static List<String> splitAtCommas(List<String> values) {
        List<String> parts = new ArrayList<>();
        for (String value : values) {
            parts.addAll(List.of(value.split(",", -1)));
        }
        return parts;
    }
}
