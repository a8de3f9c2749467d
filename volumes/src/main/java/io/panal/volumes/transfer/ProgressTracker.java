package io.panal.volumes.transfer;

/// Counts the received bytes of a copy pass, and reports a [Progress] that never decreases within the pass.
final class ProgressTracker {
    private final Progress progress;
    private long doneBytes;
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

    synchronized void add(long bytes) {
        doneBytes = Math.min(totalBytes, doneBytes + bytes);
        progress.onProgress(doneBytes, totalBytes);
    }

    synchronized void complete() {
        expect(totalBytes, 0);
    }
}
