package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.api.host.FileParameters;
import io.panal.containers.lifecycle.FileArchive;
import io.panal.containers.lifecycle.PlainArchive;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.MountPlan;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.SingleUseThread;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerServices;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// Handles `docker cp` and `docker export`, which transfer a container's files as tar archives.
///
/// Files are accessed with the container's root as the root directory, so that symlinks cannot lead outside.
public final class ArchiveCalls {
    private static final String TAR_MEDIA_TYPE = "application/x-tar";
    /// The bits of Go's `os.FileMode` for each file type, as Docker clients expect.
    private static final Map<TarEntry.Kind, Long> GO_FILE_TYPE_BITS = Map.of(
            TarEntry.Kind.DIRECTORY, 1L << 31,
            TarEntry.Kind.SYMBOLIC_LINK, 1L << 27,
            TarEntry.Kind.BLOCK_DEVICE, 1L << 26,
            TarEntry.Kind.CHARACTER_DEVICE, (1L << 26) | (1L << 21),
            TarEntry.Kind.PIPE, 1L << 25);
    /// The response header with a file's metadata for `docker cp`.
    private static final String PATH_STAT_HEADER = "X-Docker-Container-Path-Stat";

    /// Gives access to this host's containers and container events.
    private final ContainerServices host;

    /// Creates the archive endpoints for this host's containers.
    public ArchiveCalls(ContainerServices host) {
        this.host = host;
    }

    /// Registers `/containers/{name}/archive`, `/containers/{name}/export` and the deletion of files.
    public void routes(Router router) {
        router.on("GET", "/containers/{name}/archive", this::sendArchive)
                .on("HEAD", "/containers/{name}/archive", this::respondWithStat)
                .on("PUT", "/containers/{name}/archive", this::receiveArchive)
                .on("POST", "/panal/containers/{name}/delete-files", this::deleteFiles)
                .on("GET", "/containers/{name}/export", this::export);
    }

    /// Returns the `path` query parameter as an absolute path in the container.
    private static String requestedPath(Call call) throws HttpRefusal {
        String path = FileNames.text(call.exchange().parameterBytes("path"));
        if (path.isEmpty()) {
            throw new HttpRefusal(400, "bad parameter: 'path' cannot be empty");
        }
        return path.startsWith("/") ? path : "/" + path;
    }

    private static HttpRefusal fileNotFoundError(Call call) {
        return new HttpRefusal(
                404,
                "Could not find the file %s in container %s"
                        .formatted(call.query().text("path"), call.name("name")));
    }

    /// Resolves the request's `path` in the container, or fails with 404. A trailing `/` or `/.` requires a
    /// directory and follows a symlink.
    private static Path resolvePath(Call call) throws IOException {
        String path = requestedPath(call);
        Path plain = FileNames.path(path).normalize();
        boolean follows = path.endsWith("/") || path.endsWith("/.");
        for (Path above = follows ? plain : plain.getParent(); above != null; above = above.getParent()) {
            if (Files.exists(above) && !Files.isDirectory(above)) {
                throw new HttpRefusal(500, "lstat %s: not a directory".formatted(path));
            }
        }
        if (!Files.exists(plain, LinkOption.NOFOLLOW_LINKS) || (follows && !Files.exists(plain))) {
            throw fileNotFoundError(call);
        }
        return follows ? plain.toRealPath() : plain;
    }

    /// Returns a file's metadata as base64 JSON for the `X-Docker-Container-Path-Stat` header, which `docker cp`
    /// reads before copying.
    private static String stat(Path file, String name) throws IOException {
        TarEntry entry = FileArchive.entry(file, name);
        ObjectNode node = JsonBodies.object();
        node.put("name", FileNames.toDisplayName(name));
        BasicFileAttributes facts = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        node.put("size", facts.size());
        node.put("mode", goFileMode(entry));
        node.put("mtime", facts.lastModifiedTime().toInstant().toString());
        node.put("linkTarget", FileNames.toDisplayName(entry.link()));
        return Base64.getEncoder().encodeToString(Codec.JSON.write(node));
    }

