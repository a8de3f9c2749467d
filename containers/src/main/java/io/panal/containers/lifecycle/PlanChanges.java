package io.panal.containers.lifecycle;

import io.panal.containerd.tasks.UpdateTaskRequest;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.NamesPlan;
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
    private final ContainerRecords records;
    private final TrackedContainers tracked;
    private final HostFeatures host;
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

    /// Stores the limits in the specification, for the next start.
    private void storeLimits(String id, ContainerLimits limits) throws IOException {
        var specification = (ObjectNode) records.specification(id);
        var resources = specification.withObjectProperty("linux").withObjectProperty("resources");
        resources.remove(REPLACED_RESOURCE_SECTIONS);
        RuntimeSpecification.limits(limits, host)
                .properties()
                .forEach(part -> resources.withObjectProperty(part.getKey()).setAll((ObjectNode) part.getValue()));
        records.updateSpecification(id, JsonMapper.shared().writeValueAsBytes(specification));
    }

    void updateHostFiles(String id, NamesPlan names) throws IOException {
        applyLocked(id, container -> {
            HostPlan named = container.plan().host().withNames(names);
            HostFiles.write(container.directory, named, defaults.resolvers());
            storePlan(container, container.plan().withHost(named));
        });
    }

    void updateOrigin(String id, ContainerOrigin origin) throws IOException {
        applyLocked(id, container -> storePlan(container, container.plan().withOrigin(origin)));
    }

    /// An update of a container's plan, which runs under the lifecycle lock.
    private interface Change {
        /// Applies the plan update to the container.
        void applyTo(TrackedContainer container) throws IOException;
    }

    private void applyLocked(String id, Change change) throws IOException {
        boolean _ = tracked.require(id).runLocked(() -> {
            // The container may have been removed while this thread waited.
            change.applyTo(tracked.require(id));
            return true;
        });
    }

    private void storePlan(TrackedContainer container, ContainerPlan plan) throws IOException {
        records.update(new ContainerRecords.StoredPlan(plan, container.image));
        container.updatePlan(plan);
        CollectorFile.write(container.directory, plan, container.image, container.createdAt);
    }
}
