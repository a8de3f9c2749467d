package io.panal.containers.images;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.BlobFile;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.ContentSink;
import io.panal.images.transfer.PullProgress;
import io.panal.images.transfer.PulledImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Writes pulled content to containerd's store.
///
/// All concurrent pulls share one containerd lease, which protects blobs from garbage collection until an image
/// refers to the blobs.
final class StoreSink implements ContentSink {
    private final ImageStore store;
    /// The containerd lease that protects the blobs of all running pulls from garbage collection; null while
    /// unused.
    private @Nullable ImageImport sharedLease;
    /// The number of pulls and blob writers that use the shared containerd lease.
    private int leaseReferenceCount;

    StoreSink(ImageStore store) {
        this.store = store;
    }

    /// Protects all written blobs from garbage collection until the returned handle is closed. Keep a handle open
    /// during each pull.
    Hold hold() throws ContainersException {
        ImageImport _ = acquireLease();
        return this::releaseLease;
    }

    /// Keeps a running pull's content from being garbage-collected until closed. Refers to the containerd lease
    /// that pulls share.
    interface Hold extends AutoCloseable {
        @Override
        void close() throws ContainersException;
    }

    /// Takes a reference to the containerd lease that protects blobs from garbage collection, and creates the
    /// lease if needed.
    private synchronized ImageImport acquireLease() throws ContainersException {
        ImageImport lease = sharedLease;
        if (lease == null) {
            lease = store.beginImport();
            sharedLease = lease;
        }
        leaseReferenceCount++;
        return lease;
    }

    /// Drops a reference to the shared containerd lease, and ends the lease with the last reference.
    private synchronized void releaseLease() throws ContainersException {
        leaseReferenceCount--;
        if (leaseReferenceCount == 0 && sharedLease != null) {
            sharedLease.close();
            sharedLease = null;
        }
    }

    @Override
    public boolean has(Digest digest) throws IOException {
        return store.size(digest.toString()).isPresent();
    }

    @Override
    public boolean retain(Digest digest) throws IOException {
        ImageImport lease = acquireLease();
        try {
            return lease.retain(digest.toString());
        } finally {
            releaseLease();
        }
    }

    @Override
    public Optional<Digest> current(Reference name) throws IOException {
        Optional<StoredImage> stored = store.find(name.storeName());
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(digest(stored.get().digest()));
    }

    @Override
    public Optional<Manifest> findManifest(Descriptor manifest) throws IOException {
        if (!has(manifest.digest())) {
            return Optional.empty();
        }
        byte[] bytes = store.readAll(manifest.digest().toString());
        return Digest.of(bytes).equals(manifest.digest())
                ? Optional.of(Manifest.parse(bytes, manifest.mediaType()))
                : Optional.empty();
    }

    /// Parses a digest such as `sha256:HEX`.
    private static Digest digest(String text) throws IOException {
        try {
            return Digest.parse(text);
        } catch (InvalidReferenceException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    @Override
    public Writer open(Descriptor blob) throws IOException {
        ImageImport lease = acquireLease();
        try {
            String digest = blob.digest().toString();
            return new BlobWriter(lease.openBlobFile(digest), digest);
        } catch (IOException | RuntimeException failed) {
            releaseLease();
            throw failed;
        }
    }

    @Override
    public Set<String> findPartsOfRepository(Reference name) throws IOException {
        Set<String> parts = new HashSet<>();
        for (StoredImage image : store.list()) {
            if (image.isOfRepository(name.name())
                    && store.stackOf(image.digest()).isEmpty()) {
                parts.add(image.configuration().id());
                store.layers(image).forEach(layer -> parts.add(layer.digest()));
                image.layers().forEach(layer -> parts.add(layer.chain()));
            }
        }
        return parts;
    }

    @Override
    public void unpack(Digest manifest, Downloads downloads, Predicate<String> mayReuse) throws IOException {
        ImageImport lease = acquireLease();
        try {
            lease.unpackWhileDownloading(manifest.toString(), downloads, mayReuse);
        } finally {
            releaseLease();
        }
    }

    @Override
    public void complete(PulledImage image, Consumer<PullProgress> progress) throws IOException {
        ImageImport lease = acquireLease();
        try {
            Reference name = image.name();
            List<String> names = new ArrayList<>();
            names.add(name.storeName());
            String pinned = name.name() + "@" + image.target().digest();
            if (!names.contains(pinned)) {
                names.add(pinned);
            }
            StoredImage _ = lease.completePulled(
                    names,
                    image.target().digest().toString(),
                    image.target().mediaType(),
                    image.manifest().descriptor().digest().toString());
        } finally {
            releaseLease();
        }
    }

    /// Writes one downloaded blob to the store, and holds the shared containerd lease until closed.
    private final class BlobWriter implements Writer {
        /// The file that receives the blob's downloaded bytes.
        private final BlobFile file;
        /// The blob's expected digest, which is verified on commit.
        private final String digest;

        BlobWriter(BlobFile file, String digest) {
            this.file = file;
            this.digest = digest;
        }

        @Override
        public long offset() {
            return file.offset();
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            file.write(bytes);
        }

        @Override
        public void commit() throws IOException {
            try {
                file.commit(digest);
            } catch (ContainersException refused) {
                if (refused.reason() == ContainersException.Reason.INVALID) {
                    throw new DigestMismatchException(refused.text());
                }
                throw refused;
            }
        }

        @Override
        public void reset() throws IOException {
            file.reset();
        }

        @Override
        public void close() throws IOException {
            try {
                file.close();
            } finally {
                releaseLease();
            }
        }
    }
}