    /// Converts a file's type and permissions to the bits of Go's `os.FileMode`.
    private static long goFileMode(TarEntry entry) {
        long kind = GO_FILE_TYPE_BITS.getOrDefault(entry.kind(), 0L);
        long special = ((entry.mode() & 04000) != 0 ? 1L << 23 : 0)
                | ((entry.mode() & 02000) != 0 ? 1L << 22 : 0)
                | ((entry.mode() & 01000) != 0 ? 1L << 20 : 0);
        return kind | special | (entry.mode() & 0777);
    }

    private void publishEvent(Container container, String action) {
        host.watch().publishLater(container, action, Map.of(), Instant.now());
    }

    /// Returns the last path element, or `/` for the root directory.
    private static String nameOf(Path file) {
        return file.getFileName() == null ? "/" : FileNames.text(file.getFileName());
    }

    /// Handles `HEAD /containers/{name}/archive`, which reports a file's metadata in a header.
    private void respondWithStat(Call call) throws IOException {
        Container container = host.lookup().require(call.name("name"));
        call.exchange().responseHeader(PATH_STAT_HEADER, stat(call, container));
        JsonBodies.respondEmpty(call, 200);
    }

    /// Returns the metadata of the requested container file as base64 JSON.
    private String stat(Call call, Container container) throws IOException {
        return host.containers().files().accessFiles(container.id(), () -> {
            Path file = resolvePath(call);
            return stat(file, nameOf(file));
        });
    }

    /// Streams a container path to the client as a tar archive, for `docker cp`.
    private void sendArchive(Call call) throws IOException {
        call.exchange().allowHalfClose();
        Container container = host.lookup().require(call.name("name"));
        String stat = stat(call, container);
        publishEvent(container, "archive-path");
        boolean content = call.query().text("path").endsWith("/.");
        Path plain = FileNames.path(requestedPath(call)).normalize();
        boolean isDot =
                plain.getFileName() == null && !call.query().text("path").matches("/+");
        String name = content || isDot ? "." : nameOf(plain);
        call.exchange().responseHeader(PATH_STAT_HEADER, stat);
        try (OutputStream out = new BufferedOutputStream(call.exchange().stream(200, TAR_MEDIA_TYPE), 1 << 16)) {
            TarWriter tar = new TarWriter(out);
            boolean _ = host.containers().files().accessFiles(container.id(), () -> {
                FileArchive.writeWithHardLinks(tar, resolvePath(call), name);
                return true;
            });
            tar.finish();
        }
    }

    /// Extracts an uploaded tar archive into a container, for `docker cp`.
    private void receiveArchive(Call call) throws IOException {
        call.exchange().allowHalfClose();
        Container container = host.lookup().require(call.name("name"));
        try (PlainArchive archive = PlainArchive.of(call.exchange().body())) {
            try {
                unpack(call, container, new TarReader(archive));
            } catch (HttpRefusal refusal) {
                throw refusal;
            } catch (IOException failure) {
                // Through a manager, a client that is still sending would get a reset in place of the reason.
                call.exchange().body().transferTo(OutputStream.nullOutputStream());
                throw failure;
            }
        }
        call.exchange().body().transferTo(OutputStream.nullOutputStream());
        publishEvent(container, "extract-to-dir");
        JsonBodies.respondEmpty(call, 200);
    }

    /// Extracts a tar archive into the requested container directory, and syncs the file system.
    private void unpack(Call call, Container container, TarReader tar) throws IOException {
        FileParameters.Arrival parameters = call.read(FileParameters.Arrival.class);
        Optional<TarEntry.Owner> owner =
                parameters.copyUidGid() ? host.containers().files().owner(container.id()) : Optional.empty();
        FileHandle target = host.containers().files().accessFiles(container.id(), () -> {
            Path directory = FileNames.path(requestedPath(call));
            if (!Files.exists(directory)) {
                throw fileNotFoundError(call);
            }
            if (!Files.isDirectory(directory)) {
                throw new HttpRefusal(400, "extraction point is not a directory");
            }
            requireWritable(container, directory.toRealPath());
            FileArchive.unpack(tar, directory.toRealPath(), !parameters.noOverwriteDirNonDir(), owner);
            return FileHandle.of(FileNames.bytes(FileNames.text(directory.toRealPath())));
        });
        syncAndClose(target);
    }

