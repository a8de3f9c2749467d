package io.panal.images.registry;

import io.panal.api.Hashes;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/// Stores a registry's incomplete blob uploads. Each upload is a file whose length is the number of received
/// bytes, so uploads survive a restart.
///
/// The running hash is kept in memory, and is recomputed from the file if the hashed length differs from the
/// file's length.
final class Uploads {
    /// The buffer size for writing and hashing an uploaded blob.
    private static final int BUFFER_BYTES = 64 << 10;
    /// The time without new data after which an incomplete upload is deleted.
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

    /// The directory with a file for each incomplete blob upload, named by the upload's id.
    private final Path directory;
    /// The lock and running hash of each incomplete blob upload, by upload id.
    private final ConcurrentMap<String, Upload> openUploads = new ConcurrentHashMap<>();

    /// The in-memory state of one upload.
    ///
    /// The object's monitor guards the upload's file but outlives the file, so a thread that waited for the
    /// monitor must check again that the file exists.
    private static final class Upload {
        /// The running SHA-256 of the received bytes, which avoids rereading the file at the end.
        private final MessageDigest hash = Hashes.sha256();
        /// The number of the file's bytes that `hash` covers; negative after the hash has been finalized.
        private long hashedBytes;
        /// The thread that is appending to the upload, if any.
        private volatile @Nullable Thread sender;
    }

    Uploads(Path directory) {
        this.directory = directory;
    }

    /// Creates an empty upload, after deleting uploads that have been idle for too long.
    ///
    /// @return the new upload's id
    String begin() throws IOException {
        dropOlderThan(Instant.now().minus(IDLE_TIMEOUT));
        String id = UUID.randomUUID().toString();
        Files.createFile(file(id));
        return id;
    }

    /// Returns the number of bytes that an upload has received.
    ///
    /// Interrupts a thread that is still appending, because a client asks only after losing that connection.
    long length(String id) throws IOException, RegistryFailure {
        requireUploadFile(id);
        Upload upload = interruptSender(id);
        synchronized (upload) {
            return Files.size(requireUploadFile(id));
        }
    }

    /// Interrupts any thread that is appending to the upload, and returns the upload's state.
    private Upload interruptSender(String id) {
        Upload upload = openUploads.computeIfAbsent(id, _ -> new Upload());
        Thread before = upload.sender;
        if (before != null) {
            before.interrupt();
        }
        return upload;
    }

    /// Appends a request body to an upload.
    ///
    /// @param from the offset that the client assumes; negative if the client states none
    /// @return the upload's new length
    /// @throws RegistryFailure if the upload is unknown or has another length than `from`
    long append(String id, long from, InputStream body) throws IOException, RegistryFailure {
        requireUploadFile(id);
        Upload upload = interruptSender(id);
        synchronized (upload) {
            Path file = requireUploadFile(id);
            upload.sender = Thread.currentThread();
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
                if (from >= 0 && from != channel.size()) {
                    throw new RegistryFailure(
                            RegistryFailure.Code.BLOB_UPLOAD_INVALID,
                            "range begins at %d, not at %d".formatted(from, channel.size()));
                }
                byte[] chunk = new byte[BUFFER_BYTES];
                boolean isHashed = upload.hashedBytes == channel.size();
                for (int count; (count = body.read(chunk)) >= 0; ) {
                    write(id, channel, ByteBuffer.wrap(chunk, 0, count));
                    if (isHashed) {
                        upload.hash.update(chunk, 0, count);
                        upload.hashedBytes += count;
                    }
                }
                return channel.size();
            } finally {
                upload.sender = null;
            }
        }
    }

    /// Writes bytes to an upload's file. Deletes the upload after a disk error, because the upload may have filled
    /// the disk.
    private void write(String id, FileChannel channel, ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException refused) {
            Files.deleteIfExists(file(id));
            openUploads.remove(id);
            throw refused;
        }
    }

    /// Receives the file of a complete and verified upload.
    interface Publication {
        /// Moves the upload's file into the content store.
        void publish(Path file) throws IOException;
    }

    /// Verifies a complete upload, fsyncs the file and passes the file to `publication`, all under the lock that
    /// excludes appends.
    ///
    /// @throws RegistryFailure if the content does not match the digest; the upload is deleted
    void finish(String id, Digest digest, Publication publication) throws IOException, RegistryFailure {
        requireUploadFile(id);
        Upload upload = openUploads.computeIfAbsent(id, _ -> new Upload());
        synchronized (upload) {
            Path file = requireUploadFile(id);
            boolean isKnown =
                    upload.hashedBytes == Files.size(file) && digest.algorithm().equals("sha256");
            byte[] hash = isKnown ? upload.hash.digest() : hash(file, digest.hasher());
            upload.hashedBytes = -1;
            if (!digest.matches(hash)) {
                drop(id);
                throw new RegistryFailure(RegistryFailure.Code.DIGEST_INVALID, digest.toString());
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            publication.publish(file);
            openUploads.remove(id);
        }
    }

    /// Reads a whole file, and returns the hash of the content.
    private static byte[] hash(Path file, MessageDigest hash) throws IOException {
        byte[] chunk = new byte[BUFFER_BYTES];
        try (InputStream bytes = Files.newInputStream(file)) {
            for (int count; (count = bytes.read(chunk)) >= 0; ) {
                hash.update(chunk, 0, count);
            }
        }
        return hash.digest();
    }

    /// Deletes a blob upload's file and in-memory state.
    ///
    /// The state is also the upload's lock, and so is removed last. Otherwise another thread could create a second
    /// lock, and write to the file during a verification.
    private void drop(String id) throws IOException {
        Upload upload = interruptSender(id);
        synchronized (upload) {
            Files.deleteIfExists(file(id));
            openUploads.remove(id);
        }
    }

    /// Deletes an upload at the client's request.
    ///
    /// @throws RegistryFailure 404 if the upload is unknown
    void cancel(String id) throws IOException, RegistryFailure {
        requireUploadFile(id);
        drop(id);
    }

    /// Deletes the uploads that have received no data since `oldest`.
    void dropOlderThan(Instant oldest) throws IOException {
        for (String id : RegistryFiles.listNames(directory)) {
            try {
                if (Files.getLastModifiedTime(file(id)).toInstant().isBefore(oldest)) {
                    drop(id);
                }
            } catch (NoSuchFileException _) {
                // The upload has been committed in the meantime.
            }
        }
    }

    /// Returns whether a blob upload is still in progress, which means that the file exists with a single hard
    /// link.
    ///
    /// A second link means that the upload completed: the registry linked the file into the content store, and was
    /// killed before deleting the upload's name.
    private static boolean isUnfinished(Path file) throws IOException {
        try {
            return (int) Files.getAttribute(file, "unix:nlink") == 1;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Returns the file of an unfinished upload; throws `BLOB_UPLOAD_UNKNOWN` for any other id.
    private Path requireUploadFile(String id) throws IOException, RegistryFailure {
        if (!id.matches("[0-9a-f-]{36}") || !isUnfinished(file(id))) {
            openUploads.remove(id);
            throw new RegistryFailure(RegistryFailure.Code.BLOB_UPLOAD_UNKNOWN, id);
        }
        return file(id);
    }

    /// Returns the path of the file with an upload's received bytes.
    private Path file(String id) {
        return directory.resolve(id);
    }
}
