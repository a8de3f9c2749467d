package io.panal.web.terminal;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.http.HttpRefusal;
import io.panal.http.WebSocket;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs a program in a pseudo-terminal, to which several browsers can attach over WebSockets.
public final class Terminal implements Closeable {
    private static final Logger LOG = System.getLogger(Terminal.class.getName());
    /// The number of keyboard input messages that may queue up before reading from the browser blocks.
    private static final int QUEUED_INPUTS_MAX = 256;
    /// The size of the pieces in which long input is queued, and the limit of a control message.
    private static final int INPUT_BYTES_MAX = 512;
    /// The largest terminal width or height that a browser may request.
    private static final int COLUMNS_OR_ROWS_MAX = 1000;
    /// The time between WebSocket pings to an attached browser.
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);
    /// The time without any frame from a browser after which the connection is closed.
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(70);

    /// The program, usually a shell, that runs in the pseudo-terminal.
    private final TerminalProgram program;
    /// The recent terminal output, which all attached browsers read.
    private final ScrollbackBuffer output;
    /// The browsers' keyboard input that is not yet written to the pseudo-terminal.
    private final BlockingQueue<byte[]> inputQueue = new ArrayBlockingQueue<>(QUEUED_INPUTS_MAX);

    /// Records whether the program's output has not ended yet.
    private volatile boolean isRunning = true;
    /// The program's exit code, after the output has ended; 1 if the exit code could not be read.
    private volatile int exitCode = 1;
    /// The number of attached browsers. Guarded by this terminal.
    private int viewerCount;
    /// Cancels the waiting of [#closeUnlessAttendedWithin]. Guarded by this terminal.
    private CountDownLatch absenceEnd = new CountDownLatch(0);

    private Terminal(TerminalProgram program, int scrollbackBytes) {
        this.output = new ScrollbackBuffer(scrollbackBytes);
        this.program = program;
    }

    /// The width and height of a terminal, in characters.
    public record Size(int columns, int rows) {
        /// Clamps a browser's values to the supported range: 2 to 1,000 columns, and 1 to 1,000 rows.
        public Size {
            columns = Math.clamp(columns, 2, COLUMNS_OR_ROWS_MAX);
            rows = Math.clamp(rows, 1, COLUMNS_OR_ROWS_MAX);
        }
    }

    /// Starts relaying for a running program, with one thread each for input and output.
    ///
    /// @param onExit a callback that runs once, after the program has exited
    public static Terminal start(TerminalProgram program, Runnable onExit) {
        return start(program, ScrollbackBuffer.CAPACITY_BYTES_MAX, onExit);
    }

    /// Starts relaying for a running program, and retains only the last `scrollbackBytes` of the output.
    public static Terminal start(TerminalProgram program, int scrollbackBytes, Runnable onExit) {
        var terminal = new Terminal(program, scrollbackBytes);
        Thread.ofPlatform().name("terminal output").daemon().start(() -> terminal.pumpOutput(onExit));
        Thread.ofPlatform().name("terminal input").daemon().start(terminal::pumpInput);
        return terminal;
    }

    /// Copies the pseudo-terminal's output to the scrollback buffer until the program exits, and then runs
    /// `onExit`.
    private void pumpOutput(Runnable onExit) {
        try {
            exitCode = program.readUntilExit(output::append);
        } catch (ClosedChannelException _) {
            // This server has closed the terminal.
        } catch (IOException broken) {
            LOG.log(Level.WARNING, () -> "terminal failed reason=" + broken.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            isRunning = false;
            program.abort();
            output.finish();
            endAbsence();
            onExit.run();
        }
    }

    /// Writes queued input to the pseudo-terminal until the program exits, and closes the file descriptor after
    /// the output has ended.
    ///
    /// The last user must close the descriptor, or a thread might use a number that already belongs to another
    /// file.
    private void pumpInput() {
        try (program) {
            while (isRunning) {
                byte[] next = inputQueue.poll(1, TimeUnit.SECONDS);
                if (next != null) {
                    program.write(next);
                }
            }
            output.awaitEnd();
        } catch (IOException ended) {
            LOG.log(Level.DEBUG, () -> "terminal accepts no more input reason=" + ended.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Relays input and output between this terminal and one browser, until the browser disconnects or the program
    /// exits.
    public void serve(WebSocket socket) throws IOException {
        countViewers(1);
        var viewer = new Viewer(output, socket);
        Thread sender = Thread.ofVirtual().name("terminal viewer").start(() -> streamOutput(viewer, socket));
        Thread pulse = Thread.ofVirtual().name("terminal pulse").start(() -> keepAlive(socket));
        try {
            Optional<WebSocket.Message> message = socket.receive();
            while (message.isPresent()) {
                onBrowserMessage(message.get(), viewer);
                message = socket.receive();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            viewer.onDisconnected();
            pulse.interrupt();
            sender.interrupt();
            countViewers(-1);
        }
    }

    private synchronized void countViewers(int change) {
        viewerCount += change;
        endAbsence();
    }

    /// Cancels the waiting of [#closeUnlessAttendedWithin].
    private synchronized void endAbsence() {
        absenceEnd.countDown();
    }

    /// Closes this terminal after the time, unless a browser is attached now or attaches before. Does not block.
    public synchronized void closeUnlessAttendedWithin(Duration time) {
        if (viewerCount > 0 || !isRunning) {
            return;
        }
        endAbsence();
        var end = new CountDownLatch(1);
        absenceEnd = end;
        Thread.ofVirtual().name("terminal absence").start(() -> {
            try {
                if (!end.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
                    close();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Queues a binary message as keyboard input, or applies the acknowledgement, resize or close request in a
    /// text message.
    private void onBrowserMessage(WebSocket.Message message, Viewer viewer) throws IOException, InterruptedException {
        switch (message) {
            case WebSocket.Message.Binary(byte[] bytes) -> {
                for (int at = 0; at < bytes.length; at += INPUT_BYTES_MAX) {
                    inputQueue.put(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + INPUT_BYTES_MAX)));
                }
            }
            case WebSocket.Message.Text(String text) -> {
                if (text.length() > INPUT_BYTES_MAX) {
                    throw new HttpRefusal(413, "a terminal's control message is too long");
                }
                JsonObject control = JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8)));
                if (control.has("seen")) {
                    viewer.onAcknowledged(control.number("seen"));
                }
                if (control.has("columns") && isRunning) {
                    var size = new Size((int) control.number("columns"), (int) control.number("rows"));
                    program.resize(size);
                }
                if (control.isTrue("close")) {
                    close();
                }
            }
        }
    }

    /// Sends terminal output to one browser. When the program exits, sends the exit status and closes the
    /// WebSocket.
    private void streamOutput(Viewer viewer, WebSocket socket) {
        try {
            if (viewer.stream()) {
                socket.send("{\"ended\":%d}".formatted(exitCode));
                // Without a close frame, the JDK's client can drop the last message.
                socket.sendClose();
                socket.close();
            }
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "viewer gone reason=" + gone.getMessage());
        }
    }

    /// Pings the browser periodically, and closes the WebSocket after prolonged silence. A suspended laptop does
    /// not close the connection.
    private static void keepAlive(WebSocket socket) {
        try {
            while (socket.silentNanos() < SILENCE_TIMEOUT.toNanos()) {
                Thread.sleep(PING_INTERVAL);
                socket.ping();
            }
            socket.close();
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "viewer gone reason=" + gone.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Kills or disconnects the program.
    @Override
    public void close() {
        program.abort();
    }
}