    /// Syncs a directory's whole file system, on a platform thread that is not a carrier of virtual threads.
    private static void syncAndClose(FileHandle target) throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            try (target;
                    OpenFile directory = OpenFile.openForReading(target)) {
                directory.syncFileSystem();
                return true;
            }
        });
    }

    /// Deletes files and directories from a container's own file system, for a move from Docker. Missing ones are
    /// skipped, so that the request is idempotent.
    private void deleteFiles(Call call) throws IOException {
        Container container = host.lookup().require(call.name("name"));
        List<Path> paths = new ArrayList<>();
        for (String text : JsonBodies.read(call, FileParameters.Deletion.class).paths()) {
            Path path = FileNames.path(text);
            boolean touchesMount = container.plan().mounts().stream()
                    .map(mount -> Path.of(mount.target()))
                    .anyMatch(target -> path.startsWith(target) || target.startsWith(path));
            if (!path.isAbsolute() || !path.equals(path.normalize()) || path.getNameCount() == 0 || touchesMount) {
                throw new HttpRefusal(
                        400, "cannot delete %s: name an absolute path outside the container's mounts".formatted(text));
            }
            paths.add(path);
        }
        FileHandle root = host.containers().files().accessFiles(container.id(), () -> {
            for (Path path : paths) {
                Path parent = path.resolveSibling("");
                // A link may lead into a volume.
                if (Files.isDirectory(parent) && parent.toRealPath().equals(parent)) {
                    long _ = FileTrees.delete(FileNames.bytes(FileNames.text(path)));
                }
            }
            return FileHandle.of(FileNames.bytes("/"));
        });
        syncAndClose(root);
        JsonBodies.respondJson(call, 200, JsonBodies.object());
    }

    /// Rejects a copy into a read-only directory. The innermost mount decides, because a read-only container may
    /// have writable volumes, and vice versa.
    private static void requireWritable(Container container, Path directory) throws HttpRefusal {
        Optional<MountPlan> innermost = container.plan().mounts().stream()
                .filter(mount -> directory.startsWith(Path.of(mount.target())))
                .max(Comparator.comparingInt(mount -> mount.target().length()));
        if (innermost.isEmpty() && container.plan().host().security().readOnly()) {
            throw new HttpRefusal(400, "container rootfs is marked read-only");
        }
        if (innermost.filter(MountPlan::isReadOnly).isPresent()) {
            throw new HttpRefusal(400, "mounted volume is marked read-only");
        }
    }

    /// Streams a container's root file system as a tar archive, for `docker export`.
    private void export(Call call) throws IOException {
        call.exchange().allowHalfClose();
        Container container = host.lookup().require(call.name("name"));
        try (OutputStream out =
                new BufferedOutputStream(call.exchange().stream(200, "application/octet-stream"), 1 << 16)) {
            TarWriter tar = new TarWriter(out);
            List<TarEntry> runtimeFiles = listRuntimeFiles(Instant.now());
            boolean _ = host.containers().files().accessLayerFiles(container.id(), () -> {
                FileArchive.writeWithHardLinks(tar, Path.of("/"), "");
                for (TarEntry entry : runtimeFiles) {
                    Path path = Path.of("/", entry.name());
                    Path parent = path.resolveSibling("");
                    boolean isBelowFile = Files.exists(parent, LinkOption.NOFOLLOW_LINKS)
                            && !Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS);
                    if (!isBelowFile && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                        tar.add(entry);
                    }
                }
                return true;
            });
            tar.finish();
        }
        publishEvent(container, "export");
    }

    /// Returns the files that Docker gives each container at its creation, and on which users of an export rely.
    private static List<TarEntry> listRuntimeFiles(Instant now) {
        TarEntry.Owner root = TarEntry.Owner.ROOT;
        return Stream.concat(
                        Stream.of("dev/", "dev/pts/", "dev/shm/", "etc/", "proc/", "sys/")
                                .map(name -> TarEntry.directory(name, 0755, root, now)),
                        Stream.concat(
                                Stream.of(".dockerenv", "dev/console", "etc/hostname", "etc/hosts", "etc/resolv.conf")
                                        .map(name -> TarEntry.file(name, 0755, root, now, 0)),
                                Stream.of(TarEntry.symbolicLink("etc/mtab", root, now, "/proc/mounts"))))
                .toList();
    }
}
