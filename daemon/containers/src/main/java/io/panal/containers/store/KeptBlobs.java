package io.panal.containers.store;

import io.panal.containerd.leases.CreateRequest;
import io.panal.containerd.leases.DeleteRequest;
import io.panal.containerd.leases.DeleteResourceRequest;
import io.panal.containerd.leases.Resource;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/// Retains blobs in containerd's content store until explicitly dropped, even if no image refers to the blobs. A
/// blob that an image also contains is stored only once.
public final class KeptBlobs {
    /// The buffer size for uploading a blob to containerd.
    private static final int CHUNK_BYTES = 1 << 20;

    private final Containerd containerd;
    /// The ID of the containerd lease that protects the retained blobs from garbage collection.
    private final String lease;
    /// containerd's directory of complete SHA-256 blobs.
    private final Path blobs;

    /// Opens the set of retained blobs, creating the containerd lease if missing.
    ///
    /// @param lease the name of the lease that protects the blobs; the lease survives restarts
    public KeptBlobs(Containerd containerd, String lease, Path data) throws ContainersException {
        this.containerd = containerd;
        this.lease = lease;
        // Source: containerd's `docs/content-flow.md` documents this directory.
        this.blobs = data.resolve("containerd/io.containerd.content.v1.content/blobs/sha256");
        createLease(lease);
    }

    /// Creates a containerd lease (a garbage collection root) without expiry, if missing.
    private void createLease(String name) throws ContainersException {
        var request = CreateRequest.newBuilder().setId(name).build();
        try {
            var _ = Containerd.call(() -> containerd.leases().create(request));
        } catch (ContainersException refused) {
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
        }
    }

    /// Returns the path of a blob's file, which must only be read. The file does not exist if the blob is missing.
    ///
    /// @param hash the SHA-256 hash as 64 hexadecimal digits
    public Path file(String hash) {
        return blobs.resolve(hash);
    }

    /// Protects a blob from garbage collection. A missing blob is added by hard-linking the file into containerd's
    /// store, as [BlobFile] does.
    ///
    /// @param file the complete, fsynced and verified content, which must not change afterwards
    public void keep(Path file, String hash) throws IOException {
        BlobFile.link(file, file(hash));
        DurableFile.flush(blobs);
        var stub = Containerd.withLease(containerd.contentStreams(), lease);
        try (var writer = ContentWriter.open(stub, "sha256:" + hash, Files.size(file));
                var in = Files.newInputStream(file)) {
            if (writer.isFinished()) {
                return;
            }
            in.skipNBytes(writer.offset());
            var piece = new byte[CHUNK_BYTES];
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                writer.write(piece, 0, count);
            }
            writer.commit();
        }
    }

    /// Stops retaining a blob, which is then deleted unless an image contains the blob.
    public void drop(String hash) throws ContainersException {
        var request = DeleteResourceRequest.newBuilder()
                .setId(lease)
                .setResource(Resource.newBuilder().setId("sha256:" + hash).setType("content"))
                .build();
        Containerd.callIgnoringMissing(() -> containerd.leases().deleteResource(request));
        triggerGarbageCollection();
    }

    /// Stops retaining all blobs, and waits for containerd's garbage collection.
    public void dropAll() throws ContainersException {
        deleteLease(lease);
        createLease(lease);
    }

    /// Forces containerd's garbage collection to run now, by deleting an empty lease.
    private void triggerGarbageCollection() throws ContainersException {
        String temporaryLease = lease + "-" + UUID.randomUUID();
        createLease(temporaryLease);
        deleteLease(temporaryLease);
    }

    /// Deletes a containerd lease, if present, and waits for the resulting garbage collection.
    private void deleteLease(String name) throws ContainersException {
        var request = DeleteRequest.newBuilder().setId(name).setSync(true).build();
        Containerd.callIgnoringMissing(() -> containerd.leases().delete(request));
    }
}
