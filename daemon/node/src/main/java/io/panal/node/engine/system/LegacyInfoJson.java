package io.panal.node.engine.system;

import io.panal.http.ApiVersion;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts the response of `GET /info` to the format of older Engine API versions.
///
/// The formats were observed with Docker 28.5, in all supported API versions.
final class LegacyInfoJson {
    /// The first minor API version without the `AllowNondistributableArtifacts` fields.
    private static final int WITHOUT_FOREIGN_LAYERS = 47;
    /// The first minor API version that has `Containerd`.
    private static final int WITH_CONTAINERD = 46;
    /// The first minor API version that has `FirewallBackend`.
    private static final int WITH_FIREWALL = 49;
    /// The first minor API version that has `DiscoveredDevices`.
    private static final int WITH_DEVICES = 50;

    private LegacyInfoJson() {}

    /// Converts the response of `GET /info` in place to the client's API version.
    static void adapt(ObjectNode info, ApiVersion version) {
        if (!version.isAtLeast(WITH_CONTAINERD)) {
            info.remove("Containerd");
        }
        if (!version.isAtLeast(WITH_DEVICES)) {
            info.remove("DiscoveredDevices");
            info.put("BridgeNfIptables", false).put("BridgeNfIp6tables", false);
        }
        if (!version.isAtLeast(WITH_FIREWALL)) {
            info.remove("FirewallBackend");
            for (String program : List.of("ContainerdCommit", "RuncCommit", "InitCommit")) {
                JsonNode id = info.path(program).path("ID");
                info.withObjectProperty(program).set("Expected", id);
            }
        }
        if (!version.isAtLeast(WITHOUT_FOREIGN_LAYERS)) {
            info.withObjectProperty("RegistryConfig")
                    .putNull("AllowNondistributableArtifactsCIDRs")
                    .putNull("AllowNondistributableArtifactsHostnames");
        }
    }
}
