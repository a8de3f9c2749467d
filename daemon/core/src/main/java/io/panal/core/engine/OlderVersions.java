package io.panal.core.engine;

import io.panal.api.request.ApiRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts bodies from clients with an older API version to the current format. This is the only place that
/// distinguishes versions.
///
/// Source: the observed behaviour of dockerd 28.5, which supports 1.24 to 1.51, and moby's `api/docs/CHANGELOG.md`
/// for 1.52.
final class OlderVersions {
    /// The prefixes of a mount's type-specific fields, such as `BindOptions`.
    private static final List<String> MOUNT_KINDS = List.of("Bind", "Volume", "Tmpfs");

    private OlderVersions() {}

    /// Rewrites a container create request in place, to keep the behaviour of the client's API version.
    ///
    /// @param body the body of `POST /containers/create` as [io.panal.api.request.JsonShape] returns it, with
    ///     `HostConfig` and `NetworkingConfig` present
    /// @param minor the client's minor API version, such as 44 for 1.44
    /// @throws ApiRefusal 400 for values that the client's version does not support
    static void adaptCreate(ObjectNode body, int minor) {
        ObjectNode host = (ObjectNode) body.path("HostConfig");
        if (minor < 25) {
            // The client removes the container itself.
            host.remove("AutoRemove");
        }
        if (minor < 40 && host.path("IpcMode").asString("").isEmpty()) {
            host.put("IpcMode", "shareable");
        }
        for (JsonNode mount : host.path("Mounts")) {
            if (mount instanceof ObjectNode object) {
                adaptMount(object, minor);
            }
        }
        if (minor < 43) {
            host.remove("Annotations");
        }
        if (minor < 44 && body.path("Healthcheck") instanceof ObjectNode check) {
            check.remove("StartInterval");
        }
        if (minor < 44) {
            adaptNetworks(body);
        } else {
            rejectConflictingMacs(body);
        }
        if (minor < 48) {
            // All gateways had the same priority.
            body.path("NetworkingConfig")
                    .path("EndpointsConfig")
                    .forEach(endpoint -> ((ObjectNode) endpoint).remove("GwPriority"));
        }
    }

    /// Returns the deprecation warnings for a container create request at the client's API version. Must be called
    /// before [#adaptCreate].
    static List<String> warnings(ObjectNode body, int minor) {
        List<String> warnings = new ArrayList<>();
        if (minor >= 44 && !body.path("MacAddress").asString("").isEmpty()) {
            warnings.add(
                    "The container-wide MacAddress field is now deprecated. It should be specified in EndpointsConfig instead.");
        }
        List<String> unbound = body.path("HostConfig").path("PortBindings").properties().stream()
                .filter(port -> port.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (minor >= 52 && !unbound.isEmpty()) {
            warnings.add(
                    "Following container port(s) have an empty list of port-bindings: %s. Starting with API 1.53, such bindings will be discarded."
                            .formatted(String.join(", ", unbound)));
        }
        return warnings;
    }

    /// Removes `PidsLimit` from the body of `POST /containers/X/update` for clients before API 1.40.
    static void adaptUpdate(ObjectNode body, int minor) {
        if (minor < 40) {
            // These clients send a zero that their users have not asked for.
            body.remove("PidsLimit");
        }
    }

    /// Removes `EnableIPv4` from the body of `POST /networks/create` for clients before API 1.48.
    static void adaptNetwork(ObjectNode body, int minor) {
        if (minor < 48) {
            body.remove("EnableIPv4");
        }
    }

    /// Adapts the network settings of a container create request from a client before API 1.44. Those versions
    /// allow only one network, and only a container-wide MAC address.
    private static void adaptNetworks(ObjectNode body) {
        JsonNode endpoints = body.path("NetworkingConfig").path("EndpointsConfig");
        if (endpoints.size() > 1) {
            throw new ApiRefusal(
                    400,
                    "Container cannot be created with multiple network endpoints: "
                            + String.join(", ", endpoints.propertyNames()));
        }
        // A container had only one MAC address for all networks.
        if (body.path("MacAddress").asString("").isEmpty()) {
            endpoints.forEach(endpoint -> ((ObjectNode) endpoint).remove("MacAddress"));
        }
    }

    /// Rejects a create request whose container-wide MAC address differs from the main network endpoint's address.
    private static void rejectConflictingMacs(ObjectNode body) {
        String network = body.path("HostConfig").path("NetworkMode").asString("");
        JsonNode endpoint =
                body.path("NetworkingConfig").path("EndpointsConfig").path(network);
        String ofEndpoint = endpoint.path("MacAddress").asString("");
        String wide = body.path("MacAddress").asString("");
        require(
                ofEndpoint.isEmpty() || wide.isEmpty() || ofEndpoint.equalsIgnoreCase(wide),
                "the container-wide MAC address must match the endpoint-specific MAC address for the main network, or be left empty");
    }

    /// Rejects or drops the mount options that are invalid at the client's minor API version, in place.
    private static void adaptMount(ObjectNode mount, int minor) {
        String type = mount.path("Type").asString("");
        for (String kind : MOUNT_KINDS) {
            if (!kind.toLowerCase(Locale.ROOT).equals(type)
                    && mount.path(kind + "Options").isObject()) {
                require(minor < 42, "%sOptions must not be specified on mount type \"%s\"".formatted(kind, type));
                mount.remove(kind + "Options");
            }
        }
        String subpath = mount.path("VolumeOptions").path("Subpath").asString("");
        require(minor >= 48 || !type.equals("image"), "Mount type \"Image\" needs API v1.48 or newer");
        require(minor >= 45 || subpath.isEmpty(), "VolumeOptions.Subpath needs API v1.45 or newer");
        if (type.equals("bind") && minor < 44) {
            adaptBind(mount.withObjectProperty("BindOptions"), minor);
        }
    }

    /// Rewrites `BindOptions` in place to keep the behaviour before API 1.44, such as writable submounts.
    private static void adaptBind(ObjectNode options, int minor) {
        require(
                !options.path("ReadOnlyForceRecursive").asBoolean(false),
                "BindOptions.ReadOnlyForceRecursive needs API v1.44 or newer");
        // File systems below a read-only mount were writable.
        options.put("ReadOnlyNonRecursive", true);
        if (minor < 42) {
            options.remove("CreateMountpoint");
        }
        if (minor < 40) {
            options.remove("NonRecursive");
        }
    }

    /// Throws a 400 error with the message unless the condition holds.
    private static void require(boolean condition, String errorMessage) {
        if (!condition) {
            throw new ApiRefusal(400, errorMessage);
        }
    }
}
