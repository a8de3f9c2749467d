package io.panal.containers.store;

import io.panal.api.Hashes;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/// Writes a blob to a file, which is then hard-linked into containerd's content store.
///
/// If a blob's file already exists in the content directory, containerd assumes that the file belongs to another
/// namespace, and only registers the blob ("shared content" in `metadata/content.go`, 1.6 to 2.1). So each byte is
/// sent, written and hashed only once. If containerd does not find the file, the bytes are uploaded instead.
///
/// Not thread-safe, and only a single instance may write to a given path.
public final class BlobFile implements AutoCloseable {
    /// The buffer size for hashing or uploading the file's existing content.
    private static final int CHUNK_BYTES = 1 << 20;
    /// The number of new bytes after which a background fsync starts, so that the final fsync has little left to
    /// write.
    private static final int FLUSH_BYTES = 16 << 20;

    /// The import through which the finished blob is registered with containerd.
    private final ImageImport imageImport;
    /// The store of incomplete downloads, in which this blob's file is reserved until closed.
    private final PartialBlobs partial;
    /// The temporary file that receives the blob's bytes.
    private final Path file;
    /// containerd's directory of complete blobs, into which the finished file is hard-linked.
    private final Path blobs;
    /// The open temporary file that receives the blob's bytes.
    private final FileChannel channel;
    /// The running SHA-256 of the bytes written so far.
    private final MessageDigest hash = Hashes.sha256();
    /// The number of bytes in the file, including the bytes of a resumed download.
    private long offset;
    /// The file's size when the latest background fsync started.
    private long flushedOffset;
    /// The thread of the latest background fsync, if any.
    private Optional<Thread> flushThread = Optional.empty();
    /// The error of a background fsync, to be rethrown when the blob is committed.
    private volatile Optional<IOException> flushFailure = Optional.empty();

    /// Opens the file and hashes any existing content, so that an interrupted download resumes.
    ///
    /// @param file the path that was reserved in `partial`
    /// @param blobs containerd's directory of complete blobs
    BlobFile(ImageImport imageImport, PartialBlobs partial, Path file, Path blobs) throws IOException {
        this.partial = partial;
        this.imageImport = imageImport;
        this.file = file;
        this.blobs = blobs;
        Files.createDirectories(file.getParent());
        if (Files.exists(file) && (int) Files.getAttribute(file, "unix:nlink") > 1) {
            // A previous daemon exited during the handover, so the file may already belong to containerd.
            Files.delete(file);
        }
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, channel.size()));
        for (int count = piece.capacity() == 0 ? -1 : 0; count >= 0; count = channel.read(piece.clear())) {
            hash.update(piece.array(), 0, count);
            offset += count;
        }
    }

    /// Returns the position of the next byte to write, which starts above 0 when an earlier attempt is resumed.
    public long offset() {
        return offset;
    }

    /// Appends the buffer's remaining bytes to the blob, and periodically starts an fsync in the background.
    public void write(ByteBuffer bytes) throws IOException {
        hash.update(bytes.duplicate());
        while (bytes.hasRemaining()) {
            offset += channel.write(bytes, offset);
        }
        if (offset - flushedOffset >= FLUSH_BYTES
                && flushThread.filter(Thread::isAlive).isEmpty()) {
            flushedOffset = offset;
            flushThread =
                    Optional.of(Thread.ofPlatform().daemon().name("blob-flush").start(this::flush));
        }
    }

    /// Fsyncs the file on the background thread, and saves any error for the commit.
    private void flush() {
        try {
            channel.force(false);
        } catch (IOException failed) {
            flushFailure = Optional.of(failed);
        }
    }

    /// Waits for the background fsync, rethrows its failure, and fsyncs the remaining bytes. The kernel reports a
    /// write error only once, so the background fsync may have consumed the error.
    private void flushRest() throws IOException {
        try {
            if (flushThread.isPresent()) {
                flushThread.get().join();
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while a blob was written");
        }
        if (flushFailure.isPresent()) {
            throw flushFailure.get();
        }
        channel.force(false);
    }

    /// Discards the written bytes after they turned out to be wrong, and restarts at offset 0.
    public void reset() throws IOException {
        var _ = channel.truncate(0);
        hash.reset();
        offset = 0;
    }

    /// Verifies the digest, and adds the blob to containerd's content store.
    ///
    /// @throws ContainersException INVALID if the digest does not match
    public void commit(String digest) throws IOException {
        String actual = digest();
        if (!actual.equals(digest)) {
            throw ContainersException.invalid("received digest %s, expected %s".formatted(actual, digest));
        }
        moveToContentStore(actual);
    }

    /// Adds the blob to containerd's content store without comparing against an expected digest.
    ///
    /// @return the computed digest
    String commitUnverified() throws IOException {
        String actual = digest();
        moveToContentStore(actual);
        return actual;
    }

    /// Finishes the hash of the written bytes, and returns `sha256:HEX`. Resets the hash.
    private String digest() {
        return "sha256:" + HexFormat.of().formatHex(hash.digest());
    }

    /// Fsyncs the blob, passes the blob to containerd by hard link or else by upload, and deletes the temporary
    /// file.
    private void moveToContentStore(String digest) throws IOException {
        flushRest();
        try {
            link(file, blobs.resolve(digest.replace(':', '/')));
            try (var writer = imageImport.write(digest, offset)) {
                if (!writer.isFinished() && writer.offset() < offset) {
                    uploadRemainder(writer);
                }
                writer.commit();
            }
        } finally {
            var _ = Files.deleteIfExists(file);
        }
    }

    /// Hard-links a file read-only into containerd's content directory, if possible. The original name stays until
    /// containerd has registered the blob.
    static void link(Path file, Path place) throws IOException {
        Files.createDirectories(place.getParent());
        var _ = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        try {
            var _ = Files.createLink(place, file);
        } catch (FileSystemException _) {
            // The blob already exists, or is on another file system.
        }
    }

    /// Sends the file to containerd from the writer's offset on, as the fallback for a hard link.
    private void uploadRemainder(ContentWriter writer) throws IOException {
        try (InputStream in = Channels.newInputStream(channel.position(writer.offset()))) {
            var piece = new byte[CHUNK_BYTES];
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                writer.write(piece, 0, count);
            }
        }
    }

    /// Closes the file. An incomplete blob with a known digest is kept for the next attempt.
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            partial.release(file);
        }
    }
}
