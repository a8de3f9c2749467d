package io.panal.web.terminal;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.http.WebSocket;
import io.panal.kernel.system.PseudoTerminal;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A program in a terminal, which several browsers can show.
public final class Terminal implements Closeable {
    private static final Logger LOG = System.getLogger(Terminal.class.getName());
    private static final int QUEUED_INPUTS_MAX = 256;
    private static final int COLUMNS_OR_ROWS_MAX = 1000;
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(70);

    private final PseudoTerminal pty;
    private final Process process;
    private final ScrollbackBuffer output = new ScrollbackBuffer();
    private final BlockingQueue<byte[]> inputQueue = new ArrayBlockingQueue<>(QUEUED_INPUTS_MAX);

    private Terminal(PseudoTerminal pty, Process process) {
        this.pty = pty;
        this.process = process;
    }

    /// @param columns and rows in characters
    public record Size(int columns, int rows) {
        /// Limits a browser's values to those that a terminal supports.
        public Size {
            columns = Math.clamp(columns, 2, COLUMNS_OR_ROWS_MAX);
            rows = Math.clamp(rows, 1, COLUMNS_OR_ROWS_MAX);
        }
    }

    /// Starts a program.
    ///
    /// @param onExit runs once, after the program has ended
    public static Terminal start(List<String> command, Size size, Runnable onExit) throws IOException {
        PseudoTerminal pty = PseudoTerminal.open();
        try {
            pty.resize(size.columns(), size.rows());
            // A shell opens the device. If this process did, it might become its controlling terminal, whose end
            // would kill it.
            var line = new ArrayList<>(List.of(
                    "/bin/sh",
                    "-c",
                    "exec setsid -c \"$@\" <>\"$0\" >&0 2>&0",
                    pty.device().toString()));
            line.addAll(command);
            Process process = new ProcessBuilder(line).start();
            process.getOutputStream().close();
            var terminal = new Terminal(pty, process);
            Thread.ofPlatform().name("terminal output").daemon().start(() -> terminal.pumpOutput(onExit));
            Thread.ofPlatform().name("terminal input").daemon().start(terminal::pumpInput);
            return terminal;
        } catch (IOException failed) {
            pty.close();
            throw failed;
        }
    }

    private void pumpOutput(Runnable onExit) {
        try {
            pty.readAll(output::append);
            process.waitFor();
        } catch (IOException broken) {
            LOG.log(Level.WARNING, () -> "terminal failed reason=" + broken.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
            output.finish();
            onExit.run();
        }
    }

    /// Closes the descriptor as its last user. Otherwise its number might already belong to another file.
    private void pumpInput() {
        try (pty) {
            while (process.isAlive()) {
                byte[] next = inputQueue.poll(1, TimeUnit.SECONDS);
                if (next != null) {
                    pty.write(next);
                }
            }
            process.waitFor();
            output.awaitEnd();
        } catch (IOException ended) {
            LOG.log(Level.DEBUG, () -> "terminal accepts no more input reason=" + ended.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Serves one browser until it disconnects or the program ends.
    public void serve(WebSocket socket) throws IOException {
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
        }
    }

    private void onBrowserMessage(WebSocket.Message message, Viewer viewer) throws IOException, InterruptedException {
        switch (message) {
            case WebSocket.Message.Binary(byte[] bytes) -> inputQueue.put(bytes);
            case WebSocket.Message.Text(String text) -> {
                JsonObject control = JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8)));
                if (control.has("seen")) {
                    viewer.onAcknowledged(control.number("seen"));
                }
                if (control.has("columns") && process.isAlive()) {
                    var size = new Size((int) control.number("columns"), (int) control.number("rows"));
                    pty.resize(size.columns(), size.rows());
                }
            }
        }
    }

    private void streamOutput(Viewer viewer, WebSocket socket) {
        try {
            if (viewer.stream()) {
                socket.send("{\"ended\":%d}".formatted(process.waitFor()));
                socket.close();
            }
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "viewer gone reason=" + gone.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// A closed laptop does not end its connection.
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

    /// Sends SIGHUP, because interactive shells ignore SIGTERM.
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
