package io.panal.web.terminal;

import java.util.Arrays;

/// A ring buffer with the end of a terminal's output. Positions are absolute offsets from the first byte ever
/// printed.
final class ScrollbackBuffer {
    /// The amount of recent terminal output that is retained by default.
    static final int CAPACITY_BYTES_MAX = 1 << 20;
    private static final int INITIAL_CAPACITY_BYTES = 1 << 14;

    /// The circular buffer of terminal output, which grows up to the maximum capacity.
    private byte[] ring = new byte[INITIAL_CAPACITY_BYTES];
    /// The total number of bytes that the terminal has ever printed.
    private long endPosition;
    /// Records that the terminal's program has exited, so that no more output follows.
    private boolean isFinished;
    /// The size to which the buffer grows.
    private final int capacityBytes;

    ScrollbackBuffer(int capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /// Appends `count` bytes of terminal output, overwriting the oldest bytes when full, and wakes the readers.
    synchronized void append(byte[] bytes, int count) {
        if (endPosition + count > ring.length && ring.length < capacityBytes) {
            // The buffer is not full yet, so the bytes are in order.
            int desired = (int) Math.min(capacityBytes, Long.highestOneBit(endPosition + count) * 2);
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

    /// Marks the end of the output, and wakes all waiting readers.
    synchronized void finish() {
        isFinished = true;
        notifyAll();
    }

    /// Blocks until [#finish] has marked the end of the output.
    synchronized void awaitEnd() throws InterruptedException {
        while (!isFinished) {
            wait();
        }
    }

    /// Returns the position of the oldest byte that is not overwritten yet.
    synchronized long oldestPosition() {
        return Math.max(0, endPosition - ring.length);
    }

    /// Returns the offset in the terminal's output from which a new or lagging browser starts.
    ///
    /// The offset is at the start of a line. It is at most half the capacity back, so that the data is not
    /// overwritten soon.
    synchronized long replayPosition() {
        long first = Math.max(oldestPosition(), endPosition - capacityBytes / 2);
        for (long at = first; first > 0 && at < endPosition; at++) {
            if (ring[(int) (at % ring.length)] == '\n') {
                return at + 1;
            }
        }
        return first;
    }

    /// Copies buffered output from a position into `target`, without blocking.
    ///
    /// @return the number of bytes; 0 if none are available yet, -1 after the end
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
