package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.MountPlan;
import io.panal.images.archive.FileNames;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Prevents a deployer's container from mounting over `/`, `/dev`, `/proc` or `/sys`, whose files the runtime
/// trusts.
///
/// The leader validates only the target string. This class follows symlinks as the runtime will: in the
/// container's root file system, and in the earlier mounts.
public final class MountTargets {
    private static final Path ROOT = Path.of("/");
    /// The only mount target below `/dev` that is allowed for deployers.
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /// The container directories in which a deployer must not mount anything.
    private static final List<Path> KERNEL_DIRECTORIES = List.of(Path.of("/dev"), Path.of("/proc"), Path.of("/sys"));
    /// Limits the path components that are visited to resolve one mount target, including the components of
    /// symlinks.
    private static final int RESOLVE_STEPS_MAX = 255;

    /// The root file system and the mounts validated so far, in mount order. Later targets are resolved through
    /// these mounts.
    private final List<ResolvedMount> resolvedMounts = new ArrayList<>();

    /// An already validated mount, kept because the target path of a later mount may pass through this mount.
    ///
    /// @param place the path in the container, without symlinks
    /// @param source the path on the host; empty if the mount contains no symlinks
    private record ResolvedMount(Path place, Optional<Path> source) {}

    private MountTargets(Path files) {
        resolvedMounts.add(new ResolvedMount(ROOT, Optional.of(files)));
    }

    /// Resolves and validates all mount targets of a container.
    ///
    /// Call just before the runtime starts, because hooks and `docker cp` can write to a container that has not
    /// started.
    ///
    /// @param layers the directories of the container's layers, topmost first
    /// @param directory the container's state directory
    /// @throws ContainersException if a target resolves to a forbidden path
    public static void check(ContainerPlan plan, List<Path> layers, Path directory) throws IOException {
        Path files = Files.createDirectories(directory.resolve("targets"));
        boolean _ = PrivateRoot.withPrivateMounts(() -> {
            HostMounts.mountLayers(layers, files);
            new MountTargets(files).addAll(plan, directory);
            return true;
        });
    }

    /// Returns whether a path is at or below `/dev`, `/proc` or `/sys`.
    public static boolean isKernelPath(Path path) {
        return KERNEL_DIRECTORIES.stream().anyMatch(path.normalize()::startsWith);
    }

    /// Resolves and validates each mount target, in the order in which [RuntimeSpecification] lists the mounts.
    private void addAll(ContainerPlan plan, Path directory) throws IOException {
        for (Path place : KERNEL_DIRECTORIES) {
            if (readSymlink(place).isPresent()) {
                throw forbiddenTargetError(place.toString(), "is a link");
            }
        }
        for (String name : HostFiles.NAMES) {
            add("/etc/" + name, Optional.empty());
        }
        for (MountPlan mount : MountPlan.outerFirst(plan.mounts())) {
            if (!isGranted(mount)) {
                add(mount.target(), source(plan, mount, directory));
            }
        }
        if (plan.host().init()) {
            add(InitProgram.CONTAINER_PATH, Optional.empty());
        }
    }

    /// Returns whether a mount is exempt from the ban on mounting over `/dev`, `/proc` and `/sys`. Exempts
    /// `/dev/shm`, and a target that names such a directory directly rather than through a symlink.
    ///
    /// A direct target is safe because the leader accepts such a target only from an administrator. The image's
    /// anonymous volumes are still checked, because the leader does not see those volumes.
    private static boolean isGranted(MountPlan mount) {
        Path target = Path.of(mount.target());
        return target.equals(SHARED_MEMORY)
                || (isKernelPath(target) && !(mount instanceof MountPlan.Volume volume && volume.anonymous()));
    }

    /// Returns the host path that backs a mount; empty for a tmpfs.
    ///
    /// @param directory the container's state directory
    private static Optional<Path> source(ContainerPlan plan, MountPlan mount, Path directory) {
        return switch (mount) {
            case MountPlan.Bind bind -> Optional.of(Path.of(bind.source()));
            case MountPlan.Volume volume -> Optional.of(VolumeMounts.source(plan, volume, directory));
            case MountPlan.Image image -> Optional.of(ImageMounts.mountPoint(image, directory));
            case MountPlan.Memory _ -> Optional.empty();
        };
    }

    /// Rejects a container's mount target that leads to `/`, `/dev`, `/proc` or `/sys` after resolving symlinks.
    /// Records an accepted mount for resolving later targets.
    private void add(String target, Optional<Path> source) throws IOException {
        Deque<String> names = new ArrayDeque<>(splitPath(target));
        Path place = ROOT;
        for (int step = 0; !names.isEmpty(); step++) {
            if (step == RESOLVE_STEPS_MAX) {
                throw forbiddenTargetError(target, "leads through more than %d names".formatted(RESOLVE_STEPS_MAX));
            }
            String name = names.removeFirst();
            Path next =
                    name.matches("\\.{0,2}") ? place.resolve(name).normalize() : place.resolve(FileNames.path(name));
            if (isKernelPath(next)) {
                throw forbiddenTargetError(target, "leads to " + next);
            }
            Optional<String> link = readSymlink(next);
            if (link.isEmpty()) {
                place = next;
            } else {
                splitPath(link.get()).reversed().forEach(names::addFirst);
                place = link.get().startsWith("/") ? ROOT : place;
            }
        }
        if (place.equals(ROOT)) {
            throw forbiddenTargetError(target, "leads to /");
        }
        resolvedMounts.add(new ResolvedMount(place, source));
    }

    private static List<String> splitPath(String path) {
        return List.of(path.split("/", -1));
    }

    /// Returns the target of the symlink at a container path whose parents are already resolved; empty if the path
    /// is not a symlink.
    private Optional<String> readSymlink(Path path) throws IOException {
        ResolvedMount top = resolvedMounts.reversed().stream()
                .filter(mount -> path.startsWith(mount.place()))
                .findFirst()
                .orElseThrow();
        if (top.source().isEmpty() || path.equals(top.place())) {
            return Optional.empty();
        }
        Path below = ROOT.resolve(path.subpath(top.place().getNameCount(), path.getNameCount()));
        try (FileHandle source = FileHandle.resolveInRoot(top.source().get(), "/");
                FileHandle file = source.resolveNoFollow(FileNames.bytes("." + FileNames.text(below)))) {
            return Optional.of(FileNames.text(file.readLink()));
        } catch (KernelException failed) {
            // readlinkat(2) on a handle also says ENOENT if the file is no link.
            if (failed.error() != KernelException.ENOTDIR) {
                failed.rethrowUnless(KernelException.ENOENT);
            }
            return Optional.empty();
        }
    }

    /// Creates the error for a mount target that only an administrator's service may use.
    private static ContainersException forbiddenTargetError(String target, String reason) {
        return ContainersException.invalid(
                "the mount target %.200s %s in the container: only an administrator's service may mount there"
                        .formatted(target, reason));
    }
}
