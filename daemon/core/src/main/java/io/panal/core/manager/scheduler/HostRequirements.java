package io.panal.core.manager.scheduler;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.HostRequirement;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.request.Constraint;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The paths, devices, ports and networks that a service's tasks need on a host. Only nodes that meet the
/// service's constraints check these requirements.
///
/// Nodes check only requirements of stored services, so users can probe only resources that the users may use
/// anyway.
///
/// @param requirements the requirements, whose paths may contain placeholders
/// @param templated the service, if a path contains placeholders
public record HostRequirements(
        List<HostRequirement> requirements,
        List<Constraint> constraints,
        Priority priority,
        Optional<Service> templated) {
    /// Limits the length of a host path that nodes are asked to check, and thus the message size. A longer path is
    /// not checked.
    private static final int PATH_CHARACTERS_MAX = 1024;

    /// Decides which services' host requirements a node checks if there are too many to check all. The constants
    /// are ordered from most to least important.
    public enum Priority {
        /// Highest priority for host checks: the service has a volume that is replicated to another node.
        WITH_STANDBY,
        /// Medium priority for host checks: the service has a volume that is bound to one node, without a
        /// replica.
        WITH_PINNED_VOLUME,
        /// Lowest priority for host checks: the service has no volume that is bound to a node.
        OTHER
    }

    /// Returns the host requirements of a service. Returns empty if there are none, or for a global service, which
    /// has no choice of nodes.
    public static Optional<HostRequirements> of(Service service, View view) {
        ServiceSpec spec = service.spec();
        if (spec.mode() instanceof ServiceSpec.Mode.Global || spec.mode() instanceof ServiceSpec.Mode.GlobalJob) {
            return Optional.empty();
        }
        List<HostRequirement> requirements = list(spec, view);
        if (requirements.isEmpty()) {
            return Optional.empty();
        }
        boolean hasPlaceholders = spec.mounts().stream()
                .flatMap(mount -> hostPath(mount).stream())
                .anyMatch(path -> path.contains("{{"));
        return Optional.of(new HostRequirements(
                requirements,
                Constraint.of(spec.taskTemplate()),
                priorityOf(service),
                hasPlaceholders ? Optional.of(service) : Optional.empty()));
    }

    /// Collects the paths, devices, host ports and config-only networks that the spec needs on a host.
    private static List<HostRequirement> list(ServiceSpec spec, View view) {
        List<HostRequirement> requirements = new ArrayList<>();
        for (ContainerSpec.Mount mount : spec.mounts()) {
            hostPath(mount)
                    .ifPresent(path -> requirements.add(
                            mount.isBind()
                                    ? new HostRequirement.BindSource(path)
                                    : new HostRequirement.VolumeDirectory(mount.source(), path)));
        }
        ServiceHostOptions host =
                spec.extensions().taskExtensions().map(TaskExtensions::host).orElse(ServiceHostOptions.NONE);
        host.devices().forEach(device -> requirements.add(new HostRequirement.Device(device.pathOnHost())));
        host.deviceRequests().forEach(request -> requirements.add(new HostRequirement.VendorDevices(request)));
        for (PortConfig port : spec.hostPorts()) {
            if (port.publishedPort() != 0 && port.address().isEmpty()) {
                requirements.add(new HostRequirement.HostPort(port.protocol(), port.publishedPort()));
            }
        }
        for (TaskSpec.NetworkTarget target : spec.desiredNetworks()) {
            Attachments.resolve(target.target(), view)
                    .filter(Network::isNodeLocal)
                    .flatMap(network -> network.spec().configFrom())
                    .map(Network.Model::network)
                    .filter(name -> !name.isEmpty())
                    .ifPresent(name -> requirements.add(new HostRequirement.ConfigNetwork(name)));
        }
        return List.copyOf(requirements);
    }

    /// Returns the path that must exist on the host for a mount.
    private static Optional<String> hostPath(ContainerSpec.Mount mount) {
        if (!mount.isBind()) {
            return VolumeUse.boundPath(VolumeUse.driverOptions(mount));
        }
        boolean isCreated = mount.bindOptions()
                .filter(ContainerSpec.Mount.BindOptions::createMountpoint)
                .isPresent();
        return isCreated ? Optional.empty() : Optional.of(mount.source());
    }

    /// Returns the priority with which nodes check a service's host requirements, such as paths and devices.
    /// Services with replicated volumes come first, then services with volumes bound to a node.
    private static Priority priorityOf(Service service) {
        return VolumeUse.of(service, service.spec().taskTemplate(), 1).stream()
                .filter(use -> use.isPinned() || use.mayFollow())
                .map(use -> VolumeSettings.of(use.labels()).standbyInterval().isPresent()
                        ? Priority.WITH_STANDBY
                        : Priority.WITH_PINNED_VOLUME)
                .min(Comparator.naturalOrder())
                .orElse(Priority.OTHER);
    }

    /// Returns whether nodes must explicitly confirm meeting these host requirements, instead of reporting only
    /// the unmet requirements. Applies to services whose volumes stay on the chosen node, where a wrong placement
    /// would persist.
    public boolean needsConfirmation() {
        return priority != Priority.OTHER;
    }

    /// Returns the requirements that one node must check, with placeholders expanded. Omits paths that differ
    /// between the service's tasks, and is empty if the node fails the constraints.
    public List<HostRequirement> forNode(Node node) {
        return Constraint.allMatch(constraints, node)
                ? requirements.stream()
                        .flatMap(requirement -> expand(requirement, node).stream())
                        .toList()
                : List.of();
    }

    /// Returns the requirement with the path's template placeholders filled in for a node; empty if the path
    /// cannot be checked.
    private Optional<HostRequirement> expand(HostRequirement requirement, Node node) {
        return switch (requirement) {
            case HostRequirement.BindSource(String path) -> expand(path, node).map(HostRequirement.BindSource::new);
            case HostRequirement.VolumeDirectory(String volume, String path) ->
                expand(path, node).map(expanded -> new HostRequirement.VolumeDirectory(volume, expanded));
            case HostRequirement.Device _,
                    HostRequirement.VendorDevices _,
                    HostRequirement.ConfigNetwork _,
                    HostRequirement.HostPort _ -> Optional.of(requirement);
        };
    }

    /// Fills in a host path's template placeholders for a node. Returns empty if the path differs between tasks or
    /// is too long.
    private Optional<String> expand(String path, Node node) {
        Optional<String> expanded = templated.isEmpty()
                ? Optional.of(path)
                : templated.flatMap(
                        service -> TaskTemplate.ofSlotOn(service, service.spec().replicas() <= 1 ? 1 : 0, node)
                                .expand(path));
        return expanded.filter(text -> text.length() <= PATH_CHARACTERS_MAX);
    }
}
