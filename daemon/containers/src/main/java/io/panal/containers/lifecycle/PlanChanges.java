package io.panal.containers.lifecycle;

import io.panal.containerd.tasks.UpdateTaskRequest;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.ResolverFile;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.RuntimeSpecification;
import io.panal.containers.store.Containerd;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Updates an existing container's name, resource limits, host files or stored request.
///
/// Each change holds the container's lifecycle lock, so no start and no other change overlaps.
final class PlanChanges {
    /// The sections of the OCI `resources` that [ContainerLimits] defines completely, and that an update replaces
    /// instead of merging.
    private static final List<String> REPLACED_RESOURCE_SECTIONS = List.of("memory", "cpu", "pids");

    private final Containerd containerd;
    /// Stores the containers' settings and OCI specifications in containerd.
    private final ContainerRecords records;
    /// The in-memory state of all containers, by ID and name.
    private final TrackedContainers tracked;
    /// The host's cgroup features, which determine how resource limits are expressed.
    private final HostFeatures host;
    /// Provides the daemon's default DNS settings for `/etc/resolv.conf`.
    private final ContainerDefaults defaults;

    PlanChanges(
            Containerd containerd,
            ContainerRecords records,
            TrackedContainers tracked,
            HostFeatures host,
            ContainerDefaults defaults) {
        this.containerd = containerd;
        this.records = records;
        this.tracked = tracked;
        this.host = host;
        this.defaults = defaults;
    }

    /// Renames a container and frees the previous name. Fails if the new name is taken.
    void rename(String id, String name) throws IOException {
        applyLocked(id, container -> {
            String previous = container.plan().name();
            tracked.claim(name, id);
            try {
                storePlan(container, container.plan().withName(name));
            } finally {
                if (!previous.equals(name)) {
                    tracked.releaseName(container.plan().name().equals(name) ? previous : name, id);
                }
            }
        });
    }

    /// Applies new resource limits to a running container, and stores the limits for later starts.
    void updateLimits(String id, ContainerLimits limits) throws IOException {
        applyLocked(id, container -> {
            if (container.state().isRunning()) {
                var json = JsonMapper.shared().writeValueAsBytes(RuntimeSpecification.limits(limits, host));
                var request = UpdateTaskRequest.newBuilder()
                        .setContainerId(id)
                        .setResources(ContainerRecords.toProtobufAny(ContainerRecords.RESOURCES_TYPE, json))
                        .build();
                var _ = Containerd.call(() -> containerd.tasks().update(request));
            }
            storeLimits(id, limits);
            storePlan(
                    container, container.plan().withHost(container.plan().host().withLimits(limits)));
        });
    }

    /// Writes new resource limits to the container's OCI runtime spec, so that the limits apply at the next start.
    private void storeLimits(String id, ContainerLimits limits) throws IOException {
        var specification = (ObjectNode) records.specification(id);
        var resources = specification.withObjectProperty("linux").withObjectProperty("resources");
        resources.remove(REPLACED_RESOURCE_SECTIONS);
        RuntimeSpecification.limits(limits, host)
                .properties()
                .forEach(part -> resources.withObjectProperty(part.getKey()).setAll((ObjectNode) part.getValue()));
        records.updateSpecification(id, JsonMapper.shared().writeValueAsBytes(specification));
    }

    /// Rewrites a container's `/etc/hosts`, `/etc/resolv.conf` and `/etc/hostname`, and stores the new settings.
    void updateHostFiles(String id, NamesPlan names) throws IOException {
        applyLocked(id, container -> {
            HostPlan named = container.plan().host().withNames(names);
            HostFiles.write(container.directory, named, defaults.resolvers());
            storePlan(container, container.plan().withHost(named));
        });
    }

    /// Updates a container's `/etc/resolv.conf` from the host's. Ignores a container that is gone.
    void refreshResolvers(String id) throws IOException {
        try {
            applyLocked(
                    id,
                    container -> new ResolverFile(
                                    container.directory, container.plan().host(), defaults.resolvers())
                            .refresh());
        } catch (ContainersException failed) {
            if (failed.reason() != ContainersException.Reason.MISSING) {
                throw failed;
            }
        }
    }

    /// Replaces the Engine API request that is stored with a container.
    void updateOrigin(String id, ContainerOrigin origin) throws IOException {
        applyLocked(id, container -> storePlan(container, container.plan().withOrigin(origin)));
    }

    /// An update of an existing container's stored configuration (plan). The update runs under the container's
    /// lifecycle lock.
    private interface Change {
        /// Changes the settings of an existing container, such as the name or the resource limits.
        void applyTo(TrackedContainer container) throws IOException;
    }

    /// Runs a change of a container's settings under the lifecycle lock, so that no start overlaps.
    private void applyLocked(String id, Change change) throws IOException {
        boolean _ = tracked.require(id).runLocked(() -> {
            // The container may have been removed while this thread waited.
            change.applyTo(tracked.require(id));
            return true;
        });
    }

    /// Saves a container's new settings in containerd, in memory and in `config.v2.json`.
    private void storePlan(TrackedContainer container, ContainerPlan plan) throws IOException {
        records.update(new ContainerRecords.StoredPlan(plan, container.image));
        container.updatePlan(plan);
        CollectorFile.write(container.directory, plan, container.image, container.createdAt);
    }
}
