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

/// Stores blobs until they are dropped, whether or not an image contains them. A blob that an image also contains
/// is stored only once.
public final class KeptBlobs {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Containerd containerd;
    private final String lease;
    private final Path blobs;

    /// @param lease name of the lease in containerd that protects the blobs; it survives restarts
    public KeptBlobs(Containerd containerd, String lease, Path data) throws ContainersException {
        this.containerd = containerd;
        this.lease = lease;
        // Source: containerd's `docs/content-flow.md` documents this directory.
        this.blobs = data.resolve("containerd/io.containerd.content.v1.content/blobs/sha256");
        createLease(lease);
    }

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

    /// The file with a blob's bytes, which must only be read. It does not exist if the blob does not.
    ///
    /// @param hash 64 hexadecimal digits of SHA-256
    public Path file(String hash) {
        return blobs.resolve(hash);
    }

    /// Protects a blob. If the store does not contain it, the file becomes containerd's own, as with [BlobFile].
    ///
    /// @param file complete, on the disk, and checked against the hash; it must not be changed afterwards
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

    /// Drops a blob. It is deleted unless an image contains it.
    public void drop(String hash) throws ContainersException {
        var request = DeleteResourceRequest.newBuilder()
                .setId(lease)
                .setResource(Resource.newBuilder().setId("sha256:" + hash).setType("content"))
                .build();
        Containerd.callIgnoringMissing(() -> containerd.leases().deleteResource(request));
        triggerGarbageCollection();
    }

    /// Drops all blobs.
    public void dropAll() throws ContainersException {
        deleteLease(lease);
        createLease(lease);
    }

    /// Starts containerd's garbage collection by ending an empty lease. Otherwise containerd chooses the time.
    private void triggerGarbageCollection() throws ContainersException {
        String temporaryLease = lease + "-" + UUID.randomUUID();
        createLease(temporaryLease);
        deleteLease(temporaryLease);
    }

    private void deleteLease(String name) throws ContainersException {
        var request = DeleteRequest.newBuilder().setId(name).setSync(true).build();
        Containerd.callIgnoringMissing(() -> containerd.leases().delete(request));
    }
}
