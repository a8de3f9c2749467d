package io.panal.cli.stack;

import io.panal.api.codec.PackedFiles;
import io.panal.api.codec.PackedFiles.Entry;
import io.panal.api.codec.PackedFiles.Kind;
import io.panal.api.model.Node;
import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.project.WorkingDirectory;
import io.panal.client.deploy.SwarmNodes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.compose.stack.ClientHost;
import io.panal.kernel.disk.PathIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Gives the stack planner access to the client's local files, and checks whether the daemon sees the same files.
///
/// @param engine the daemon; empty for a command that needs no swarm
/// @param directory the project's directory
record ThisHost(Optional<EngineClient> engine, String directory, Set<String> storedSecrets) implements ClientHost {
    @Override
    public boolean isSecretStored(String name) {
        return storedSecrets.contains(name);
    }

    @Override
    public String resolveSource(String path) {
        return WorkingDirectory.resolveLinks(directory).equals(directory) ? path : WorkingDirectory.resolveLinks(path);
    }

    @Override
    public boolean exists(String path) {
        // An inaccessible path may still exist, and reading the path produces the better error message.
        return !java.nio.file.Files.notExists(Path.of(path));
    }

    @Override
    public Optional<Long> findInode(String path) {
        try {
            return java.nio.file.Files.isRegularFile(Path.of(path))
                    ? Optional.of((Long) java.nio.file.Files.getAttribute(Path.of(path), "unix:ino"))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public Files readFiles(String path, int atMostBytes) {
        var reading = new TreeReader(atMostBytes);
        try {
            reading.add(Path.of(path).toRealPath(), "");
            return new Files.Whole(new PackedFiles(reading.entries));
        } catch (AccessDeniedException denied) {
            return new Files.NotCopyable("you may not read " + denied.getFile());
        } catch (IOException | InvalidPathException failed) {
            return new Files.NotCopyable(String.valueOf(failed.getMessage()));
        }
    }

    /// Reads a directory tree into memory in name order, and fails as soon as a size or file count limit is
    /// exceeded.
    private static final class TreeReader {
        /// The files, directories and symlinks read so far, with contents.
        private final List<Entry> entries = new ArrayList<>();
        /// The limit on the total content size of the directory tree.
        private final int atMostBytes;
        /// The total content size read so far.
        private int bytes;

        TreeReader(int atMostBytes) {
            this.atMostBytes = atMostBytes;
        }

        /// Reads a file or directory recursively into memory, under the relative name `path`. Throws above the
        /// size or file count limit.
        void add(Path file, String path) throws IOException {
            Map<String, Object> facts =
                    java.nio.file.Files.readAttributes(file, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
            int mode = (int) facts.getOrDefault("mode", 0);
            Kind kind = switch (mode & 0170000) {
                case 0040000 -> Kind.DIRECTORY;
                case 0100000 -> Kind.FILE;
                case 0120000 -> Kind.LINK;
                default -> throw new IOException(file + " is a socket, a pipe or a device");
            };
            var owner = new PackedFiles.Owner((int) facts.getOrDefault("uid", 0), (int) facts.getOrDefault("gid", 0));
            byte[] content = content(file, kind);
            entries.add(new Entry(path, kind, kind == Kind.LINK ? 0777 : mode & 0777, owner, content));
            bytes += content.length;
            if (bytes > atMostBytes) {
                throw new IOException("it is larger than " + Sizes.binary(atMostBytes));
            }
            if (entries.size() > PackedFiles.ENTRIES_MAX) {
                throw new IOException("it has more than %d files".formatted(PackedFiles.ENTRIES_MAX));
            }
            for (Path child : kind == Kind.DIRECTORY ? children(file) : List.<Path>of()) {
                add(child, (path.isEmpty() ? "" : path + "/") + requireDecodable(child.getFileName()));
            }
        }

        /// Returns a file's bytes, a symlink's target, or nothing for a directory. Reads at most one byte
        /// beyond the size limit.
        private byte[] content(Path file, Kind kind) throws IOException {
            return switch (kind) {
                case DIRECTORY -> new byte[0];
                case LINK ->
                    requireDecodable(java.nio.file.Files.readSymbolicLink(file)).getBytes(StandardCharsets.UTF_8);
                case FILE -> {
                    try (InputStream in = java.nio.file.Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
                        yield in.readNBytes(atMostBytes - bytes + 1);
                    }
                }
            };
        }

        private static List<Path> children(Path directory) throws IOException {
            try (Stream<Path> children = java.nio.file.Files.list(directory)) {
                return children.limit(PackedFiles.ENTRIES_MAX).sorted().toList();
            }
        }

        /// Returns a file name as a string, rejecting a name that is invalid in the locale. Java replaces
        /// undecodable bytes, so the file would be deployed under another name.
        private static String requireDecodable(Path name) throws IOException {
            if (name.toString().contains("\uFFFD")) {
                throw new IOException("the name %s is not in the encoding of your locale".formatted(name));
            }
            return name.toString();
        }
    }

    @Override
    public Sharing findSharingNode(String path) {
        if (engine.isEmpty()) {
            return new Sharing.NotChecked();
        }
        try {
            return isShared(engine.get(), path)
                    ? sharingWithDaemonNode(engine.get())
                    : new Sharing.None("the daemon does not see this host's files");
        } catch (IOException failed) {
            return new Sharing.None(
                    "the daemon did not say whether it has the path (%s)".formatted(failed.getMessage()));
        }
    }

    /// Returns whether a path refers to the same file for the daemon as for this client.
    private static boolean isShared(EngineClient engine, String path) throws IOException {
        try {
            String identity = engine.get(RequestPath.of(Operation.SYSTEM_PATH).with("path", path))
                    .text("Identity");
            return System.getProperty("os.name", "").equals("Linux") && identity.equals(PathIdentity.of(Path.of(path)));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return false;
            }
            throw refused;
        }
    }

    /// Returns the result that the connected daemon's node sees the same files as this client. The result also
    /// lists the swarm's other nodes.
    private static Sharing sharingWithDaemonNode(EngineClient engine) throws IOException {
        String nodeId = engine.info().swarm().nodeId();
        List<Node> nodes = new ArrayList<>(SwarmNodes.list(engine));
        Node node = nodes.stream()
                .filter(candidate -> candidate.id().value().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new IOException("it is not a node of the swarm"));
        nodes.remove(node);
        return new Sharing.WithNode(node, nodes);
    }
}
