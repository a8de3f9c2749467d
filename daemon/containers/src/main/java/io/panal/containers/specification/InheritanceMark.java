package io.panal.containers.specification;

import io.panal.api.codec.Codec;
import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.images.archive.FileNames;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Marks an anonymous volume that a service's tasks pass on. The mark is a file beside the volume's data, and no
/// label, because users choose the labels of their mounts.
///
/// @param path the mount target in the containers
/// @param generation the service's generation when the volume was marked
/// @param filledAt a time after the image's files were copied into the volume, and before any container wrote
/// @param mountPoints the paths at which the runtime has created mount points inside the volume
public record InheritanceMark(
        Id<Service> service, String path, long generation, State state, Instant filledAt, List<String> mountPoints) {
    /// The name of the mark's file in the volume's folder.
    private static final String FILE = "service.json";

    /// What the service's next task does with a volume.
    public enum State {
        /// The next task takes the volume over.
        CURRENT,
        /// A named volume has a copy of the files. A task without that mount still takes the volume over.
        COPIED,
        /// Another volume has taken this one's place.
        SUPERSEDED,
        /// A user has asked for a new volume, so a prune may remove this one.
        DISCARDED
    }

    public InheritanceMark {
        mountPoints = List.copyOf(mountPoints);
    }

    /// Reads a volume's mark; empty if the volume has none.
    public static Optional<InheritanceMark> read(Volumes.Volume volume) throws IOException {
        DurableFile file = file(volume);
        try {
            return file.read().map(json -> Codec.JSON.read(json, InheritanceMark.class));
        } catch (RuntimeException damaged) {
            throw new IOException(
                    file.path() + " is damaged: delete it to keep the volume without its service", damaged);
        }
    }

    /// Returns whether a volume has a mark, even a damaged one.
    public static boolean exists(Path data) {
        return Files.exists(data.resolveSibling(FILE));
    }

    private static DurableFile file(Volumes.Volume volume) {
        return new DurableFile(volume.data().resolveSibling(FILE));
    }

    /// Stores this mark with a volume, durably.
    public void write(Volumes.Volume volume) throws IOException {
        file(volume).write(Codec.JSON.write(this));
    }

    /// Returns a copy in another state.
    public InheritanceMark withState(State next) {
        return new InheritanceMark(service, path, generation, next, filledAt, mountPoints);
    }

    /// Returns whether the service's next task may take the volume over.
    public boolean isInheritable() {
        return state == State.CURRENT || state == State.COPIED;
    }

    /// Returns whether the volume must stay when its last container is removed.
    public boolean outlivesContainers(Volumes.Volume volume) {
        return (isInheritable() || !AnonymousVolume.isScratch(path)) && hasFiles(volume);
    }

    /// Returns whether a container has written to the volume. If in doubt, it has.
    ///
    /// A program cannot set a file's ctime. The image's files are those whose ctime lies between the volume's
    /// creation and [#filledAt], so a clock that is set back later hides no write.
    public boolean hasFiles(Volumes.Volume volume) {
        try {
            return !Directories.isEmpty(volume.data()) && SingleUseThread.run(() -> hasChangedFile(volume));
        } catch (IOException _) {
            return true;
        }
    }

    private boolean hasChangedFile(Volumes.Volume volume) throws IOException {
        // The kernel stamps files with a clock that lags a little.
        Instant earliest = volume.createdAt().minusSeconds(1);
        boolean[] isChanged = {false};
        FileTrees.walkUnordered(
                FileNames.bytes(FileNames.text(volume.data())),
                (name, file) -> {
                    Instant changedAt = Instant.EPOCH.plusNanos(file.inode().changedNanos());
                    // A file system that stores whole seconds cannot tell.
                    boolean isOfImage = file.inode().changedNanos() % 1_000_000_000 != 0
                            && changedAt.isAfter(earliest)
                            && changedAt.isBefore(filledAt);
                    isChanged[0] |= !isOfImage && !leadsToMountPoint(FileNames.text(name));
                    return !isChanged[0];
                },
                Optional.empty());
        return isChanged[0];
    }

    /// Returns whether a path inside the volume is a mount point, or a directory above one.
    private boolean leadsToMountPoint(String inside) {
        String prefix = inside.isEmpty() ? path + "/" : path + "/" + inside + "/";
        return mountPoints.stream().anyMatch(point -> (point + "/").startsWith(prefix));
    }
}
