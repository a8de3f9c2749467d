package io.panal.volumes.transfer;

/// Counts the received bytes of a copy pass, and reports a [Progress] that never decreases within the pass.
final class ProgressTracker {
    /// Receives each update of the copied and total bytes.
    private final Progress progress;
    /// The bytes of the volume that the target node has so far.
    private long doneBytes;
    /// The size of the volume being copied.
    private long totalBytes;

    ProgressTracker(Progress progress) {
        this.progress = progress;
    }

    /// Sets the total size of the copy, and counts the bytes that the target already has as done.
    ///
    /// @param missingBytes the part of the total that the target lacks
    synchronized void expect(long totalBytes, long missingBytes) {
        this.totalBytes = totalBytes;
        doneBytes = Math.max(doneBytes, totalBytes - missingBytes);
        add(0);
    }

    /// Counts newly received bytes, and reports the progress.
    synchronized void add(long bytes) {
        doneBytes = Math.min(totalBytes, doneBytes + bytes);
        progress.onProgress(doneBytes, totalBytes);
    }

    /// Reports that all bytes have been copied.
    synchronized void complete() {
        expect(totalBytes, 0);
    }
}
