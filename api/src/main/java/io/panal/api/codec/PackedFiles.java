package io.panal.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An archive of a directory or file that is stored as the content of a config or secret. A task gets the unpacked
/// files.
///
/// The format has no timestamps and no compression, so the same files yield the same bytes on every host. No path
/// leads out of the tree or through a symlink.
///
/// @param entries the root entry with an empty path, then the other entries, each after its parent directory
public record PackedFiles(List<Entry> entries) {
    /// Limits the number of files and directories packed into one config or secret. Once unpacked, even a tiny
    /// file takes a page of a node's memory.
    public static final int ENTRIES_MAX = 2000;

    /// The prefix that marks the content of a config or secret as an archive of files.
    private static final byte[] MAGIC = "\0panal files 1\n".getBytes(UTF_8);
    /// The mode bits that an archive entry may have, which exclude setuid, setgid and sticky.
    private static final int PERMISSION_MASK = 0777;

    /// The file type of an archive entry, which is stored as the constant's first letter.
    public enum Kind {
        DIRECTORY,
        FILE,
        /// A symlink, whose content is the target path.
        LINK
    }

    /// The numeric UID and GID of an archive entry.
    public record Owner(int user, int group) {
        /// The ownership `root:root`.
        public static final Owner ROOT = new Owner(0, 0);
    }

    /// A file, directory or symlink in the archive.
    ///
    /// @param path the path relative to the root, such as `css/site.css`
    /// @param content the file's content or the symlink's target; must not be modified
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(String path, Kind kind, int mode, Owner owner, byte[] content) {
        /// Returns the size of this entry when serialized.
        public int bytes() {
            return 1 + 5 * Integer.BYTES + path.getBytes(UTF_8).length + content.length;
        }

        /// Returns whether both entries have the same type, mode, owner and content; the path is ignored.
        public boolean isSameAs(Entry other) {
            return kind == other.kind
                    && mode == other.mode
                    && owner.equals(other.owner)
                    && Arrays.equals(content, other.content);
        }
    }

    /// Validates that the entries form a single tree with safe paths and plain permission bits.
    ///
    /// @throws IllegalArgumentException if an entry is invalid, or there are no or too many entries
    public PackedFiles {
        entries = List.copyOf(entries);
        if (entries.isEmpty() || entries.size() > ENTRIES_MAX) {
            throw corruptionError("they have %d entries".formatted(entries.size()));
        }
        Map<String, Kind> seen = new TreeMap<>();
        for (Entry entry : entries) {
            boolean fits =
                    seen.isEmpty() ? entry.path().isEmpty() && entry.kind() != Kind.LINK : isValidChild(entry, seen);
            if (!fits || (entry.mode() & ~PERMISSION_MASK) != 0 || seen.put(entry.path(), entry.kind()) != null) {
                throw corruptionError("the entry \"%s\" is not allowed".formatted(entry.path()));
            }
        }
    }

    /// Returns whether an entry has a safe file name, and a parent that was already listed as a directory.
    private static boolean isValidChild(Entry entry, Map<String, Kind> seen) {
        int slash = entry.path().lastIndexOf('/');
        String name = entry.path().substring(slash + 1);
        return slash != 0
                && !List.of("", ".", "..").contains(name)
                && name.indexOf(0) < 0
                && seen.get(entry.path().substring(0, Math.max(0, slash))) == Kind.DIRECTORY;
    }

    /// Creates the error for an invalid archive in a config or secret.
    private static IllegalArgumentException corruptionError(String reason) {
        return new IllegalArgumentException("the packed files of a config or secret are damaged: " + reason);
    }

    /// Returns whether the content of a config or secret begins with this archive format's magic bytes.
    public static boolean isPacked(byte[] content) {
        return Arrays.equals(content, 0, Math.min(content.length, MAGIC.length), MAGIC, 0, MAGIC.length);
    }

    /// Parses the content of a config or secret as an archive.
    ///
    /// @return empty for an ordinary config or secret
    /// @throws IllegalArgumentException if the archive is corrupt
    public static Optional<PackedFiles> of(byte[] content) {
        if (!isPacked(content)) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(content).position(MAGIC.length);
        List<Entry> entries = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                entries.add(new Entry(
                        new String(readLengthPrefixed(in), UTF_8),
                        decodeKind(in.get()),
                        in.getInt(),
                        new Owner(in.getInt(), in.getInt()),
                        readLengthPrefixed(in)));
            }
        } catch (BufferUnderflowException _) {
            throw corruptionError("they end too early");
        }
        return Optional.of(new PackedFiles(entries));
    }

    /// Returns the file type for an archive entry's type byte; throws for an unknown letter.
    private static Kind decodeKind(byte letter) {
        return Arrays.stream(Kind.values())
                .filter(kind -> encodeKind(kind) == letter)
                .findFirst()
                .orElseThrow(() -> corruptionError("an entry has an unknown type"));
    }

    /// Returns the type byte of an archive entry: `D`, `F` or `L`.
    private static byte encodeKind(Kind kind) {
        return (byte) kind.name().charAt(0);
    }

    /// Reads a 32-bit length, then that many bytes.
    private static byte[] readLengthPrefixed(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] piece = new byte[length];
        in.get(piece);
        return piece;
    }

    /// Serializes the archive as the content of a config or secret.
    public byte[] serialize() {
        ByteBuffer out = ByteBuffer.allocate(
                MAGIC.length + entries.stream().mapToInt(Entry::bytes).sum());
        out.put(MAGIC);
        for (Entry entry : entries) {
            byte[] path = entry.path().getBytes(UTF_8);
            out.putInt(path.length).put(path).put(encodeKind(entry.kind())).putInt(entry.mode());
            out.putInt(entry.owner().user()).putInt(entry.owner().group());
            out.putInt(entry.content().length).put(entry.content());
        }
        return out.array();
    }

    /// Returns the archive's root entry: the packed directory or single file.
    public Entry root() {
        return entries.getFirst();
    }
}
