package io.panal.images;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.ContentSink;
import io.panal.images.transfer.ContentSource;
import io.panal.images.transfer.PullProgress;
import io.panal.images.transfer.PulledImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// An in-memory blob store for tests that follows the contract of [ContentSink]: the store keeps partial writes,
/// verifies the digest at a commit, and allows a single writer for each blob.
public final class MemoryContent implements ContentSink, ContentSource {
    public final Map<Digest, byte[]> blobs = new ConcurrentHashMap<>();
    public final Map<Digest, ByteArrayOutputStream> partial = new ConcurrentHashMap<>();
    public final Map<Reference, Digest> names = new ConcurrentHashMap<>();
    public final Map<Digest, AtomicInteger> writerCounts = new ConcurrentHashMap<>();
    private final Set<Digest> lockedDigests = ConcurrentHashMap.newKeySet();

    @Override
    public boolean has(Digest digest) {
        return blobs.containsKey(digest);
    }

    @Override
    public Optional<Digest> current(Reference name) {
        return Optional.ofNullable(names.get(name));
    }

    @Override
    public Optional<Manifest> findManifest(Descriptor manifest) throws IOException {
        byte[] bytes = blobs.get(manifest.digest());
        return bytes == null ? Optional.empty() : Optional.of(Manifest.parse(bytes, manifest.mediaType()));
    }

    @Override
    public void complete(PulledImage image, Consumer<PullProgress> progress) {
        names.put(image.name(), image.target().digest());
    }

    @Override
    public InputStream open(Digest digest, long offset) {
        byte[] bytes = Objects.requireNonNull(blobs.get(digest), () -> "no " + digest);
        return new ByteArrayInputStream(bytes, (int) offset, bytes.length - (int) offset);
    }

    @Override
    public Writer open(Descriptor blob) throws IOException {
        if (!lockedDigests.add(blob.digest())) {
            throw new IOException("ref " + blob.digest() + " locked: unavailable");
        }
        writerCounts.computeIfAbsent(blob.digest(), _ -> new AtomicInteger()).incrementAndGet();
        ByteArrayOutputStream bytes = partial.computeIfAbsent(blob.digest(), _ -> new ByteArrayOutputStream());
        return new Writer() {
            @Override
            public long offset() {
                return bytes.size();
            }

            @Override
            public void write(ByteBuffer more) {
                byte[] copy = new byte[more.remaining()];
                more.get(copy);
                bytes.writeBytes(copy);
            }

            @Override
            public void commit() throws IOException {
                if (!Digest.of(bytes.toByteArray()).equals(blob.digest())) {
                    bytes.reset();
                    throw new DigestMismatchException("unexpected commit digest");
                }
                blobs.put(blob.digest(), bytes.toByteArray());
                partial.remove(blob.digest());
            }

            @Override
            public void reset() {
                bytes.reset();
            }

            @Override
            public void close() {
                lockedDigests.remove(blob.digest());
            }
        };
    }
}
