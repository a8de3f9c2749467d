package io.panal.containers.store;

import io.panal.containers.plan.ContainersException;
import io.panal.core.Hashes;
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

/// Receives a blob in a file, which then becomes containerd's own file.
///
/// If a blob's file already exists in its directory, containerd assumes that it belongs to another namespace, and
/// only registers it ("shared content" in its `metadata/content.go`, 1.6 to 2.1). So each byte is sent, written
/// and hashed only once. If containerd does not find the file, it gets the bytes instead. Only one thread may use
/// this, and only one instance may write a file of this name.
public final class BlobFile implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;
    /// The disk gets the bytes while more arrive, so that little is left to wait for at the end.
    private static final int FLUSH_BYTES = 16 << 20;

    private final ImageImport imageImport;
    private final PartialBlobs partial;
    private final Path file;
    private final Path blobs;
    private final FileChannel channel;
    private final MessageDigest hash = Hashes.sha256();
    private long offset;
    private long flushedOffset;
    private Optional<Thread> flushThread = Optional.empty();
    private volatile Optional<IOException> flushFailure = Optional.empty();

    /// @param file taken from `partial`; if it exists, its content is continued
    /// @param blobs containerd's directory of complete blobs
    BlobFile(ImageImport imageImport, PartialBlobs partial, Path file, Path blobs) throws IOException {
        this.partial = partial;
        this.imageImport = imageImport;
        this.file = file;
        this.blobs = blobs;
        Files.createDirectories(file.getParent());
        if (Files.exists(file) && (int) Files.getAttribute(file, "unix:nlink") > 1) {
            // An earlier daemon ended while it handed the file over, so it may already be containerd's.
            Files.delete(file);
        }
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, channel.size()));
        for (int count = piece.capacity() == 0 ? -1 : 0; count >= 0; count = channel.read(piece.clear())) {
            hash.update(piece.array(), 0, count);
            offset += count;
        }
    }

    /// The position of the next byte. It is not zero if an earlier attempt has written some.
    public long offset() {
        return offset;
    }

    public void write(ByteBuffer bytes) throws IOException {
        hash.update(bytes.duplicate());
        while (bytes.hasRemaining()) {
            offset += channel.write(bytes, offset);
        }
        if (offset - flushedOffset >= FLUSH_BYTES && flushThread.filter(Thread::isAlive).isEmpty()) {
            flushedOffset = offset;
            flushThread =
                    Optional.of(Thread.ofPlatform().daemon().name("blob-flush").start(this::flush));
        }
    }

    private void flush() {
        try {
            channel.force(false);
        } catch (IOException failed) {
            flushFailure = Optional.of(failed);
        }
    }

    /// The kernel reports a failed write only once, so an earlier flush may have received the error.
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

    /// Deletes what was written, because it is wrong. The next byte is the first one again.
    public void reset() throws IOException {
        var _ = channel.truncate(0);
        hash.reset();
        offset = 0;
    }

    /// Completes the blob.
    ///
    /// @throws ContainersException INVALID if its digest is another
    public void commit(String digest) throws IOException {
        String actual = digest();
        if (!actual.equals(digest)) {
            throw ContainersException.invalid("received digest %s, expected %s".formatted(actual, digest));
        }
        moveToContentStore(actual);
    }

    /// Completes the blob, whatever its digest is.
    ///
    /// @return its digest
    String commitUnverified() throws IOException {
        String actual = digest();
        moveToContentStore(actual);
        return actual;
    }

    private String digest() {
        return "sha256:" + HexFormat.of().formatHex(hash.digest());
    }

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

    /// Links the file into containerd's directory. It also keeps its own name until containerd knows the blob.
    static void link(Path file, Path place) throws IOException {
        Files.createDirectories(place.getParent());
        var _ = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        try {
            var _ = Files.createLink(place, file);
        } catch (FileSystemException _) {
            // The blob already exists, or is on another file system.
        }
    }

    private void uploadRemainder(ContentWriter writer) throws IOException {
        try (InputStream in = Channels.newInputStream(channel.position(writer.offset()))) {
            var piece = new byte[CHUNK_BYTES];
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                writer.write(piece, 0, count);
            }
        }
    }

    /// An incomplete blob with a known digest remains for the next attempt.
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            partial.release(file);
        }
    }
}
