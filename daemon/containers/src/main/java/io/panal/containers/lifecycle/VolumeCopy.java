package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.VolumeMounts;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Populates an empty volume with the image's files at the mount target, as Docker does.
///
/// The target and the image's symlinks are untrusted, and another container may put symlinks into the volume
/// meanwhile. So the target is resolved with the image as root, and the copy can reach only the image and the
/// volume.
final class VolumeCopy {
    private static final System.Logger LOG = System.getLogger(VolumeCopy.class.getName());
    /// The base of the image's and the volume's mount points. The copying thread has a private root directory, so
    /// this path is not the host's `/`.
    private static final Path ROOT = Path.of("/");
    /// The directory in the copying thread's private root at which the image is mounted.
    private static final String IMAGE_MOUNT_POINT = "image";
    /// The directory in the copying thread's private root at which the volume is mounted.
    private static final String VOLUME_MOUNT_POINT = "volume";
    /// The name of the marker file beside a volume's directory. The file exists until the image's files are
    /// durably copied into the volume.
    private static final String UNFINISHED_MARKER = "filling";

    /// Supplies the directories of an image's layers lazily, only if a volume needs a copy.
    interface Layers {
        /// Returns the directories of the image's layers, topmost first.
        List<Path> directories() throws IOException;
    }

    private VolumeCopy() {}

    /// Copies the image's files into each of the plan's volumes that allows copying and is empty or partly copied.
    ///
    /// @param scratch a host directory for mounts that only the copying thread sees
    static void populate(ContainerPlan plan, Layers layers, VolumeMounts mounts, Path scratch) throws IOException {
        for (var mount : plan.mounts()) {
            if (mount instanceof MountPlan.Volume volume
                    && volume.copy()
                    && (!volume.subpathOrEmpty().isEmpty()
                            || isEmpty(Path.of(volume.source()))
                            || Files.exists(unfinishedMarker(volume).path()))) {
                populate(volume, layers.directories(), mounts, scratch);
            }
        }
    }

