package io.panal.web.terminal;

import io.panal.kernel.system.PseudoTerminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A process of this host that runs in a pseudo-terminal.
public final class LocalProgram implements TerminalProgram {
    private final PseudoTerminal pty;
    private final Process process;

    private LocalProgram(PseudoTerminal pty, Process process) {
        this.pty = pty;
        this.process = process;
    }

    /// Starts a command in a new pseudo-terminal.
    public static LocalProgram start(List<String> command, Terminal.Size size) throws IOException {
        PseudoTerminal pty = PseudoTerminal.open();
        try {
            pty.resize(size.columns(), size.rows());
            // A child shell opens the device. Opened here, the device might become this process's controlling
            // terminal, whose hangup would kill the server.
            var line = new ArrayList<>(List.of(
                    "/bin/sh",
                    "-c",
                    "exec setsid -c \"$@\" <>\"$0\" >&0 2>&0",
                    pty.device().toString()));
            line.addAll(command);
            Process process = new ProcessBuilder(line).start();
            process.getOutputStream().close();
            return new LocalProgram(pty, process);
        } catch (IOException failed) {
            pty.close();
            throw failed;
        }
    }

    @Override
    public int readUntilExit(PseudoTerminal.Reader reader) throws IOException, InterruptedException {
        pty.readAll(reader);
        return process.waitFor();
    }

    @Override
    public void write(byte[] input) throws IOException {
        pty.write(input);
    }

    @Override
    public void resize(Terminal.Size size) throws IOException {
        pty.resize(size.columns(), size.rows());
    }

    /// Kills the process with SIGKILL, because interactive shells ignore SIGTERM.
    @Override
    public void abort() {
        process.destroyForcibly();
    }

    @Override
    public void close() throws IOException {
        pty.close();
    }
}
