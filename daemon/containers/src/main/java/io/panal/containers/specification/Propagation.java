package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.kernel.system.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Validates that the host supports the `bind-propagation` of a container's mounts. The kernel accepts the option
/// even where mounts cannot propagate.
///
/// Source: the kernel's `Documentation/filesystems/sharedsubtree.rst`, and proc(5) on `mountinfo`.
public final class Propagation {
    private Propagation() {}

    /// Returns whether a bind mount is `shared` or `rshared`, so that mounts made in the container must appear on
    /// the host.
    static boolean propagatesToHost(ContainerPlan plan) {
        return plan.mounts().stream()
                .anyMatch(mount -> mount instanceof MountPlan.Bind bind
                        && bind.effectivePropagation().endsWith("shared"));
    }

    /// Validates the propagation mode of each bind mount. Runs before each start, because the host's mounts
    /// change.
    ///
    /// @throws ContainersException if the host's mount does not support the requested mode
    public static void check(ContainerPlan plan) throws IOException {
        for (MountPlan mount : plan.mounts()) {
            Optional<String> mistake = mount instanceof MountPlan.Bind bind ? findError(bind) : Optional.empty();
            if (mistake.isPresent()) {
                throw ContainersException.failure(mistake.get());
            }
        }
    }

    /// Returns dockerd's error message if the source's host mount does not support the bind's propagation mode;
    /// otherwise empty.
    private static Optional<String> findError(MountPlan.Bind bind) throws IOException {
        boolean needsShared = bind.propagation().endsWith("shared");
        if ((!needsShared && !bind.propagation().endsWith("slave")) || !Files.exists(Path.of(bind.source()))) {
            return Optional.empty();
        }
        Path source = Path.of(bind.source()).toRealPath();
        return MountTable.read()
                .findMountOf(source)
                .filter(mount -> !mount.isShared() && (needsShared || !mount.receivesPropagation()))
                .map(mount -> "path %s is mounted on %s but it is not a %s mount"
                        .formatted(bind.source(), mount.mountPoint(), needsShared ? "shared" : "shared or slave"));
    }
}
