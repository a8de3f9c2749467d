package io.panal.web.terminal;

import java.util.Arrays;

/// The newest megabyte of a terminal's output. Positions count from the first byte ever printed.
final class ScrollbackBuffer {
    private static final int CAPACITY_BYTES_MAX = 1 << 20;
    private static final int INITIAL_CAPACITY_BYTES = 1 << 14;

    private byte[] ring = new byte[INITIAL_CAPACITY_BYTES];
    private long endPosition;
    private boolean isFinished;

    synchronized void append(byte[] bytes, int count) {
        if (endPosition + count > ring.length && ring.length < CAPACITY_BYTES_MAX) {
            // The buffer is not full yet, so the bytes are in order.
            int desired = (int) Math.min(CAPACITY_BYTES_MAX, Long.highestOneBit(endPosition + count) * 2);
            ring = Arrays.copyOf(ring, desired);
        }
        for (int done = 0; done < count; ) {
            int at = (int) ((endPosition + done) % ring.length);
            int part = Math.min(count - done, ring.length - at);
            System.arraycopy(bytes, done, ring, at, part);
            done += part;
        }
        endPosition += count;
        notifyAll();
    }

    /// The output has ended.
    synchronized void finish() {
        isFinished = true;
        notifyAll();
    }

    /// Waits until the output has ended.
    synchronized void awaitEnd() throws InterruptedException {
        while (!isFinished) {
            wait();
        }
    }

    /// The first position that is still available.
    synchronized long oldestPosition() {
        return Math.max(0, endPosition - ring.length);
    }

    /// A position from which the newest part can be displayed: after the end of a line, and far enough from being
    /// overwritten.
    synchronized long replayPosition() {
        long first = Math.max(oldestPosition(), endPosition - CAPACITY_BYTES_MAX / 2);
        for (long at = first; first > 0 && at < endPosition; at++) {
            if (ring[(int) (at % ring.length)] == '\n') {
                return at + 1;
            }
        }
        return first;
    }

    /// Copies the output after a position.
    ///
    /// @return the number of bytes; 0 if there are none yet, -1 after the end
    synchronized int read(long position, byte[] target, int maxBytes) {
        int count = (int) Math.min(Math.min(maxBytes, target.length), endPosition - position);
        for (int done = 0; done < count; ) {
            int at = (int) ((position + done) % ring.length);
            int part = Math.min(count - done, ring.length - at);
            System.arraycopy(ring, at, target, done, part);
            done += part;
        }
        return count == 0 && isFinished && position == endPosition ? -1 : count;
    }
}
