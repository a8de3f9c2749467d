package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.Hashes;
import java.util.List;

/// Something that a task needs on its host, and that only the host can check.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface HostRequirement {
    int KEY_CHARACTERS = 12;

    record BindSource(String path) implements HostRequirement {}

    /// The directory behind a volume with `o: bind`.
    record VolumeDirectory(String volume, String path) implements HostRequirement {}

    record Device(String path) implements HostRequirement {}

    /// GPUs or other devices that a CDI file must describe.
    record VendorDevices(ServiceHostOptions.DeviceRequest request) implements HostRequirement {}

    /// The `--config-only` network from which a node creates a macvlan or ipvlan network.
    record ConfigNetwork(String name) implements HostRequirement {}

    /// A port with `mode: host`, which no program outside the swarm may use. The leader knows the ports of tasks.
    record HostPort(PortConfig.Protocol protocol, int number) implements HostRequirement {}

    /// Names the requirement for a user. It leaves out a volume's driver options, which viewers may not see.
    default String describe() {
        return switch (this) {
            case BindSource(String path) -> "the bind source " + path;
            case VolumeDirectory(String volume, String _) -> "the directory that volume %s binds".formatted(volume);
            case Device(String path) -> "the device " + path;
            case VendorDevices(var request) ->
                request.deviceIds().isEmpty()
                        ? "the requested GPUs"
                        : "the device " + String.join(" or ", request.deviceIds());
            case ConfigNetwork(String name) -> "the configuration network " + name;
            case HostPort(var protocol, int number) -> "a free port %d/%s".formatted(number, protocol.word());
        };
    }

    /// Returns the short hash under which nodes report on the requirement.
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
