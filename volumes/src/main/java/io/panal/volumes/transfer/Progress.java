package io.panal.volumes.transfer;

/// Hears how much of a volume has arrived. It is called often, from any thread, and must not block.
@FunctionalInterface
public interface Progress {
    void onProgress(long doneBytes, long totalBytes);
}
