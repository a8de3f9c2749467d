package io.panal.containers.plan;

import java.nio.file.Path;

/// Directories and control group of this host's containers.
///
/// @param data survives a reboot; its directory `containers/<id>` contains a container's log and files
/// @param run need not survive a reboot; contains pipes and the runtimes' state
/// @param cgroup absolute path below the control groups' root; the parent of the containers' groups
/// @param defaults the defaults for what containers do not define themselves
public record ContainersSettings(Path data, Path run, String cgroup, ContainerDefaults defaults) {
    /// The default control group.
    public static final String DEFAULT_CGROUP = "/panal";

    /// Settings with Docker's defaults for containers.
    public ContainersSettings(Path data, Path run, String cgroup) {
        this(data, run, cgroup, ContainerDefaults.DEFAULT);
    }

    public Path directory(String id) {
        return data.resolve("containers").resolve(id);
    }

    public Path pipes(String id) {
        return run.resolve("containers").resolve(id);
    }

    /// The directory of a runtime's state.
    public Path runtimeRoot(Runtimes.Program runtime) {
        return run.resolve("containerd").resolve(runtime.stateDirectoryName());
    }

    /// The control group of a container.
    public String cgroup(ContainerPlan plan) {
        return plan.host().isolation().parentGroup().orElse(cgroup) + "/" + plan.id();
    }
}
