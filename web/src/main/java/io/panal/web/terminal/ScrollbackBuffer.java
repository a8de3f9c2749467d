package io.panal.web.terminal;

import java.util.Arrays;

/// The newest megabyte of a terminal's output. Positions count from the first byte ever printed.
final class ScrollbackBuffer {
    private static final int MOST_BYTES = 1 << 20;
    private static final int FIRST_BYTES = 1 << 14;

    private byte[] ring = new byte[FIRST_BYTES];
    private long end;
    private boolean over;

    synchronized void append(byte[] bytes, int count) {
        if (end + count > ring.length && ring.length < MOST_BYTES) {
            // The buffer is not full yet, so the bytes are in order.
            int desired = (int) Math.min(MOST_BYTES, Long.highestOneBit(end + count) * 2);
            ring = Arrays.copyOf(ring, desired);
        }
        for (int done = 0; done < count; ) {
            int at = (int) ((end + done) % ring.length);
            int part = Math.min(count - done, ring.length - at);
            System.arraycopy(bytes, done, ring, at, part);
            done += part;
        }
        end += count;
        notifyAll();
    }

    /// The output has ended.
    synchronized void finish() {
        over = true;
        notifyAll();
    }

    /// Waits until the output has ended.
    synchronized void awaitEnd() throws InterruptedException {
        while (!over) {
            wait();
        }
    }

    /// The first position that is still available.
    synchronized long oldestPosition() {
        return Math.max(0, end - ring.length);
    }

    /// A position from which the newest part can be displayed: after the end of a line, and far enough from being
    /// overwritten.
    synchronized long replayPosition() {
        long first = Math.max(oldestPosition(), end - MOST_BYTES / 2);
        for (long at = first; first > 0 && at < end; at++) {
            if (ring[(int) (at % ring.length)] == '\n') {
                return at + 1;
            }
        }
        return first;
    }

    /// Copies the output after a position.
    ///
    /// @return the number of bytes; 0 if there are none yet, -1 after the end
    synchronized int read(long place, byte[] target, int most) {
        int count = (int) Math.min(Math.min(most, target.length), end - place);
        for (int done = 0; done < count; ) {
            int at = (int) ((place + done) % ring.length);
            int part = Math.min(count - done, ring.length - at);
            System.arraycopy(ring, at, target, done, part);
            done += part;
        }
        return count == 0 && over && place == end ? -1 : count;
    }
}
