package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.kernel.system.Interrupts;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Tracks the blobs of one pull that are still downloading, so that the unpacking thread can wait for each blob.
/// Thread-safe.
final class PendingBlobs implements ContentSink.Downloads {
    /// The digests of the pull's blobs that have not been downloaded yet.
    private final Set<String> digests = new HashSet<>();

    PendingBlobs(List<Descriptor> blobs) {
        for (Descriptor blob : blobs) {
            digests.add(blob.digest().toString());
        }
    }

    /// Records that a blob has arrived, and wakes the thread that waits to unpack the blob.
    synchronized void markDownloaded(Descriptor blob) {
        digests.remove(blob.digest().toString());
        notifyAll();
    }

    @Override
    public synchronized void await(String digest) throws InterruptedIOException {
        try {
            while (digests.contains(digest)) {
                wait();
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
    }
}
