package io.panal.volumes.transfer;

/// Receives the progress of a volume's copy or restore. The callback is called often, from any thread, and must
/// not block.
@FunctionalInterface
public interface Progress {
    /// Reports how many of the volume's bytes the target has so far.
    void onProgress(long doneBytes, long totalBytes);
}
