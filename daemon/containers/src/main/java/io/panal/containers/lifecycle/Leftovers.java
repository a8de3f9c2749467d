package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersSettings;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Deletes the directories left by an interrupted creation or removal of a container, and no other directories.
///
/// A missing record proves nothing: the directory may be Docker's, or containerd may have lost its database. So
/// the empty marker `unfinished/ID` in the data root exists while a directory may have no record, and
/// `unfinished/ID.creating` while a record may have no files. Markers are fsynced before containerd changes the
/// record, because containerd's own fsync covers no directory.
final class Leftovers {
    private static final System.Logger LOG = System.getLogger(Leftovers.class.getName());

    /// The suffix of the marker file for a container whose creation has not finished.
    private static final String CREATING_SUFFIX = ".creating";

    private final ContainersSettings settings;
    /// The directory with an empty file for each container that is being created or removed.
    private final Path markerDirectory;

    Leftovers(ContainersSettings settings) {
        this.settings = settings;
        this.markerDirectory = settings.data().resolve("unfinished");
    }

    /// Marks a container as being created or removed, so that leftover directories can be deleted after a crash.
    /// The next daemon deletes the directories if containerd has no record of the container. Errors are only
    /// logged, because a removal must work on a full disk.
    void mark(String id) {
        try {
            Files.write(Files.createDirectories(markerDirectory).resolve(id), new byte[0]);
            DurableFile.flush(markerDirectory);
        } catch (IOException failed) {
            LOG.log(
                    Level.WARNING,
                    () -> "cannot mark a container; a crash now would leave its files id=%s reason=%s"
                            .formatted(id, failed));
        }
    }

    /// Marks a container as half-created, so that the next daemon removes the container unless [#finishCreation]
    /// follows.
    void beginCreation(String id) {
        mark(id + CREATING_SUFFIX);
    }

    /// Removes a container's half-created marker, so that the next daemon keeps the container.
    void finishCreation(String id) throws IOException {
        new DurableFile(markerDirectory.resolve(id + CREATING_SUFFIX)).remove();
    }

    /// Lists the ids of the containers whose creation an earlier daemon has begun, but never acknowledged.
    List<String> unfinishedCreations() throws IOException {
        return names(markerDirectory).stream()
                .filter(mark -> mark.endsWith(CREATING_SUFFIX))
                .map(mark -> mark.replace(CREATING_SUFFIX, ""))
                .toList();
    }

    /// Deletes the marker files for a container's unfinished removal and creation.
    private void unmark(String id) throws IOException {
        Files.deleteIfExists(markerDirectory.resolve(id));
        finishCreation(id);
    }

    /// Deletes a container's data and pipe directories, and then the marker files that record an unfinished
    /// creation or removal.
    void delete(String id) throws IOException {
        FileTrees.delete(settings.directory(id));
        FileTrees.delete(settings.pipes(id));
        unmark(id);
    }

    /// Returns the names of the containers' directories in the data root, which are container IDs.
    Set<String> directories() throws IOException {
        return names(settings.data().resolve("containers"));
    }

    /// Deletes the directories left by an interrupted creation or removal of a container. Such a directory has a
    /// marker file, but no container record in containerd. Directories with neither are kept, and reported in one
    /// warning.
    ///
    /// @param recorded the IDs of all container records in containerd
    void sweep(Set<String> recorded) throws IOException {
        for (String mark : names(markerDirectory)) {
            String id = mark.replace(CREATING_SUFFIX, "");
            try {
                if (recorded.contains(id)) {
                    unmark(id);
                } else {
                    delete(id);
                }
            } catch (IOException | UncheckedIOException failed) {
                LOG.log(Level.WARNING, () -> "cannot delete a leftover id=%s reason=%s".formatted(id, failed));
            }
        }
        List<String> unknown = directories().stream()
                .filter(id -> !recorded.contains(id))
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            LOG.log(Level.WARNING, () -> """
                    set aside directories of unknown containers; they are Docker's, or containerd has lost its \
                    database. They stay until you delete them count=%d first=%s""".formatted(unknown.size(), settings.directory(unknown.getFirst())));
        }
    }

    /// Returns the file names in a directory; empty if the directory is missing.
    private static Set<String> names(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream()
                .map(entry -> entry.getFileName().toString())
                .collect(Collectors.toSet());
    }
}
