package io.panal.containers.lifecycle;

import io.panal.containerd.snapshots.MountsRequest;
import io.panal.containerd.types.Mount;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.ImageMounts;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.LayerFiles;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs work on the files of a container or image, on a thread whose root directory is that container's or image's
/// root.
final class RootFiles {
    /// The longest wait for containerd's exit event, if a container's process has vanished before a file access.
    private static final Duration EXIT_EVENT_TIMEOUT = Duration.ofSeconds(15);

    private final Containerd containerd;
    private final ContainersSettings settings;
    /// Locates the directories of an image's unpacked layers.
    private final LayerFiles layers;

    RootFiles(Containerd containerd, ContainersSettings settings) {
        this.containerd = containerd;
        this.layers = new LayerFiles(containerd);
        this.settings = settings;
    }

    /// Runs work on all files that a container sees, including volumes. Mounts the files temporarily if the
    /// container is stopped.
    <T> T runInContainer(TrackedContainer container, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        while (container.runLocked(container::state) instanceof ContainerState.Running running) {
            var ended = container.exitLatch();
            Optional<T> done = PrivateRoot.ofProcess(running.pid(), work);
            if (done.isPresent()) {
                return done.get();
            }
            awaitExitEvent(ended, container.id());
        }
        return runWithMounts(fetchRootMounts(container.id()), mountSources(container), () -> {
            createHostFiles();
            return work.run();
        });
    }

