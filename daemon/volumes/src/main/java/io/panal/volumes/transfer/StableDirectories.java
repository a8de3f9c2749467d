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

/// The directories that the final pass of a volume copy may skip, because nothing in the directories changed
/// during the first pass. Source and target each keep such a set. A directory is skipped if still unchanged on
/// both sides, with equal checksums.
///
/// Detecting changes takes a single walk, which reads only each file's inode number and ctime. The ctime is
/// reliable because no program can set a ctime.
record StableDirectories(Map<String, DirectoryChecksums> byPath) {
    /// The empty set of unchanged directories, with which a volume copy skips nothing.
    static final StableDirectories NONE = new StableDirectories(Map.of());

    /// The minimum number of files in a volume for which the final copy pass skips unchanged directories. A
    /// smaller volume is compared just as quickly in full.
    static final int ENTRIES_MIN = 1000;

    /// The minimum number of files in an unchanged directory tree for the final pass of a volume copy to skip the
    /// tree. Smaller trees are not worth tracking.
    private static final int ENTRIES_OF_DIRECTORY_MIN = 16;
    /// Limits how many unchanged directories are remembered, which the last pass of a volume copy can then skip.
    private static final int DIRECTORIES_MAX = 4000;
    /// Matches the paths that are safe to pass to rsync as filter patterns on the command line.
    private static final Pattern SAFE_PATH = Pattern.compile("[\\w./ @+=-]{0,200}");

    /// The checksums of a directory's subtree.
    ///
    /// @param content the checksum of everything below the directory, as in [VolumeTree#checksum]
    /// @param version the fingerprint of inode numbers and ctimes, which changes with any change in or to the
    ///     directory
    record DirectoryChecksums(Checksum content, Checksum version) {}

    /// Computes the checksum of each file during the search for unchanged directories.
    interface EntryHasher {
        /// Returns the checksum of a file's metadata and content, or empty if the file may still change
        /// without a new ctime.
        Optional<Checksum> checksumOf(byte[] path, FileHandle file) throws IOException;
    }

    /// Accumulates a directory's checksums while the directory's entries are being scanned.
    private static final class OpenDirectory {
        /// The directory's path relative to the volume; empty for the root.
        private final byte[] path;
        /// The combined content checksum of the entries visited so far in this subtree.
        private Checksum content = Checksum.ZERO;
        /// The combined hash of the inode numbers and ctimes in this subtree, for detecting later changes.
        private Checksum version;
        /// The number of files and directories visited so far in this subtree.
        private long entries;
        /// Indicates that any later change in this directory's subtree would be detected. Only such a subtree
        /// may be skipped by the final pass of a volume copy.
        private boolean isSettled;

        OpenDirectory(byte[] path, Checksum version, boolean isSettled) {
            this.path = path;
            this.version = version;
            this.isSettled = isSettled;
        }

        /// Returns whether the volume-relative path `other` lies below this directory.
        boolean contains(byte[] other) {
            return path.length == 0
                    || (other.length > path.length
                            && other[path.length] == '/'
                            && Arrays.equals(path, 0, path.length, other, 0, path.length));
        }

        /// Adds a child's content checksum, ctime hash and entry count to this directory's totals.
        void add(Checksum moreContent, Checksum moreVersion, long moreEntries) {
            content = content.plus(moreContent);
            version = version.plus(moreVersion);
            entries += moreEntries;
        }
    }

    /// Walks a volume, and records the checksums of the directories whose files are not changing.
    static StableDirectories scan(VolumeTree tree, EntryHasher hasher) throws IOException {
        return scan(tree, hasher, false);
    }

    /// Finds a volume's unchanging directories, which the last pass of a copy may skip, and records the
    /// directories' checksums.
    ///
    /// @param isOnlyForVersions whether to read only each file's inode number and ctime
    private static StableDirectories scan(VolumeTree tree, EntryHasher hasher, boolean isOnlyForVersions)
            throws IOException {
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

    /// Includes a scanned file in the parent directory's checksums. An empty `content` marks the parent as still
    /// changing. First finalizes the checksums of directories that are completely scanned.
    private static void add(
            byte[] path,
            FileHandle.Inode inode,
            Optional<Checksum> content,
            Deque<OpenDirectory> open,
            Map<String, DirectoryChecksums> found) {
        while (!open.isEmpty() && !open.getFirst().contains(path)) {
            finishDirectory(open, found);
        }
        if (!open.isEmpty()) {
            open.getFirst().isSettled &= content.isPresent();
            open.getFirst().add(content.orElse(Checksum.ZERO), version(inode), 1);
        }
    }

    /// Completes a directory's checksums when the scan leaves the directory, and adds the totals to the parent. An
    /// unchanging directory with enough entries is recorded in `found`, so that the final copy pass may skip the
    /// directory.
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

    /// Returns a hash of a file's inode number and ctime, which changes whenever the file does.
    static Checksum version(FileHandle.Inode inode) {
        long low = new SplittableRandom(inode.number()).nextLong() ^ inode.changedNanos();
        var mixed = new SplittableRandom(low);
        return new Checksum(mixed.nextLong(), mixed.nextLong());
    }

    /// Returns the directories that the final pass of a volume copy may still skip. Rescans the volume, and drops
    /// each directory that has changed since being recorded.
    StableDirectories filterUnchanged(VolumeTree tree) throws IOException {
        if (byPath.isEmpty()) {
            return this;
        }
        Map<String, DirectoryChecksums> now =
                scan(tree, (_, _) -> Optional.of(Checksum.ZERO), true).byPath();
        Map<String, DirectoryChecksums> unchanged = new HashMap<>(byPath);
        unchanged
                .entrySet()
                .removeIf(entry -> Optional.ofNullable(now.get(entry.getKey()))
                        .filter(checksums ->
                                checksums.version().equals(entry.getValue().version()))
                        .isEmpty());
        return new StableDirectories(unchanged);
    }

    /// Returns the directories that have equal checksums on the source and the target of a volume copy. Omits the
    /// subdirectories of such a directory.
    Set<String> findEqualDirectories(StableDirectories other) {
        Set<String> equal = new TreeSet<>(byPath.keySet());
        equal.removeIf(path -> !contentOf(path).equals(other.contentOf(path)));
        return equal.stream()
                .filter(path -> parents(path).noneMatch(equal::contains))
                .collect(Collectors.toSet());
    }

    /// Returns the recorded content checksum of a directory's subtree, if any.
    private Optional<Checksum> contentOf(String path) {
        return Optional.ofNullable(byPath.get(path)).map(DirectoryChecksums::content);
    }

    /// Returns all ancestors of a relative path, starting with the empty string for the root.
    private static Stream<String> parents(String path) {
        return IntStream.range(0, path.length())
                .filter(at -> at == 0 || path.charAt(at) == '/')
                .mapToObj(at -> path.substring(0, at));
    }

    /// Returns a copy that contains only the directories with the given paths.
    StableDirectories withOnly(Set<String> paths) {
        Map<String, DirectoryChecksums> kept = new HashMap<>(byPath);
        kept.keySet().retainAll(paths);
        return new StableDirectories(kept);
    }

    /// Serializes the unchanged directories' paths and checksums.
    void write(DataOutputStream out) throws IOException {
        out.writeInt(byPath.size());
        for (var entry : byPath.entrySet()) {
            FileEntry.writePath(out, entry.getKey());
            entry.getValue().content().write(out);
            entry.getValue().version().write(out);
        }
    }

    /// Deserializes the unchanged directories' checksums, and drops paths that are unsafe as rsync filters.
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