    /// Copies the image's files at the mount target into one empty or partly copied volume, and syncs the disk.
    private static void populate(MountPlan.Volume volume, List<Path> layers, VolumeMounts mounts, Path scratch)
            throws IOException {
        Optional<Path> inside = PrivateRoot.runAfterMounting(
                () -> HostMounts.mountLayers(layers, scratch), scratch, () -> resolveDirectory(volume.target()));
        if (inside.isEmpty()) {
            return;
        }
        var data = Path.of(volume.source());
        var from = ROOT.resolve(IMAGE_MOUNT_POINT).resolve(inside.get());
        // A class cannot be loaded from the host's directories after the root has changed.
        DurableFile unfinished = unfinishedMarker(volume);
        var copying = new CopyVisitor(
                from,
                ROOT.resolve(VOLUME_MOUNT_POINT),
                volume.subpathOrEmpty().isEmpty() && Files.exists(unfinished.path()));
        var use = new Object();
        mounts.acquire(data, use);
        try {
            // A volume with another file system may already contain files, which are visible only after it is
            // mounted.
            if (copying.isRepair || isEmpty(volume)) {
                boolean isMarked =
                        !volume.anonymous() && volume.subpathOrEmpty().isEmpty();
                if (isMarked) {
                    unfinished.write(new byte[0]);
                }
                FileArchive.loadClasses();
                boolean _ = PrivateRoot.runAfterMounting(
                        () -> mountImageAndVolume(layers, volume, scratch), scratch, () -> {
                            FileTrees.walk(FileNames.bytes(FileNames.text(from)), copying);
                            return true;
                        });
                if (copying.hasContent) {
                    try (OpenFile directory = OpenFile.directory(data)) {
                        directory.syncFileSystem();
                    }
                }
                if (isMarked) {
                    unfinished.remove();
                }
            }
        } finally {
            mounts.release(data, use);
        }
        if (copying.skipped > 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    () ->
                            "the image's FIFOs, sockets and device nodes were not copied into a new volume; create them in the container volume=%s count=%d"
                                    .formatted(data, copying.skipped));
        }
    }

    /// Returns the mounts that keep an image's `VOLUME` paths in a task's named volume, where Docker would create
    /// anonymous volumes. Each path that lies inside a named volume gets a subpath mount of that volume.
    static List<MountPlan.Volume> partsFor(Collection<String> imageVolumes, ContainerPlan plan) {
        List<MountPlan.Volume> parts = new ArrayList<>();
        for (String target : plan.origin().owner().isOfService() ? imageVolumes : List.<String>of()) {
            Path place = normalizeTarget(target);
            Optional<MountPlan> above = plan.mounts().stream()
                    .filter(mount -> place.startsWith(normalizeTarget(mount.target())))
                    .max(Comparator.comparingInt(
                            mount -> normalizeTarget(mount.target()).getNameCount()));
            if (above.isPresent()
                    && above.get() instanceof MountPlan.Volume volume
                    && !place.equals(normalizeTarget(volume.target()))) {
                Path part = Path.of(volume.subpathOrEmpty())
                        .resolve(normalizeTarget(volume.target()).relativize(place));
                parts.add(new MountPlan.Volume(
                        volume.source(), place.toString(), false, volume.copy(), Optional.of(part.toString()), false));
            }
        }
        return parts;
    }

    /// Converts a mount target to an absolute path without `.` and `..`.
    private static Path normalizeTarget(String target) {
        return ROOT.resolve(target.replace('\0', '_')).normalize();
    }

    /// Creates the directory for a volume mount's subpath, if missing. Fills the directory with the image's files
    /// at the mount target, as Docker does for an anonymous volume.
    static void createPart(MountPlan.Volume part, Layers layers, VolumeMounts mounts, Path scratch) throws IOException {
        var data = Path.of(part.source());
        var inside = ROOT.resolve(part.subpathOrEmpty());
        var use = new Object();
        mounts.acquire(data, use);
        try {
            if (PrivateRoot.runAfterMounting(
                            () -> {}, data, () -> inside.toFile().mkdirs())
                    && part.copy()) {
                populate(part, layers.directories(), mounts, scratch);
            }
        } finally {
            mounts.release(data, use);
        }
    }

    /// Returns the marker file that exists while the copy of an image's files into the volume is incomplete.
    private static DurableFile unfinishedMarker(MountPlan.Volume volume) {
        return new DurableFile(Path.of(volume.source()).resolveSibling(UNFINISHED_MARKER));
    }

    /// Resolves the symlinks in a mount target, and returns the path relative to the root; empty if the target is
    /// no directory.
    private static Optional<Path> resolveDirectory(String target) throws IOException {
        var path = ROOT.resolve(target);
        return Files.isDirectory(path) ? Optional.of(ROOT.relativize(path.toRealPath())) : Optional.empty();
    }

    /// Mounts the image and the volume side by side in a tmpfs at `root`, so that the copy can reach nothing else.
    private static void mountImageAndVolume(List<Path> layers, MountPlan.Volume volume, Path root) throws IOException {
        HostMounts.mount("tmpfs", "tmpfs", root, List.of("size=4k"));
        HostMounts.mountLayers(layers, Files.createDirectory(root.resolve(IMAGE_MOUNT_POINT)));
        if (volume.subpathOrEmpty().isEmpty()) {
            HostMounts.mount(
                    "none", volume.source(), Files.createDirectory(root.resolve(VOLUME_MOUNT_POINT)), List.of("bind"));
        } else {
            HostMounts.bindBelow(Path.of(volume.source()), volume.subpathOrEmpty(), root.resolve(VOLUME_MOUNT_POINT));
        }
    }

    /// Returns whether the volume, or the subpath to mount, is an empty directory.
    private static boolean isEmpty(MountPlan.Volume volume) throws IOException {
        try (FileHandle part = FileHandle.resolveBeneath(Path.of(volume.source()), "./" + volume.subpathOrEmpty())) {
            return part.facts().isDirectory() && isEmpty(part.path());
        } catch (KernelException _) {
            // The container's start reports a part that cannot be mounted.
            return false;
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    /// Copies directories, regular files and links from the image to a volume. Keeps files that another container
    /// has created meanwhile.
    private static final class CopyVisitor implements FileTrees.Visitor {
        /// The image's directory whose files are copied.
        private final Path from;
        /// The volume's directory that receives the files.
        private final Path to;
        /// The first copy of each hard-linked file, by device and inode.
        private final Map<List<Long>, Path> hardLinkTargets = new HashMap<>();
        /// Indicates that an interrupted copy may have left truncated files, which are then replaced.
        private final boolean isRepair;

        /// The number of FIFOs, sockets and device nodes that were not copied.
        private long skipped;
        /// Indicates that the image's directory has any entries, so that the volume needs a sync.
        private boolean hasContent;

        CopyVisitor(Path from, Path to, boolean isRepair) {
            this.isRepair = isRepair;
            this.from = from;
            this.to = to;
        }

        @Override
        public boolean visit(byte[] path, FileHandle file) throws IOException {
            String name = FileNames.text(path);
            Path below = FileNames.path(name);
            Path target = to.resolve(below);
            TarEntry entry = FileArchive.entry(from.resolve(below), name);
            hasContent |= path.length > 0;
            boolean isLeftIncomplete = isRepair
                    && file.facts().isRegular()
                    && Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
                    && Files.size(target) < file.facts().sizeBytes();
            if (isLeftIncomplete) {
                Files.delete(target);
            }
            if (file.facts().isDirectory() && Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
                FileArchive.applyMetadata(entry, target);
            } else if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
                return false;
            } else if (file.facts().isRegular()) {
                Path first = file.inode().links() > 1
                        ? hardLinkTargets.putIfAbsent(
                                List.of(file.inode().device(), file.inode().number()), target)
                        : null;
                if (first != null) {
                    Files.createLink(target, first);
                    return true;
                }
                try (InputStream content = file.content()) {
                    FileArchive.unpack(entry, content, to, false);
                }
            } else if (file.facts().isDirectory() || entry.kind() == TarEntry.Kind.SYMBOLIC_LINK) {
                FileArchive.unpack(entry, InputStream.nullInputStream(), to, false);
            } else {
                skipped++;
            }
            return true;
        }
    }
}
