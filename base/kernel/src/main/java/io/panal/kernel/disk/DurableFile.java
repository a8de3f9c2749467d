package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// A small file that is replaced atomically and fsynced, so that the content survives a power failure.
///
/// @param path the path of the file; a missing directory is created
public record DurableFile(Path path) {
    /// The bytes `PNL1`, which begin every checksummed file.
    private static final int MAGIC = 0x504e4c31;
    /// The size that a disk writes atomically, and so the limit for overwriting a file in place.
    private static final int SECTOR_BYTES = 512;
    /// The size of a checksummed file's header: magic number, length and CRC32C.
    private static final int HEADER_BYTES = 12;
    /// The mode 0600, with which files are created.
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    /// Replaces the content atomically and durably. Adds no checksum, so that other programs can read the file, as
    /// with PEM.
    public void write(byte[] content) throws IOException {
        replace(content);
        flush(directory());
    }

    /// Replaces a small JSON document, even on a full disk.
    ///
    /// If there is no room for a temporary file, overwrites the first sector of the existing file, padded with
    /// blanks. That needs no new block, except on a copy-on-write file system, and a sector is written atomically.
    public void writeSmallJson(byte[] json) throws IOException {
        try {
            write(json);
        } catch (IOException failure) {
            if (json.length > SECTOR_BYTES || !Files.isRegularFile(path) || Files.size(path) > SECTOR_BYTES) {
                throw failure;
            }
            byte[] sector = Arrays.copyOf(json, SECTOR_BYTES);
            Arrays.fill(sector, json.length, SECTOR_BYTES, (byte) ' ');
            Files.write(path, sector, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        }
    }

    /// Replaces the content atomically, but leaves the directory's fsync ([#flush]) to a caller that changes
    /// several files. Until then, a power failure may bring back the previous content.
    public void replace(byte[] content) throws IOException {
        Path directory = directory();
        Files.createDirectories(directory);
        Path draft = directory.resolve(path.getFileName() + ".new");
        Files.deleteIfExists(draft);
        Files.createFile(draft, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        try (var channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            var buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        }
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Returns the file's raw bytes, without verifying a checksum; empty if the file does not exist.
    public Optional<byte[]> read() throws IOException {
        try {
            return Optional.of(Files.readAllBytes(path));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /// Replaces the content atomically and durably, with a header and a CRC32C checksum that [#load] verifies.
    public void save(byte[] content) throws IOException {
        var framed = ByteBuffer.allocate(HEADER_BYTES + content.length);
        framed.putInt(MAGIC).putInt(content.length).putInt(checksum(content)).put(content);
        write(framed.array());
    }

    /// Reads the content that [#save] wrote, and verifies the checksum; empty if the file does not exist.
    ///
    /// @throws IOException if the file is unreadable, incomplete or damaged
    public Optional<byte[]> load() throws IOException {
        Optional<byte[]> framed = read();
        return framed.isEmpty() ? framed : Optional.of(verifyAndStripHeader(framed.get()));
    }

    /// Deletes the file, if present, and fsyncs the directory.
    public void remove() throws IOException {
        if (Files.deleteIfExists(path)) {
            flush(directory());
        }
    }

    /// Renames a file or directory within one file system, and fsyncs the target's directory, so that the new name
    /// survives a power failure.
    ///
    /// @throws IOException if renaming fails, or the new name already exists
    public static void rename(Path from, Path to) throws IOException {
        if (Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        flush(new DurableFile(to).directory());
    }

    /// Returns the absolute path of the file's parent directory.
    private Path directory() {
        return Objects.requireNonNull(path.toAbsolutePath().getParent(), "the path has no directory");
    }

    /// Verifies a file's magic number, length and checksum, and returns the content after the header.
    private byte[] verifyAndStripHeader(byte[] framed) throws IOException {
        var buffer = ByteBuffer.wrap(framed);
        if (framed.length < HEADER_BYTES || buffer.getInt() != MAGIC) {
            throw new IOException(path + " does not begin like a file that Panal wrote");
        }
        int length = buffer.getInt();
        int checksum = buffer.getInt();
        if (length != buffer.remaining()) {
            throw new IOException(
                    "%s is incomplete: its content has %d of %d bytes".formatted(path, buffer.remaining(), length));
        }
        var content = new byte[length];
        buffer.get(content);
        if (checksum(content) != checksum) {
            throw new IOException(path + " is damaged: its checksum is wrong");
        }
        return content;
    }

    /// Returns the CRC32C of the content.
    private static int checksum(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    /// Calls fsync on a file or directory, so that the file's content or the directory's entries survive a power
    /// failure.
    public static void flush(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
