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

/// Deletes the directories that an unfinished creation or removal of a container has left, and no others.
///
/// A missing record proves nothing: the directory may be Docker's, or containerd may have lost its database. So an
/// empty file `unfinished/ID` in the data root marks the time in which a directory may have no record, and
/// `unfinished/ID.creating` the time in which a record may have no files. Both are flushed before containerd changes
/// its record, because the flush of its database does not include any directory.
final class Leftovers {
    private static final System.Logger LOG = System.getLogger(Leftovers.class.getName());

    private static final String CREATING_SUFFIX = ".creating";

    private final ContainersSettings settings;
    private final Path markerDirectory;

    Leftovers(ContainersSettings settings) {
        this.settings = settings;
        this.markerDirectory = settings.data().resolve("unfinished");
    }

    /// Allows the next daemon to delete a container's directories if it has no record. Never fails, because a
    /// removal must work on a full disk.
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

    /// Tells the next daemon to remove a container, unless [#finishCreation] follows.
    void beginCreation(String id) {
        mark(id + CREATING_SUFFIX);
    }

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

    private void unmark(String id) throws IOException {
        Files.deleteIfExists(markerDirectory.resolve(id));
        finishCreation(id);
    }

    /// Deletes a container's directories, and then its mark.
    void delete(String id) throws IOException {
        FileTrees.delete(settings.directory(id));
        FileTrees.delete(settings.pipes(id));
        unmark(id);
    }

    /// The names of the containers' directories in the data root.
    Set<String> directories() throws IOException {
        return names(settings.data().resolve("containers"));
    }

    /// Deletes the marked directories without a record, and reports the unmarked ones in one line.
    ///
    /// @param recorded ids of all records in containerd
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

    private static Set<String> names(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream()
                .map(entry -> entry.getFileName().toString())
                .collect(Collectors.toSet());
    }
}
