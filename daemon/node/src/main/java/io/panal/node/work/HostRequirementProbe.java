package io.panal.node.work;

import io.panal.api.model.HostRequirement;
import io.panal.containers.devices.CdiDevices;
import io.panal.containers.devices.CdiRequest;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.specification.HostFeatures;
import io.panal.kernel.system.PortOwners;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Checks whether this host meets one requirement of a task, such as a bind source or a device, using the same
/// code that would reject the task. A check may block indefinitely.
record HostRequirementProbe(ContainerServices host) {
    /// Returns whether this host has the path, device, free port or network that a task requires. May block.
    boolean isMet(HostRequirement requirement) {
        try {
            switch (requirement) {
                case HostRequirement.BindSource(String path) -> host.volumes().requireSource(path);
                case HostRequirement.VolumeDirectory(String _, String path) ->
                    host.volumes().requireSource(path);
                case HostRequirement.Device(String path) -> {
                    return !HostFeatures.resolveDevices(new IsolationPlan.Device(path, path, "r"))
                            .isEmpty();
                }
                case HostRequirement.VendorDevices(var request) ->
                    new CdiDevices(host.containers().defaults().deviceDirectories())
                            .require(new CdiRequest(
                                    request.driver(),
                                    request.count(),
                                    request.deviceIds(),
                                    request.capabilities(),
                                    request.options()));
                case HostRequirement.HostPort port -> {
                    return isUsedByTask(port)
                            || !PortOwners.HERE.isUsed(port.protocol().word(), port.number());
                }
                case HostRequirement.ConfigNetwork(String name) -> {
                    return host.networks().local().list().stream()
                            .anyMatch(network ->
                                    network.isConfigOnly() && network.name().equals(name));
                }
            }
            return true;
        } catch (IOException | UncheckedIOException | IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns whether a local swarm task that has not exited publishes this host port.
    private boolean isUsedByTask(HostRequirement.HostPort port) {
        return host.containers().list().stream()
                .filter(container -> !(container.state() instanceof ContainerState.Exited))
                .flatMap(container -> container.plan().origin().task().stream())
                .flatMap(task -> task.ports().stream())
                .anyMatch(published ->
                        published.protocol() == port.protocol() && published.publishedPort() == port.number());
    }
}
