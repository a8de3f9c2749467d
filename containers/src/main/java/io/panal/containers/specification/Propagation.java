package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.kernel.system.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Checks whether later mounts can pass between the host and a container, as `bind-propagation` asks. The kernel
/// accepts the option even where this is impossible.
///
/// Source: the kernel's `Documentation/filesystems/sharedsubtree.rst`, and proc(5) on `mountinfo`.
public final class Propagation {
    private Propagation() {}

    /// Whether mounts of the container shall appear on the host.
    static boolean propagatesToHost(ContainerPlan plan) {
        return plan.mounts().stream()
                .anyMatch(mount ->
                        mount instanceof MountPlan.Bind bind && bind.effectivePropagation().endsWith("shared"));
    }

    /// Runs before each start, because the host's mounts change.
    ///
    /// @throws ContainersException if the host cannot do what a user has chosen
    public static void check(ContainerPlan plan) throws IOException {
        for (MountPlan mount : plan.mounts()) {
            Optional<String> mistake = mount instanceof MountPlan.Bind bind ? findError(bind) : Optional.empty();
            if (mistake.isPresent()) {
                throw ContainersException.failure(mistake.get());
            }
        }
    }

    /// The error in dockerd's words; empty if there is none.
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
