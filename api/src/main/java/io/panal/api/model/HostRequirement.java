package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.Hashes;
import io.panal.api.reason.PlacementText;
import java.util.List;

/// A host resource that a task needs and that only the host can check, such as a bind source, a device or a free
/// port.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface HostRequirement {
    /// The number of hex digits in the hash that identifies a requirement in node reports.
    int KEY_CHARACTERS = 12;

    /// Requires the source path of a bind mount to exist on the host.
    record BindSource(String path) implements HostRequirement {}

    /// Requires the host directory behind a volume with the driver option `o: bind`.
    record VolumeDirectory(String volume, String path) implements HostRequirement {}

    /// Requires a device file on the host.
    record Device(String path) implements HostRequirement {}

    /// Requires GPUs or other devices that a Container Device Interface (CDI) file on the host describes.
    record VendorDevices(ServiceHostOptions.DeviceRequest request) implements HostRequirement {}

    /// Requires the `--config-only` network from which a node creates a macvlan or ipvlan network.
    record ConfigNetwork(String name) implements HostRequirement {}

    /// Requires that no program outside the swarm uses a port published with `mode: host`. The leader already
    /// tracks the ports of tasks.
    record HostPort(PortConfig.Protocol protocol, int number) implements HostRequirement {}

    /// Describes the requirement for a user. Omits a volume's driver options, which users with the viewer role may
    /// not see.
    default String describe() {
        return switch (this) {
            case BindSource(String path) -> PlacementText.BIND_SOURCE.format(path);
            case VolumeDirectory(String volume, String _) -> PlacementText.BOUND_DIRECTORY.format(volume);
            case Device(String path) -> PlacementText.DEVICE.format(path);
            case VendorDevices(var request) ->
                request.deviceIds().isEmpty()
                        ? PlacementText.REQUESTED_GPUS.format()
                        : PlacementText.DEVICE.format(String.join(" or ", request.deviceIds()));
            case ConfigNetwork(String name) -> PlacementText.CONFIGURATION_NETWORK.format(name);
            case HostPort(var protocol, int number) -> PlacementText.FREE_HOST_PORT.format(number, protocol.word());
        };
    }

    /// Returns a short hash that identifies this requirement when a node reports whether the host meets the
    /// requirement.
    default String key() {
        String identity = switch (this) {
            case BindSource(String path) -> "bind " + path;
            case VolumeDirectory(String volume, String path) -> "volume " + volume + " " + path;
            case Device(String path) -> "device " + path;
            case VendorDevices(var request) ->
                "cdi " + List.of(request.driver(), request.count(), request.deviceIds(), request.capabilities());
            case ConfigNetwork(String name) -> "network " + name;
            case HostPort(var protocol, int number) -> "port " + number + protocol.word();
        };
        return Hashes.hex(identity).substring(0, KEY_CHARACTERS);
    }
}
