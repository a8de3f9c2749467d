package io.panal.containers.plan;

import java.nio.file.Path;

/// The directories, parent cgroup and defaults of this host's containers.
///
/// @param data the persistent data root, whose `containers/<id>` holds a container's log and files
/// @param run the directory for pipes and runtime state, which need not survive a reboot
/// @param cgroup the containers' parent cgroup, as an absolute path below the cgroup root
/// @param defaults the values for settings that a container omits
public record ContainersSettings(Path data, Path run, String cgroup, ContainerDefaults defaults) {
    /// The default parent cgroup of all containers.
    public static final String DEFAULT_CGROUP = "/panal";

    /// Creates settings with Docker's defaults for containers.
    public ContainersSettings(Path data, Path run, String cgroup) {
        this(data, run, cgroup, ContainerDefaults.DEFAULT);
    }

    /// Returns the persistent directory with a container's log, state and host files.
    public Path directory(String id) {
        return data.resolve("containers").resolve(id);
    }

    /// Returns the runtime directory with a container's named pipes for stdin, stdout and stderr.
    public Path pipes(String id) {
        return run.resolve("containers").resolve(id);
    }

    /// Returns the directory in which an OCI runtime such as runc keeps its state.
    public Path runtimeRoot(Runtimes.Program runtime) {
        return run.resolve("containerd").resolve(runtime.stateDirectoryName());
    }

    /// Returns a container's cgroup path: the container ID below the plan's or the default parent cgroup.
    public String cgroup(ContainerPlan plan) {
        return plan.host().isolation().parentGroup().orElse(cgroup) + "/" + plan.id();
    }
}
