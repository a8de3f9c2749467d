package io.panal.node.engine.containers;

import io.panal.http.ApiVersion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts the JSON of containers to the format of older Engine API versions.
///
/// The formats were observed with Docker 28.5, in all supported API versions.
public final class LegacyContainerJson {
    /// The first minor API version whose network aliases omit the container's short ID and hostname.
    private static final int WITHOUT_ID_AMONG_ALIASES = 45;
    /// The first minor API version that lists `HostConfig.Annotations`.
    private static final int WITH_ANNOTATIONS = 46;
    /// The first minor API version that has `ImageManifestDescriptor`.
    private static final int WITH_MANIFEST = 48;
    /// The first minor API version without the default network's fields directly in `NetworkSettings`.
    private static final int WITHOUT_DEFAULT_NETWORK = 52;
    private static final int SHORT_ID_LENGTH = 12;
    private static final List<String> BUILT_IN_NETWORKS = List.of("bridge", "host", "none");
    /// The string fields of the default bridge that APIs before 1.52 repeat directly in `NetworkSettings`.
    private static final List<String> BRIDGE_STRING_FIELDS =
            List.of("EndpointID", "Gateway", "GlobalIPv6Address", "IPAddress", "IPv6Gateway", "MacAddress");
    /// The numeric fields of the default bridge that APIs before 1.52 repeat directly in `NetworkSettings`.
    private static final List<String> BRIDGE_NUMBER_FIELDS = List.of("GlobalIPv6PrefixLen", "IPPrefixLen");

    private LegacyContainerJson() {}

    /// Removes from an entry of `GET /containers/json` the fields that the client's API version lacks.
    public static void adaptListEntry(ObjectNode container, ApiVersion version) {
        if (!version.isAtLeast(WITHOUT_DEFAULT_NETWORK)) {
            container.remove("Health");
        }
        if (!version.isAtLeast(WITH_MANIFEST)) {
            container.remove("ImageManifestDescriptor");
        }
        if (!version.isAtLeast(WITH_ANNOTATIONS)) {
            container.withObjectProperty("HostConfig").remove("Annotations");
        }
    }

    /// Converts the response of `GET /containers/X/json` in place to the client's API version.
    static void adaptInspectResponse(ObjectNode container, ApiVersion version) {
        if (version.isAtLeast(WITHOUT_DEFAULT_NETWORK)) {
            container.withObjectProperty("Config").remove("MacAddress");
            return;
        }
        if (!version.isAtLeast(WITH_MANIFEST)) {
            container.remove("ImageManifestDescriptor");
        }
        if (!version.isAtLeast(WITHOUT_ID_AMONG_ALIASES)) {
            addLegacyAliases(container);
        }
        container.remove("Storage");
        ObjectNode driver = container.putObject("GraphDriver");
        driver.putObject("Data");
        driver.put("Name", "overlayfs");
        container.withObjectProperty("Config").putNull("OnBuild");
        ObjectNode settings = container.withObjectProperty("NetworkSettings");
        settings.put("Bridge", "");
        settings.put("HairpinMode", false);
        settings.put("LinkLocalIPv6Address", "");
        settings.put("LinkLocalIPv6PrefixLen", 0);
        settings.putNull("SecondaryIPAddresses");
        settings.putNull("SecondaryIPv6Addresses");
        JsonNode bridge = settings.path("Networks").path("bridge");
        BRIDGE_STRING_FIELDS.forEach(
                name -> settings.put(name, bridge.path(name).asString("")));
        BRIDGE_NUMBER_FIELDS.forEach(
                name -> settings.put(name, bridge.path(name).asInt(0)));
    }

    /// Adds the container's short ID and hostname to the aliases on user-defined networks, as API versions before
    /// 1.45 did.
    private static void addLegacyAliases(ObjectNode container) {
        String id = container.path("Id").asString("");
        String hostname = container.path("Config").path("Hostname").asString("");
        for (Map.Entry<String, JsonNode> network :
                container.path("NetworkSettings").path("Networks").properties()) {
            if (!BUILT_IN_NETWORKS.contains(network.getKey()) && network.getValue() instanceof ObjectNode endpoint) {
                Set<String> aliases = new LinkedHashSet<>();
                endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asString("")));
                aliases.add(id.substring(0, Math.min(SHORT_ID_LENGTH, id.length())));
                aliases.add(hostname);
                aliases.remove("");
                ArrayNode all = endpoint.putArray("Aliases");
                aliases.forEach(all::add);
            }
        }
    }
}
