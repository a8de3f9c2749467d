package io.panal.containers.store;

import io.panal.containerd.diff.ApplyRequest;
import io.panal.containerd.snapshots.CommitSnapshotRequest;
import io.panal.containerd.snapshots.PrepareSnapshotRequest;
import io.panal.containerd.snapshots.RemoveSnapshotRequest;
import io.panal.containerd.types.Descriptor;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageDocuments.Blob;
import io.panal.containers.store.ImageDocuments.Manifest;
import io.panal.kernel.system.SingleUseThread;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Unpacks image layers into snapshots through containerd.
///
/// @param lease the containerd lease that protects the snapshots until an image refers to them
record LayerUnpacking(Containerd containerd, ImageStore store, String lease) {

    /// The size from which a layer is written to the disk while it is still being extracted.
    private static final long EARLY_FLUSH_BYTES_MIN = 16 << 20;
    /// The pause after the first such flush. The pause doubles, because a flush of many small files is costly.
    private static final long FIRST_FLUSH_PAUSE_MILLIS = 50;
    /// A layer blob and the snapshot into which the blob is unpacked.
    ///
    /// @param unpacked the digest of the uncompressed layer
    /// @param parent the name of the snapshot below; empty for the lowest layer
    record Layer(Blob blob, String unpacked, String parent, String snapshot) {}

    /// Returns an image's layers with their snapshot names, lowest first.
    static List<Layer> layers(Manifest manifest, ImageConfiguration configuration) {
        var chain = ImageDocuments.chainIds(configuration.layers());
        return IntStream.range(0, chain.size())
                .mapToObj(i -> new Layer(
                        manifest.layers().get(i),
                        configuration.layers().get(i),
                        i == 0 ? "" : chain.get(i - 1),
                        chain.get(i)))
                .toList();
    }

    /// Extracts a layer into a new snapshot, unless the snapshot exists. The parent snapshot must exist.
    void unpack(Layer layer) throws ContainersException {
        if (!store.hasSnapshot(layer.snapshot())) {
            extract(layer);
        }
    }

    /// Extracts a layer even if its snapshot exists, and so proves that the blob has that snapshot's files.
    void extract(Layer layer) throws ContainersException {
        String name = layer.snapshot();
        var key = "extract-" + UUID.randomUUID() + " " + name;
        var snapshots = Containerd.withLease(containerd.snapshots(), lease);
        var prepare = PrepareSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(key)
                .setParent(layer.parent())
                .build();
        var mounts = Containerd.call(() -> snapshots.prepare(prepare)).getMountsList();
        try {
            applyDurably(layer, ApplyRequest.newBuilder().addAllMounts(mounts));
            var commit = CommitSnapshotRequest.newBuilder()
                    .setSnapshotter(Containerd.SNAPSHOTTER)
                    .setKey(key)
                    .setName(name)
                    .build();
            var _ = Containerd.call(
                    () -> Containerd.withLease(containerd.snapshots(), lease).commit(commit));
        } catch (ContainersException refused) {
            removeSnapshot(key);
            // Another import has added the same layer in the meantime.
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
        }
    }

    /// Extracts a layer, and returns when its files are on the disk.
    private void applyDurably(Layer layer, ApplyRequest.Builder request) throws ContainersException {
        var applied = new CountDownLatch(layer.blob().sizeBytes() < EARLY_FLUSH_BYTES_MIN ? 0 : 1);
        var flushes = new FutureTask<>(() -> flushUntil(applied));
        Thread flusher = Thread.ofVirtual().name("layer-flush").start(flushes);
        try {
            apply(layer.blob(), layer.unpacked(), request);
        } finally {
            applied.countDown();
            SingleUseThread.awaitEnd(flusher);
        }
        // The kernel reports a write error only once, so the last flush would miss it.
        if (flushes.state() == FutureTask.State.FAILED) {
            throw ContainersException.failure(
                    String.valueOf(flushes.exceptionNow().getMessage()));
        }
        store.flushLayers();
    }

    /// Flushes the layers repeatedly until the latch opens, so that the last flush has little left to write.
    private boolean flushUntil(CountDownLatch applied) throws ContainersException, InterruptedException {
        long pauseMillis = 0;
        while (!applied.await(pauseMillis, TimeUnit.MILLISECONDS)) {
            store.flushLayers();
            pauseMillis = Math.max(FIRST_FLUSH_PAUSE_MILLIS, 2 * pauseMillis);
        }
        return true;
    }

    /// Extracts a layer onto the request's mounts, and verifies the digest of the uncompressed content.
    private void apply(Blob layer, String unpacked, ApplyRequest.Builder request) throws ContainersException {
        request.setDiff(Descriptor.newBuilder()
                .setMediaType(store.compression(layer.digest()).mediaType())
                .setDigest(layer.digest())
                .setSize(layer.sizeBytes()));
        var applied = Containerd.call(
                () -> Containerd.withLease(containerd.diff(), lease).apply(request.build()));
        if (!applied.getApplied().getDigest().equals(unpacked)) {
            throw ContainersException.invalid(
                    "layer %s has the unpacked digest %s, but the image's configuration says %s"
                            .formatted(layer.digest(), applied.getApplied().getDigest(), unpacked));
        }
    }

    /// Deletes the temporary containerd snapshot of a failed extraction, if present.
    private void removeSnapshot(String key) throws ContainersException {
        var request = RemoveSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(key)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.snapshots().remove(request));
    }
}
