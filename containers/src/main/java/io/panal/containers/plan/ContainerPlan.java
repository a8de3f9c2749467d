package io.panal.containers.plan;

import java.util.List;
import java.util.Map;

/// Everything that is decided about a container before it is created. containerd stores it in the container's
/// record.
///
/// @param id 64 hexadecimal digits
/// @param name unique on this host, without a leading slash
/// @param image name of the image in containerd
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

    /// A container that runs its image's command with default settings.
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

    public ContainerPlan withName(String other) {
        return new ContainerPlan(id, other, image, process, host, mounts, labels, origin);
    }

    public ContainerPlan withProcess(ProcessPlan other) {
        return new ContainerPlan(id, name, image, other, host, mounts, labels, origin);
    }

    public ContainerPlan withHost(HostPlan other) {
        return new ContainerPlan(id, name, image, process, other, mounts, labels, origin);
    }

    public ContainerPlan withMounts(List<MountPlan> others) {
        return new ContainerPlan(id, name, image, process, host, others, labels, origin);
    }

    public ContainerPlan withLabels(Map<String, String> others) {
        return new ContainerPlan(id, name, image, process, host, mounts, others, origin);
    }

    public ContainerPlan withOrigin(ContainerOrigin other) {
        return new ContainerPlan(id, name, image, process, host, mounts, labels, other);
    }
}