    /// Creates missing host files such as `/etc/hosts` as empty files. As in Docker, these files exist even before
    /// the container's first start.
    private static void createHostFiles() throws IOException {
        Path folder = Path.of("/etc");
        if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(folder)) {
            for (String name : HostFiles.NAMES) {
                try {
                    Files.createFile(folder.resolve(name));
                } catch (FileAlreadyExistsException _) {
                    // The image or an earlier start has brought it.
                }
            }
        }
    }

    /// Returns the host path of each of the container's mounts, outermost first. Omits tmpfs mounts, which exist
    /// only while the container runs.
    private static Map<MountPlan, Path> mountSources(TrackedContainer container) {
        var places = new LinkedHashMap<MountPlan, Path>();
        for (var mount : MountPlan.outerFirst(container.plan().mounts())) {
            switch (mount) {
                case MountPlan.Bind bind -> places.put(mount, Path.of(bind.source()));
                case MountPlan.Volume volume -> places.put(mount, Path.of(volume.source()));
                case MountPlan.Image image -> places.put(mount, ImageMounts.mountPoint(image, container.directory));
                case MountPlan.Memory _ -> {
                    // It has no files while the container does not run.
                }
            }
        }
        return places;
    }

    /// Waits for the event of a container's end, which arrives shortly after the process has ended.
    private static void awaitExitEvent(CountDownLatch end, String id) throws ContainersException {
        try {
            if (!end.await(EXIT_EVENT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw ContainersException.failure("containerd has not reported the end of %s".formatted(id));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ContainersException(
                    ContainersException.Reason.UNAVAILABLE, "interrupted while waiting for container " + id);
        }
    }

    /// Runs work on the files that a commit of the container would contain: read-only and without volumes.
    <T> T runInLayers(TrackedContainer container, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        Optional<T> done = container.state().isRunning() ? runInTaskRoot(container.id(), work) : Optional.empty();
        return done.isPresent()
                ? done.get()
                : runWithMounts(toReadOnly(fetchRootMounts(container.id())), Map.of(), work);
    }

    /// Runs work on a read-only bind mount of the running task's root, because the kernel warns about a second
    /// overlay on a layer that is being written.
    ///
    /// @return empty if the task's files are not mounted, for example just after the exit
    private <T> Optional<T> runInTaskRoot(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        Path files = containerd.taskRoot(id);
        var root = Files.createTempDirectory(Files.createDirectories(settings.run()), "root-");
        try {
            Object unmounted = Files.getAttribute(root, "unix:dev");
            var isMounted = new AtomicBoolean();
            PrivateRoot.Mounting bind = () -> {
                try {
                    HostMounts.mount("none", files.toString(), root, List.of("bind", "ro"));
                    isMounted.set(!Files.getAttribute(root, "unix:dev").equals(unmounted));
                } catch (KernelException refused) {
                    refused.rethrowUnless(KernelException.ENOENT);
                }
            };
            return PrivateRoot.runAfterMounting(
                    bind, root, () -> isMounted.get() ? Optional.of(work.run()) : Optional.empty());
        } finally {
            Files.deleteIfExists(root);
        }
    }

    /// Runs work on an image's files, read-only.
    ///
    /// @param snapshot the image's topmost snapshot; empty for no image, and so no files
    <T> T runInImage(String snapshot, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return runWithMounts(imageMounts(snapshot), Map.of(), work);
    }

    /// Returns read-only mounts of an image's layers. Uses the layers' directories instead of a containerd view,
    /// because nothing would protect a view from garbage collection.
    private List<Mount> imageMounts(String snapshot) throws ContainersException {
        if (snapshot.isEmpty()) {
            return List.of();
        }
        var directories = layers.layers(snapshot);
        if (directories.size() == 1) {
            return List.of(Mount.newBuilder()
                    .setType("bind")
                    .setSource(directories.getFirst().toString())
                    .addOptions("ro")
                    .addOptions("rbind")
                    .build());
        }
        var lower = directories.stream().map(Path::toString).collect(Collectors.joining(":"));
        return List.of(Mount.newBuilder()
                .setType("overlay")
                .setSource("overlay")
                .addOptions("ro")
                .addOptions("lowerdir=" + lower)
                .build());
    }

    /// Stores a container's file changes as a new image layer.
    ///
    /// @param parent the image's topmost snapshot; empty if there is none
    ImageLayer diffToLayer(String id, String parent, ImageImport imageImport) throws ContainersException {
        return imageImport.createDiffLayer(imageMounts(parent), fetchRootMounts(id));
    }

    /// Returns the overlay directories of a container: the writable layer and the image's layers.
    WritableLayer writable(String id) throws ContainersException {
        return writable(fetchRootMounts(id).getFirst());
    }

    /// Returns a container's overlay directories like [#writable(String)], but cached, because the directories
    /// never change.
    WritableLayer writable(TrackedContainer container) throws ContainersException {
        if (container.mounts().isEmpty()) {
            container.cacheMounts(fetchRootMounts(container.id()));
        }
        return writable(container.mounts().getFirst());
    }

    /// Extracts the writable directory and the image's layer directories from a container's root mount.
    static WritableLayer writable(Mount mount) {
        String upper = option(mount, "upperdir=");
        if (upper.isEmpty()) {
            return new WritableLayer(Path.of(mount.getSource()), List.of());
        }
        String[] lower = option(mount, "lowerdir=").split(":");
        return new WritableLayer(Path.of(upper), Stream.of(lower).map(Path::of).toList());
    }

    /// Queries containerd's snapshotter for the mounts of a container's root file system.
    private List<Mount> fetchRootMounts(String id) throws ContainersException {
        var request = MountsRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(id)
                .build();
        return Containerd.call(() -> containerd.snapshots().mounts(request)).getMountsList();
    }

    /// Converts overlay mounts to read-only mounts of the same files, because the running container may have
    /// mounted the writable layer.
    private static List<Mount> toReadOnly(List<Mount> mounts) {
        return mounts.stream()
                .map(mount -> {
                    var upper = option(mount, "upperdir=");
                    return upper.isEmpty()
                            ? mount
                            : mount.toBuilder()
                                    .clearOptions()
                                    .addOptions("ro")
                                    .addOptions("lowerdir=" + upper + ":" + option(mount, "lowerdir="))
                                    .build();
                })
                .toList();
    }

    /// Returns the value of the mount option with a prefix such as `upperdir=`; an empty string if absent.
    private static String option(Mount mount, String key) {
        return mount.getOptionsList().stream()
                .filter(option -> option.startsWith(key))
                .map(option -> option.substring(key.length()))
                .findFirst()
                .orElse("");
    }

    /// Mounts a root file system and volumes temporarily, and runs `work` on a thread with that root.
    ///
    /// @param mountSources the host path of each volume or bind mount
    private <T> T runWithMounts(
            List<Mount> mounts, Map<MountPlan, Path> mountSources, NetworkNamespace.NamespaceAction<T> work)
            throws IOException {
        var root = Files.createTempDirectory(Files.createDirectories(settings.run()), "root-");
        try {
            List<PrivateRoot.Mount> all = new ArrayList<>();
            for (var mount : mounts) {
                all.add(toRootMount(mount));
            }
            for (var extraMount : mountSources.entrySet()) {
                // The order matters, because a volume may be mounted inside another one.
                boolean isDirectory = Files.isDirectory(extraMount.getValue());
                var target = Path.of(extraMount.getKey().target());
                boolean _ =
                        PrivateRoot.run(root, all, () -> Files.exists(target) || createMountPoint(target, isDirectory));
                boolean isReadOnly = MountPlan.isReadOnly(extraMount.getKey());
                all.add(new PrivateRoot.Mount(
                        "bind", extraMount.getValue().toString(), target.toString(), isReadOnly, ""));
            }
            return PrivateRoot.run(root, all, work);
        } finally {
            Files.deleteIfExists(root);
        }
    }

    /// Converts a containerd snapshot mount to a mount at `/` of a thread's private root.
    private static PrivateRoot.Mount toRootMount(Mount mount) {
        boolean bind = mount.getType().equals("bind");
        var data = bind
                ? ""
                : mount.getOptionsList().stream()
                        .filter(option -> !option.equals("ro") && !option.equals("rw"))
                        .collect(Collectors.joining(","));
        return new PrivateRoot.Mount(
                mount.getType(), mount.getSource(), "/", mount.getOptionsList().contains("ro"), data);
    }

    /// Creates a mount point as the runtime would: a file for a mounted file, otherwise a directory.
    private static boolean createMountPoint(Path target, boolean isDirectory) throws IOException {
        Files.createDirectories(target);
        if (!isDirectory) {
            Files.delete(target);
            Files.createFile(target);
        }
        return true;
    }
}
