package io.panal.web.terminal;

import io.panal.http.WebSocket;
import java.io.IOException;

/// Streams a terminal's output to one browser, with flow control by the browser's acknowledgements.
///
/// The shell never waits for a browser. A browser that falls 1 MiB behind skips to the most recent output.
final class Viewer {
    /// Limits the unacknowledged output: enough for a second of fast output, and small enough for a quick response
    /// to typing.
    private static final int WINDOW_BYTES = 1 << 18;

    /// The maximum terminal output in one WebSocket message.
    private static final int CHUNK_BYTES = 1 << 15;

    /// The terminal's recent output, which is also the monitor for this viewer's state.
    private final ScrollbackBuffer output;
    /// The connection to the browser that shows the terminal.
    private final WebSocket socket;
    /// The total terminal output that the browser has confirmed as displayed, for flow control.
    private long acknowledgedBytes;
    /// Records that the browser has disconnected, which ends the output stream.
    private boolean isDisconnected;

    Viewer(ScrollbackBuffer output, WebSocket socket) {
        this.output = output;
        this.socket = socket;
    }

    /// Records the total number of bytes that the browser has displayed since connecting, which reopens the send
    /// window.
    void onAcknowledged(long bytes) {
        synchronized (output) {
            acknowledgedBytes = bytes;
            output.notifyAll();
        }
    }

    /// Stops streaming terminal output, because the browser has disconnected.
    void onDisconnected() {
        synchronized (output) {
            isDisconnected = true;
            output.notifyAll();
        }
    }

    /// Sends output until the terminal has ended or the browser has disconnected.
    ///
    /// @return whether the end of the output was reached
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

    /// Returns the size of the next chunk that the flow control window allows, given the total bytes sent.
    private int sendableBytes(long sent) {
        return (int) Math.max(0, Math.min(CHUNK_BYTES, WINDOW_BYTES - (sent - acknowledgedBytes)));
    }

    /// Waits for new output, an acknowledgement or a disconnect. Returns false if interrupted.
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
