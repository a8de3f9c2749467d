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
    private static final int MOST_TYPED = 256;
    private static final int MOST_SIDE = 1000;
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(70);

    private final PseudoTerminal screen;
    private final Process process;
    private final ScrollbackBuffer output = new ScrollbackBuffer();
    private final BlockingQueue<byte[]> typed = new ArrayBlockingQueue<>(MOST_TYPED);

    private Terminal(PseudoTerminal screen, Process process) {
        this.screen = screen;
        this.process = process;
    }

    /// @param columns and rows in characters
    public record Size(int columns, int rows) {
        /// Limits a browser's values to those that a terminal supports.
        public Size {
            columns = Math.clamp(columns, 2, MOST_SIDE);
            rows = Math.clamp(rows, 1, MOST_SIDE);
        }
    }

    /// Starts a program.
    ///
    /// @param over runs once, after the program has ended
    public static Terminal start(List<String> command, Size size, Runnable over) throws IOException {
        PseudoTerminal screen = PseudoTerminal.open();
        try {
            screen.resize(size.columns(), size.rows());
            // A shell opens the device. If this process did, it might become its controlling terminal, whose end
            // would kill it.
            var line = new ArrayList<>(List.of(
                    "/bin/sh",
                    "-c",
                    "exec setsid -c \"$@\" <>\"$0\" >&0 2>&0",
                    screen.device().toString()));
            line.addAll(command);
            Process process = new ProcessBuilder(line).start();
            process.getOutputStream().close();
            var terminal = new Terminal(screen, process);
            Thread.ofPlatform().name("terminal output").daemon().start(() -> terminal.pumpOutput(over));
            Thread.ofPlatform().name("terminal input").daemon().start(terminal::pumpInput);
            return terminal;
        } catch (IOException failed) {
            screen.close();
            throw failed;
        }
    }

    private void pumpOutput(Runnable over) {
        try {
            screen.readAll(output::append);
            process.waitFor();
        } catch (IOException broken) {
            LOG.log(Level.WARNING, () -> "terminal failed reason=" + broken.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
            output.finish();
            over.run();
        }
    }

    /// Closes the descriptor as its last user. Otherwise its number might already belong to another file.
    private void pumpInput() {
        try (screen) {
            while (process.isAlive()) {
                byte[] next = typed.poll(1, TimeUnit.SECONDS);
                if (next != null) {
                    screen.write(next);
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
            case WebSocket.Message.Binary(byte[] bytes) -> typed.put(bytes);
            case WebSocket.Message.Text(String text) -> {
                JsonObject told = JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8)));
                if (told.has("seen")) {
                    viewer.onAcknowledged(told.number("seen"));
                }
                if (told.has("columns") && process.isAlive()) {
                    var size = new Size((int) told.number("columns"), (int) told.number("rows"));
                    screen.resize(size.columns(), size.rows());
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
            while (socket.silentNanos() < TIMEOUT.toNanos()) {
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
