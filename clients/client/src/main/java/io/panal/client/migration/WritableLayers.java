package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies the writable layers of migrating containers from Docker to Panal: the files outside mounts, such as the
/// configs that compose writes.
///
/// An engine can open a container's files only while the engine has the container's volumes. So during the volume
/// handover, the files are kept in a staging container in Panal, which has no volumes and never starts.
record WritableLayers(MigrationSwarms swarms) {
    /// The `Kind` of an added path in the response behind `docker diff`.
    private static final int ADDED = 1;
    /// The `Kind` of a deleted path in the response behind `docker diff`.
    private static final int DELETED = 2;
    /// The number of paths that a message lists before "and N more".
    private static final int NAMED_PATHS_MAX = 5;
    /// The number of paths in one request to delete files.
    private static final int DELETIONS_PER_REQUEST = 200;
    private static final int TAR_BLOCK_BYTES = 512;
    /// The byte offset of the type flag in a tar header.
    private static final int TAR_TYPE_OFFSET = 156;
    /// The byte offset of the `ustar` signature in a tar header.
    private static final int TAR_MAGIC_OFFSET = 257;
    /// The type flag of a directory in a tar header.
    private static final char TAR_DIRECTORY = '5';
    /// A regular expression for the container paths that the engine provides.
    private static final String OF_ENGINE = "/(dev|proc|sys)(/.*)?|(/usr)?/sbin/docker-init";
    /// A regular expression for the container paths that a migration does not copy: also Python's caches.
    private static final String NOT_COPIED = OF_ENGINE + "|.*/__pycache__(/.*)?";
    /// A regular expression for the paths of temporary files.
    private static final String TEMPORARY = "(/var)?/(run|tmp|cache)(/.*)?";

    /// The paths at which a container's file system differs from the image.
    ///
    /// @param written the changed files, and the roots of added directory trees
    /// @param directories the parent directories of all changes, whose owners and modes may have changed too
    /// @param added all paths that the image lacks
    record Changes(List<String> written, List<String> deleted, Set<String> directories, Set<String> added) {
        /// Returns the written paths outside the directories for temporary files.
        List<String> nonTemporaryPaths() {
            return written.stream().filter(path -> !path.matches(TEMPORARY)).toList();
        }

        /// Returns the paths that this container has deleted and its original still has, except temporary files.
        List<String> deletedSince(Changes original) {
            Set<String> gone = new TreeSet<>(deleted);
            original.added().stream().filter(path -> !added.contains(path)).forEach(gone::add);
            Set<String> goneBefore = new HashSet<>(original.deleted());
            return gone.stream()
                    .filter(path -> !path.matches(TEMPORARY) && !goneBefore.contains(path))
                    .filter(path -> !gone.contains(parentOf(path)))
                    .toList();
        }
    }

