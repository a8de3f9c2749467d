package io.panal.web.terminal;

import io.panal.client.engine.ContainerExec;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.kernel.system.PseudoTerminal;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// A process with a terminal in a container, which is reached through the Engine API.
public final class ContainerProgram implements TerminalProgram {
    private static final Logger LOG = System.getLogger(ContainerProgram.class.getName());
    /// The buffer size for reading the output.
    private static final int BUFFER_BYTES = 16_384;

    private final ContainerExec process;
    /// The action that the next [#close] runs.
    private final AtomicReference<Runnable> release = new AtomicReference<>(() -> {});

    private ContainerProgram(ContainerExec process) {
        this.process = process;
    }

    /// Starts a command with a terminal in a running container.
    public static ContainerProgram start(
            DaemonAddress daemon, String container, List<String> command, Terminal.Size size) throws IOException {
        JsonObject spec = JsonObject.empty()
                .put("Cmd", command)
                .put("Tty", true)
                .put("AttachStdin", true)
                .put("ConsoleSize", List.of((long) size.rows(), (long) size.columns()));
        return new ContainerProgram(ContainerExec.start(daemon, container, spec));
    }

    /// Sets an action that runs once, when this program is closed or aborted.
    public void releaseOnClose(Runnable action) {
        release.set(action);
    }

    @Override
    public int readUntilExit(PseudoTerminal.Reader reader) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        InputStream output = process.output();
        for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
            reader.onOutput(buffer, count);
        }
        return process.awaitExitCode();
    }

    @Override
    public void write(byte[] input) throws IOException {
        process.write(input, input.length);
    }

    @Override
    public void resize(Terminal.Size size) throws IOException {
        try {
            process.resize(size.columns(), size.rows());
        } catch (RefusedException refused) {
            // The process has just exited. The browser must stay connected, to get the last output.
            LOG.log(Level.DEBUG, () -> "terminal not resized reason=" + refused.getMessage());
        }
    }

    @Override
    public void abort() {
        try {
            close();
        } catch (IOException broken) {
            LOG.log(Level.DEBUG, () -> "terminal's connection was already lost reason=" + broken.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        try {
            process.close();
        } finally {
            release.getAndSet(() -> {}).run();
        }
    }
}
