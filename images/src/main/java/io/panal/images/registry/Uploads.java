package io.panal.images.registry;

import io.panal.core.Hashes;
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

/// Incomplete uploads, each in a file whose length is the number of received bytes. So they survive a restart.
///
/// The hash is in memory, and is computed again from the file if it does not match the file's length.
final class Uploads {
    private static final int BUFFER_BYTES = 64 << 10;
    /// Uploads without new data for this time are deleted.
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

    private final Path directory;
    private final ConcurrentMap<String, Upload> openUploads = new ConcurrentHashMap<>();

    /// One upload. Its monitor protects the file and outlives it, so threads that waited for the monitor must check
    /// the file again.
    private static final class Upload {
        private final MessageDigest hash = Hashes.sha256();
        /// The number of bytes of the file that `hash` includes; negative after its result was read.
        private long hashedBytes;
        private volatile @Nullable Thread sender;
    }

    Uploads(Path directory) {
        this.directory = directory;
    }

    /// Begins an upload.
    ///
    /// @return its id
    String begin() throws IOException {
        dropOlderThan(Instant.now().minus(IDLE_TIMEOUT));
        String id = UUID.randomUUID().toString();
        Files.createFile(file(id));
        return id;
    }

    /// The number of received bytes. Interrupts a sender that is still active: its client asks only after losing
    /// that connection.
    long length(String id) throws IOException, RegistryFailure {
        requireUploadFile(id);
        Upload upload = interruptSender(id);
        synchronized (upload) {
            return Files.size(requireUploadFile(id));
        }
    }

    private Upload interruptSender(String id) {
        Upload upload = openUploads.computeIfAbsent(id, _ -> new Upload());
        Thread before = upload.sender;
        if (before != null) {
            before.interrupt();
        }
        return upload;
    }

    /// Appends bytes.
    ///
    /// @param from the sender's assumed position; negative if it does not say
    /// @return the new number of bytes
    /// @throws RegistryFailure if the real position differs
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

    /// Deletes the upload if the disk refuses it, because it may be what has filled the disk.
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

    /// What to do with a complete upload.
    interface Publication {
        /// Moves the file to its final place.
        void publish(Path file) throws IOException;
    }

    /// Checks a complete upload, makes it durable and passes it on, while nobody can append to it.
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

    private static byte[] hash(Path file, MessageDigest hash) throws IOException {
        byte[] chunk = new byte[BUFFER_BYTES];
        try (InputStream bytes = Files.newInputStream(file)) {
            for (int count; (count = bytes.read(chunk)) >= 0; ) {
                hash.update(chunk, 0, count);
            }
        }
        return hash.digest();
    }

    /// Forgets an upload. The monitor is removed after the file: with a second monitor, one thread could write
    /// while another checks.
    private void drop(String id) throws IOException {
        Upload upload = interruptSender(id);
        synchronized (upload) {
            Files.deleteIfExists(file(id));
            openUploads.remove(id);
        }
    }

    /// Deletes an upload that its client cancelled.
    void cancel(String id) throws IOException, RegistryFailure {
        requireUploadFile(id);
        drop(id);
    }

    /// Deletes uploads without new data since then.
    void dropOlderThan(Instant oldest) throws IOException {
        for (String id : RegistryFiles.listNames(directory)) {
            try {
                if (Files.getLastModifiedTime(file(id)).toInstant().isBefore(oldest)) {
                    drop(id);
                }
            } catch (NoSuchFileException _) {
                // It has become a blob in the meantime.
            }
        }
    }

    /// A file with a second name was handed to the store by a server that was killed before it deleted this name.
    private static boolean isUnfinished(Path file) throws IOException {
        try {
            return (int) Files.getAttribute(file, "unix:nlink") == 1;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private Path requireUploadFile(String id) throws IOException, RegistryFailure {
        if (!id.matches("[0-9a-f-]{36}") || !isUnfinished(file(id))) {
            openUploads.remove(id);
            throw new RegistryFailure(RegistryFailure.Code.BLOB_UPLOAD_UNKNOWN, id);
        }
        return file(id);
    }

    private Path file(String id) {
        return directory.resolve(id);
    }
}