    /// Fetches a container's file system changes, as `docker diff` does, without mounts and the paths that are
    /// never copied.
    static Changes readChanges(EngineClient engine, PlainContainer container) throws IOException {
        List<JsonObject> changes = engine.list(RequestPath.of(Operation.CONTAINER_CHANGES, container.id()));
        List<Path> mounts = new ArrayList<>();
        container.mounts().forEach(mount -> mounts.add(Path.of(mount.destination())));
        container.json().hostConfig().tmpfs().keySet().forEach(target -> mounts.add(Path.of(target)));
        if (container.json().hostConfig().hasInit()) {
            // The engine creates /sbin for this mount if the image has none.
            mounts.add(Path.of("/sbin/docker-init"));
        }
        // Most images have links at /var/run, /bin and /lib, and the changes name a mount point by its real path.
        for (Path mount : List.copyOf(mounts)) {
            mounts.add(Path.of(mount.toString()
                    .replaceFirst("^/var/run\\b", "/run")
                    .replaceFirst("^/(s?bin|lib|lib64)/", "/usr/$1/")));
        }
        Set<String> parents =
                changes.stream().map(change -> parentOf(change.text("Path"))).collect(Collectors.toSet());
        Set<String> written = new HashSet<>();
        Set<String> added = new HashSet<>();
        List<String> deleted = new ArrayList<>();
        for (JsonObject change : changes) {
            String path = change.text("Path");
            boolean touchesMount = mounts.stream()
                    .anyMatch(mount -> (mount + "/").startsWith(path + "/") || path.startsWith(mount + "/"));
            boolean isDeleted = change.number("Kind") == DELETED;
            if (touchesMount || path.matches(isDeleted ? OF_ENGINE : NOT_COPIED)) {
                continue;
            }
            if (isDeleted) {
                deleted.add(path);
            } else if (change.number("Kind") == ADDED) {
                added.add(path);
                written.add(path);
            } else if (!parents.contains(path)) {
                written.add(path);
            }
        }
        List<String> roots = written.stream()
                .filter(path -> !written.contains(parentOf(path)))
                .sorted()
                .toList();
        Set<String> directories = new TreeSet<>();
        if (!container.json().hostConfig().isReadOnly()) {
            Stream<String> mountPoints = changes.stream()
                    .map(change -> change.text("Path"))
                    .filter(path ->
                            mounts.stream().anyMatch(mount -> mount.toString().equals(path)));
            for (String path : Stream.concat(mountPoints, Stream.concat(roots.stream(), deleted.stream()))
                    .toList()) {
                for (String parent = parentOf(path); !parent.equals("/"); parent = parentOf(parent)) {
                    directories.add(parent);
                }
            }
            directories.removeIf(path -> path.matches(NOT_COPIED)
                    || mounts.stream().anyMatch(mount -> (path + "/").startsWith(mount + "/")));
        }
        return new Changes(roots, deleted, directories, added);
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /// Joins the first few paths for a message, and appends "and N more" for the rest.
    static String summarize(List<String> paths) {
        return paths.stream().limit(NAMED_PATHS_MAX).collect(Collectors.joining(", "))
                + (paths.size() > NAMED_PATHS_MAX ? " and %d more".formatted(paths.size() - NAMED_PATHS_MAX) : "");
    }

    /// Returns the name of the temporary container that holds a container's files during the migration.
    private static String stagingName(ContainerPlan plan) {
        return "panal-staging-%.12s".formatted(plan.original().id());
    }

    /// Creates the staging container that holds a container's files during the migration, if missing. The creation
    /// also validates that Panal accepts the container's settings.
    void createStaging(ContainerPlan plan) throws IOException {
        if (!hasStaging(plan)) {
            swarms.panal()
                    .post(
                            RequestPath.of(Operation.CONTAINER_CREATE).with("name", stagingName(plan)),
                            plan.stagingRequest().map());
        }
    }

    /// Checks that Panal can delete files in a container, which a daemon of release 0.4.0 cannot.
    ///
    /// @throws RefusedException if it cannot
    void requireDeletions(ContainerPlan plan) throws IOException {
        if (!readChanges(swarms.docker(), plan.original()).deleted().isEmpty()) {
            delete(stagingName(plan), List.of());
        }
    }

    /// Deletes files and directories in a container of Panal.
    private void delete(String container, List<String> paths) throws IOException {
        swarms.panal().post(RequestPath.of(Operation.CONTAINER_DELETE_FILES, container), Map.of("Paths", paths));
    }

    /// Returns whether Panal has the temporary container that holds this container's files during the migration.
    boolean hasStaging(ContainerPlan plan) throws IOException {
        return Inventory.find(swarms.panal(), Operation.CONTAINER_INSPECT, stagingName(plan))
                .isPresent();
    }

    /// Copies the writable layer of Docker's stopped container to the staging container. Must run before the
    /// volumes are handed over to Panal.
    void save(ContainerPlan plan) throws IOException {
        copy(plan, swarms.docker(), plan.original().id(), stagingName(plan));
    }

    /// Copies the saved files from the staging container into Panal's new container, before the new container
    /// first starts.
    void restore(ContainerPlan plan) throws IOException {
        copy(plan, swarms.panal(), stagingName(plan), plan.original().name());
    }

    /// Copies the paths that the original Docker container has written, with the owners and modes of the parent
    /// directories, between two containers. First deletes in the target what the original has deleted.
    ///
    /// @param engine the engine that has the source container
    /// @param source the name or ID of the container to read
    /// @param target the name of the Panal container to write
    private void copy(ContainerPlan plan, EngineClient engine, String source, String target) throws IOException {
        Changes changes = readChanges(swarms.docker(), plan.original());
        List<String> deleted = changes.deleted();
        for (int from = 0; from < deleted.size(); from += DELETIONS_PER_REQUEST) {
            delete(target, deleted.subList(from, Math.min(deleted.size(), from + DELETIONS_PER_REQUEST)));
        }
        Set<String> directories = changes.directories();
        for (String path :
                Stream.concat(directories.stream(), changes.written().stream()).toList()) {
            InputStream archive;
            try {
                archive = engine.stream(
                        RequestPath.of(Operation.CONTAINER_COPY_FROM, source).with("path", path));
            } catch (RefusedException refused) {
                // An archive cannot hold a socket, so the staging container lacks it.
                if (refused.isNotFound() && engine.isPanal()) {
                    continue;
                }
                throw refused;
            }
            try (archive) {
                RequestPath upload =
                        RequestPath.of(Operation.CONTAINER_COPY_TO, target).with("path", parentOf(path));
                swarms.panal().stream(
                                upload,
                                ImageCopies.TAR_CONTENT_TYPE,
                                directories.contains(path) ? truncateAfterRoot(archive) : archive,
                                -1)
                        .close();
            }
        }
    }

    /// Truncates a directory's tar archive after the first entry, which holds the directory's owner and mode.
    private static InputStream truncateAfterRoot(InputStream archive) throws IOException {
        var head = new ByteArrayOutputStream();
        String block;
        // Extended headers may come first.
        do {
            byte[] bytes = archive.readNBytes(TAR_BLOCK_BYTES);
            head.writeBytes(bytes);
            block = new String(bytes, StandardCharsets.ISO_8859_1);
        } while (!block.isEmpty()
                && !(block.startsWith("ustar", TAR_MAGIC_OFFSET) && block.charAt(TAR_TYPE_OFFSET) == TAR_DIRECTORY));
        head.writeBytes(new byte[2 * TAR_BLOCK_BYTES]);
        return new ByteArrayInputStream(head.toByteArray());
    }

    /// Removes the temporary containers that held these compose projects' files during the migration, including
    /// leftovers of a killed command.
    void removeStaging(Set<String> projects) throws IOException {
        RequestPath path =
                RequestPath.of(Operation.CONTAINER_LIST).with("all", true).filter("label", Inventory.TEMPORARY_LABEL);
        for (JsonObject container : swarms.panal().list(path)) {
            if (projects.contains(container.strings("Labels").getOrDefault(Inventory.TEMPORARY_LABEL, ""))) {
                swarms.panal()
                        .delete(RequestPath.of(Operation.CONTAINER_REMOVE, container.text("Id"))
                                .with("v", true));
            }
        }
    }
}
