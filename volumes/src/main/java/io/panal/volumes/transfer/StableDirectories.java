package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.system.FileHandle;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One side's directories in which nothing changed during the first pass. If nothing has changed in one on either
/// side since, and their sums are equal, the last pass leaves it out.
///
/// Finding that out takes one walk that only reads each file's inode number and ctime. No program can set a ctime.
record StableDirectories(Map<String, DirectoryChecksums> byPath) {
    static final StableDirectories NONE = new StableDirectories(Map.of());

    /// A smaller volume is compared as quickly.
    static final int ENTRIES_MIN = 1000;

    private static final int ENTRIES_OF_DIRECTORY_MIN = 16;
    private static final int DIRECTORIES_MAX = 4000;
    /// rsync gets these paths as patterns on its command line.
    private static final Pattern SAFE_PATH = Pattern.compile("[\\w./ @+=-]{0,200}");

    /// @param content the sum of all that is below a directory, as in [VolumeTree#checksum]
    /// @param version changes with any change in or to the directory
    record DirectoryChecksums(Checksum content, Checksum version) {}

    /// The sum of a file's metadata and content; empty if the file may still change without a new ctime.
    interface EntryHasher {
        Optional<Checksum> checksumOf(byte[] path, FileHandle file) throws IOException;
    }

    /// A directory that the walk has not left yet.
    private static final class OpenDirectory {
        private final byte[] path;
        private Checksum content = Checksum.ZERO;
        private Checksum version;
        private long entries;
        private boolean isSettled;

        OpenDirectory(byte[] path, Checksum version, boolean isSettled) {
            this.path = path;
            this.version = version;
            this.isSettled = isSettled;
        }

        boolean contains(byte[] other) {
            return path.length == 0
                    || (other.length > path.length
                            && other[path.length] == '/'
                            && Arrays.equals(path, 0, path.length, other, 0, path.length));
        }

        void add(Checksum moreContent, Checksum moreVersion, long moreEntries) {
            content = content.plus(moreContent);
            version = version.plus(moreVersion);
            entries += moreEntries;
        }
    }

    static StableDirectories scan(VolumeTree tree, EntryHasher hasher) throws IOException {
        return scan(tree, hasher, false);
    }

    private static StableDirectories scan(VolumeTree tree, EntryHasher hasher, boolean isOnlyForVersions) throws IOException {
        Map<String, DirectoryChecksums> found = new HashMap<>();
        Deque<OpenDirectory> open = new ArrayDeque<>();
        BiConsumer<byte[], FileHandle.Inode> files = (path, inode) ->
                add(path, inode, inode.links() == 1 ? Optional.of(Checksum.ZERO) : Optional.empty(), open, found);
        tree.walk(
                (path, file) -> {
                    // A file's other names may be outside the directory.
                    Optional<Checksum> checksum =
                            !file.facts().isDirectory() && file.inode().links() > 1
                                    ? Optional.empty()
                                    : hasher.checksumOf(path, file);
                    add(path, file.inode(), checksum, open, found);
                    if (file.facts().isDirectory()) {
                        open.push(new OpenDirectory(path, version(file.inode()), checksum.isPresent()));
                    }
                },
                isOnlyForVersions ? Optional.of(files) : Optional.empty());
        while (!open.isEmpty()) {
            finishDirectory(open, found);
        }
        return new StableDirectories(found);
    }

    private static void add(
            byte[] path, FileHandle.Inode inode, Optional<Checksum> content, Deque<OpenDirectory> open, Map<String, DirectoryChecksums> found) {
        while (!open.isEmpty() && !open.getFirst().contains(path)) {
            finishDirectory(open, found);
        }
        if (!open.isEmpty()) {
            open.getFirst().isSettled &= content.isPresent();
            open.getFirst().add(content.orElse(Checksum.ZERO), version(inode), 1);
        }
    }

    private static void finishDirectory(Deque<OpenDirectory> open, Map<String, DirectoryChecksums> found) {
        OpenDirectory left = open.pop();
        String path = new String(left.path, ISO_8859_1);
        // The last places are kept for large directories, which come after all that they contain.
        long least = found.size() < DIRECTORIES_MAX / 2 ? ENTRIES_OF_DIRECTORY_MIN : ENTRIES_MIN;
        if (left.isSettled
                && left.entries >= least
                && found.size() < DIRECTORIES_MAX
                && SAFE_PATH.matcher(path).matches()) {
            found.put(path, new DirectoryChecksums(left.content, left.version));
        }
        if (!open.isEmpty()) {
            open.getFirst().isSettled &= left.isSettled;
            open.getFirst().add(left.content, left.version, left.entries);
        }
    }

    static Checksum version(FileHandle.Inode inode) {
        long low = new SplittableRandom(inode.number()).nextLong() ^ inode.changedNanos();
        var mixed = new SplittableRandom(low);
        return new Checksum(mixed.nextLong(), mixed.nextLong());
    }

    /// The trees in which nothing has changed since.
    StableDirectories filterUnchanged(VolumeTree tree) throws IOException {
        if (byPath.isEmpty()) {
            return this;
        }
        Map<String, DirectoryChecksums> now = scan(tree, (_, _) -> Optional.of(Checksum.ZERO), true).byPath();
        Map<String, DirectoryChecksums> unchanged = new HashMap<>(byPath);
        unchanged.entrySet()
                .removeIf(entry -> Optional.ofNullable(now.get(entry.getKey()))
                        .filter(checksums -> checksums.version().equals(entry.getValue().version()))
                        .isEmpty());
        return new StableDirectories(unchanged);
    }

    /// The outermost of those that have the same content on the other side.
    Set<String> findEqualDirectories(StableDirectories other) {
        Set<String> equal = new TreeSet<>(byPath.keySet());
        equal.removeIf(path -> !contentOf(path).equals(other.contentOf(path)));
        return equal.stream()
                .filter(path -> parents(path).noneMatch(equal::contains))
                .collect(Collectors.toSet());
    }

    private Optional<Checksum> contentOf(String path) {
        return Optional.ofNullable(byPath.get(path)).map(DirectoryChecksums::content);
    }

    private static Stream<String> parents(String path) {
        return IntStream.range(0, path.length())
                .filter(at -> at == 0 || path.charAt(at) == '/')
                .mapToObj(at -> path.substring(0, at));
    }

    /// Only these paths.
    StableDirectories withOnly(Set<String> paths) {
        Map<String, DirectoryChecksums> kept = new HashMap<>(byPath);
        kept.keySet().retainAll(paths);
        return new StableDirectories(kept);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(byPath.size());
        for (var entry : byPath.entrySet()) {
            FileEntry.writePath(out, entry.getKey());
            entry.getValue().content().write(out);
            entry.getValue().version().write(out);
        }
    }

    static StableDirectories read(DataInputStream in) throws IOException {
        Map<String, DirectoryChecksums> found = new HashMap<>();
        for (int left = TransferConnection.readLength(in, DIRECTORIES_MAX); left > 0; left--) {
            String path = FileEntry.readPath(in);
            var checksums = new DirectoryChecksums(Checksum.read(in), Checksum.read(in));
            if (SAFE_PATH.matcher(path).matches()) {
                found.put(path, checksums);
            }
        }
        return new StableDirectories(found);
    }
}
