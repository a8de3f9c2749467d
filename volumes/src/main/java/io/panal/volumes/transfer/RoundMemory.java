package io.panal.volumes.transfer;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// The heap that the lists of all rounds from this node share. One round at a time may go beyond it, so large
/// volumes take turns, and small ones never wait. Thread-safe.
///
/// Only sources wait: if standbys did too, two rounds could wait for each other.
final class RoundMemory {
    static final RoundMemory OF_DAEMON = new RoundMemory(Runtime.getRuntime().maxMemory() / 8);

    private static final long SMALL_BYTES = 1 << 20;

    private final Semaphore beyond = new Semaphore(1, true);
    private final AtomicLong leftBytes;

    RoundMemory(long bytes) {
        leftBytes = new AtomicLong(bytes);
    }

    Share share() {
        return new Share();
    }

    /// What one round has taken.
    final class Share implements AutoCloseable {
        private long takenBytes;
        private boolean isBeyond;

        /// May wait for the end of other rounds, so never call it in a pause.
        void take(long bytes) throws IOException {
            if (isBeyond) {
                return;
            }
            takenBytes += bytes;
            if (leftBytes.addAndGet(-bytes) < 0 && takenBytes > SMALL_BYTES) {
                try {
                    beyond.acquire();
                } catch (InterruptedException _) {
                    throw Interrupts.failure("the copy was interrupted");
                }
                isBeyond = true;
                leftBytes.addAndGet(takenBytes);
            }
        }

        @Override
        public void close() {
            if (isBeyond) {
                beyond.release();
            } else {
                leftBytes.addAndGet(takenBytes);
            }
        }
    }
}
