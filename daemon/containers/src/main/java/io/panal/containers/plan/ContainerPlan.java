package io.panal.containers.plan;

import java.util.List;
import java.util.Map;

/// The complete configuration from which a container is created, stored in containerd's container record.
///
/// @param id the container ID, 64 hexadecimal digits
/// @param name the name without a leading slash, unique on this host
/// @param image the name of the image in containerd
/// @param labels the labels of the request and of the image
public record ContainerPlan(
        String id,
        String name,
        String image,
        ProcessPlan process,
        HostPlan host,
        List<MountPlan> mounts,
        Map<String, String> labels,
        ContainerOrigin origin) {
    public ContainerPlan {
        if (!id.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("a container's id is 64 hexadecimal digits: " + id);
        }
        mounts = List.copyOf(mounts);
        labels = Map.copyOf(labels);
    }

    /// Creates the plan of a container that runs the image's command with default settings.
    public static ContainerPlan of(String id, String name, String image) {
        return new ContainerPlan(
                id,
                name,
                image,
                ProcessPlan.ofImage(),
                HostPlan.standard(id),
                List.of(),
                Map.of(),
                ContainerOrigin.PLAIN);
    }

    /// Returns a copy of the plan with another container name.
    public ContainerPlan withName(String other) {
        return new ContainerPlan(id, other, image, process, host, mounts, labels, origin);
    }

    /// Returns a copy of the plan with other settings for the main process.
    public ContainerPlan withProcess(ProcessPlan other) {
        return new ContainerPlan(id, name, image, other, host, mounts, labels, origin);
    }

    /// Returns a copy of the plan with other host settings, such as network, limits and privileges.
    public ContainerPlan withHost(HostPlan other) {
        return new ContainerPlan(id, name, image, process, other, mounts, labels, origin);
    }

    /// Returns a copy of the plan whose mounts are replaced by the given list.
    public ContainerPlan withMounts(List<MountPlan> others) {
        return new ContainerPlan(id, name, image, process, host, others, labels, origin);
    }

    /// Returns a copy of the plan whose labels are replaced by the given map.
    public ContainerPlan withLabels(Map<String, String> others) {
        return new ContainerPlan(id, name, image, process, host, mounts, others, origin);
    }

    /// Returns a copy of the plan with another owner and create request.
    public ContainerPlan withOrigin(ContainerOrigin other) {
        return new ContainerPlan(id, name, image, process, host, mounts, labels, other);
    }
}
