package io.panal.web.terminal;

import io.panal.http.WebSocket;
import java.io.IOException;

/// One browser that shows a terminal. It gets output as fast as it displays it.
///
/// The shell never waits for a browser. If a browser is a megabyte behind, it continues with the newest part.
final class Viewer {
    /// Maximum of unconfirmed output: enough for a second of fast output, and little enough for a quick response to
    /// typing.
    private static final int WINDOW_BYTES = 1 << 18;

    private static final int CHUNK_BYTES = 1 << 15;

    private final ScrollbackBuffer output;
    private final WebSocket socket;
    private long acknowledgedBytes;
    private boolean isDisconnected;

    Viewer(ScrollbackBuffer output, WebSocket socket) {
        this.output = output;
        this.socket = socket;
    }

    /// The browser has shown this number of bytes since it connected.
    void onAcknowledged(long bytes) {
        synchronized (output) {
            acknowledgedBytes = bytes;
            output.notifyAll();
        }
    }

    void onDisconnected() {
        synchronized (output) {
            isDisconnected = true;
            output.notifyAll();
        }
    }

    /// Sends until the terminal has ended or the browser has disconnected.
    ///
    /// @return whether it sent everything
    boolean stream() throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        long position = output.replayPosition();
        long sent = 0;
        while (true) {
            int count;
            boolean isBehind;
            synchronized (output) {
                isBehind = position < output.oldestPosition() && sendableBytes(sent) > 0;
                count = isBehind || sendableBytes(sent) == 0 ? 0 : output.read(position, chunk, sendableBytes(sent));
                if (isDisconnected) {
                    return false;
                }
                if (count == 0 && !isBehind) {
                    if (!awaitChange()) {
                        return false;
                    }
                    continue;
                }
            }
            if (isBehind) {
                socket.send("{\"reset\":true}");
                position = output.replayPosition();
            } else if (count < 0) {
                return true;
            } else {
                socket.send(chunk, 0, count);
                position += count;
                sent += count;
            }
        }
    }

    private int sendableBytes(long sent) {
        return (int) Math.max(0, Math.min(CHUNK_BYTES, WINDOW_BYTES - (sent - acknowledgedBytes)));
    }

    private boolean awaitChange() {
        try {
            output.wait();
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
