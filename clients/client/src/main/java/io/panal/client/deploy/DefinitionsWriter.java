package io.panal.client.deploy;

import static io.panal.client.deploy.ComposeKeyWriter.copy;
import static io.panal.client.deploy.ComposeKeyWriter.put;

import io.panal.client.json.JsonObject;
import io.panal.client.view.MountView;
import io.panal.client.view.NetworkView;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Writes the top-level networks, volumes, secrets and configs for a [ProjectWriter]. Each defining method returns
/// the definition's key.
final class DefinitionsWriter {
    /// The name of the stack being exported.
    private final String stack;
    /// The compose document to which the top-level definitions are added.
    private final JsonObject root;

    /// The names already given to networks, volumes, secrets and configs in the generated compose file. Keyed by
    /// top-level section, and then by the object's name in the swarm.
    private final Map<String, Map<String, String>> keys = new HashMap<>();

    DefinitionsWriter(String stack, JsonObject root) {
        this.stack = stack;
        this.root = root;
    }

    /// Declares an object as `external` in a top-level compose section, and returns the object's key.
    String defineExternal(String section, String name) {
        return define(section, name, JsonObject.empty().put("external", true));
    }

    /// Adds a network to the compose file, and returns the key. Any network but the stack's own overlays is
    /// declared `external`.
    String defineNetwork(NetworkView network) {
        // A stack can only create overlays.
        if (!isOfStack(network.labels()) || !PreflightChecks.driver(network).equals("overlay")) {
            return defineExternal("networks", network.name());
        }
        JsonObject written =
                ComposeKeyWriter.of(network, "Attachable=attachable Internal=internal EnableIPv6=enable_ipv6");
        written.map().values().removeIf(Boolean.FALSE::equals);
        put(written, "driver_opts", PreflightChecks.options(network));
        put(written, "labels", withoutStack(network.labels()));
        put(written, "ipam.driver", network.ipamDriver().equals("default") ? null : network.at("IPAM.Driver"));
        copy(network, written, "IPAM.Options=ipam.options");
        List<?> subnets = network.subnets().stream()
                .map(DefinitionsWriter::subnet)
                .map(JsonObject::map)
                .toList();
        put(written, "ipam.config", subnets);
        return define("networks", network.name(), written);
    }

    /// Converts an IPAM subnet to compose keys, omitting a default gateway, because the docker client rejects that
    /// key.
    private static JsonObject subnet(NetworkView.Range subnet) {
        JsonObject written = ComposeKeyWriter.of(
                subnet, "Subnet=subnet IPRange=ip_range Gateway=gateway AuxiliaryAddresses=aux_addresses");
        if (written.map().keySet().equals(Set.of("subnet", "gateway"))
                && address(subnet.gateway()).equals(address(subnet.subnet()).add(BigInteger.ONE))) {
            written.map().remove("gateway");
        }
        return written;
    }

    /// Converts an IP address to a number, ignoring a CIDR prefix length.
    private static BigInteger address(String text) {
        return new BigInteger(1, InetAddress.ofLiteral(text.split("/", 2)[0]).getAddress());
    }

    /// Defines the volume of a mount, and returns the volume's key.
    ///
    /// @param labels the labels that all mounts of the volume have in common
    String defineVolume(MountView mount, Map<String, String> labels) {
        JsonObject written = ComposeKeyWriter.of(mount.driverConfig(), "Name=driver Options=driver_opts");
        put(written, "labels", withoutStack(labels));
        return define("volumes", mount.source(), written);
    }

    /// Returns whether the labels assign an object to the stack being exported.
    boolean isOfStack(Map<String, String> labels) {
        return stack.equals(labels.get(CurrentStack.LABEL));
    }

    /// Returns a copy of the labels without the stack label, which each deployment adds.
    Map<String, String> withoutStack(Map<String, String> labels) {
        Map<String, String> rest = new TreeMap<>(labels);
        rest.remove(CurrentStack.LABEL, stack);
        return rest;
    }

    /// Converts an object's name to a compose key, removing the stack prefix and replacing invalid characters.
    String shortName(String name) {
        return (name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name)
                .replaceAll("[^A-Za-z0-9_.-]+", "-");
    }

    /// Adds a definition to a top-level compose section once, and returns the unique key assigned to the object.
    private String define(String section, String name, JsonObject definition) {
        Map<String, String> known = keys.computeIfAbsent(section, _ -> new HashMap<>());
        String key = known.get(name);
        if (key != null) {
            return key;
        }
        // `shop_data` and `data` have the same short name.
        key = shortName(name);
        for (int number = 2; known.containsValue(key); number++) {
            key = shortName(name) + "-" + number;
        }
        known.put(name, key);
        if (definition.has("external") || !name.equals(stack + "_" + key)) {
            definition.put("name", name);
        }
        root.make(section).put(key, definition);
        return key;
    }
}
