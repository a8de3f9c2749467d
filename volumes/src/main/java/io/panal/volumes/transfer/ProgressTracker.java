package io.panal.volumes.transfer;

/// Counts what has arrived, for a [Progress] that never goes back within a pass.
final class ProgressTracker {
    private final Progress progress;
    private long doneBytes;
    private long totalBytes;

    ProgressTracker(Progress progress) {
        this.progress = progress;
    }

    /// @param missingBytes how much of the total the target lacks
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
