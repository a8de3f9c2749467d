package io.panal.node.engine.networks;

import io.panal.api.codec.Codec;
import io.panal.network.dataplane.HostNetworks;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkRequest;
import io.panal.network.local.SubnetUsage;
import io.panal.network.plan.Cidr;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.BuiltInNetworks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts this host's local networks to the JSON of the Engine API, in the format of Docker 20.10.
final class LocalNetworkJson {
    private LocalNetworkJson() {}

    static ObjectNode toJson(LocalNetwork network, ObjectNode containers) {
        ObjectNode node = commonFields(network.name(), network.id(), network.driver());
        node.set("Created", Codec.JSON.tree(network.createdAt()));
        node.put("EnableIPv4", !network.kind().withoutIpv4());
        node.put("EnableIPv6", network.kind().ipv6());
        node.withObjectProperty("ConfigFrom").put("Network", network.kind().like());
        node.put("ConfigOnly", network.isConfigOnly());
        ObjectNode addresses = node.withObjectProperty("IPAM");
        network.addressOptions().ifPresent(options -> addresses.set("Options", Codec.JSON.tree(options)));
        ArrayNode config = addresses.putArray("Config");
        for (LocalNetwork.Subnet subnet : network.subnets()) {
            putSubnet(config.addObject(), subnet.told());
        }
        network.unusedSubnets().forEach(subnet -> putSubnet(config.addObject(), subnet));
        node.put("Internal", network.kind().internal());
        node.put("Attachable", network.kind().attachable());
        node.set("Containers", containers);
        node.set("Options", Codec.JSON.tree(network.options()));
        node.set("Labels", Codec.JSON.tree(network.labels()));
        return node;
    }

    /// Returns a network's `Status` field (since API 1.52), with the numbers of used and free addresses in each
    /// subnet.
    static ObjectNode status(List<SubnetUsage> usages) {
        ObjectNode status = JsonBodies.object();
        ObjectNode addresses = status.putObject("IPAM");
        for (SubnetUsage usage : usages) {
            addresses
                    .withObjectProperty("Subnets")
                    .putObject(usage.subnet())
                    .put("IPsInUse", usage.taken())
                    .put("DynamicIPsAvailable", usage.free());
        }
        return status;
    }

    /// Writes a subnet as an entry of `IPAM.Config`.
    private static void putSubnet(ObjectNode node, NetworkRequest.Subnet subnet) {
        node.put("Subnet", subnet.subnet());
        putIfNotEmpty(node, "IPRange", subnet.ipRange());
        putIfNotEmpty(node, "Gateway", subnet.gateway());
        Map<String, String> auxiliary = subnet.auxiliary();
        if (!auxiliary.isEmpty()) {
            node.set("AuxiliaryAddresses", Codec.JSON.tree(auxiliary));
        }
    }

    private static void putIfNotEmpty(ObjectNode node, String key, String text) {
        if (!text.isEmpty()) {
            node.put(key, text);
        }
    }

    /// Returns a JSON object with the fields that every local network has, at default values and in dockerd's
    /// order.
    static ObjectNode commonFields(String name, String id, String driver) {
        ObjectNode node = JsonBodies.object();
        node.put("Name", name);
        node.put("Id", id);
        node.put("Created", "1970-01-01T00:00:00Z");
        node.put("Scope", "local");
        node.put("Driver", driver);
        node.put("EnableIPv4", true);
        node.put("EnableIPv6", false);
        ObjectNode ipam = node.putObject("IPAM");
        ipam.put("Driver", "default");
        ipam.putNull("Options");
        ipam.putArray("Config");
        node.put("Internal", false);
        node.put("Attachable", false);
        node.put("Ingress", false);
        node.putObject("ConfigFrom").put("Network", "");
        node.put("ConfigOnly", false);
        node.putObject("Containers");
        node.putObject("Options");
        node.putObject("Labels");
        return node;
    }

    static ObjectNode toJson(BuiltInNetworks.BuiltInNetwork network, ObjectNode containers, LocalNetworks local)
            throws IOException {
        ObjectNode node = commonFields(network.name(), network.id(), network.driver());
        node.set("Containers", containers);
        Optional<Cidr> gateway =
                network.name().equals(BuiltInNetworks.GATEWAY) ? local.gatewayAddress() : Optional.empty();
        if (gateway.isPresent()) {
            ObjectNode config =
                    node.withObjectProperty("IPAM").withArrayProperty("Config").addObject();
            config.put("Subnet", gateway.get().network().toString());
            config.put("Gateway", Cidr.formatAddress(gateway.get().address()));
            ObjectNode options = node.withObjectProperty("Options");
            options.put("com.docker.network.bridge.enable_icc", "false");
            options.put("com.docker.network.bridge.enable_ip_masquerade", "true");
            options.put("com.docker.network.bridge.name", HostNetworks.GATEWAY_DEVICE);
        }
        return node;
    }
}
