package io.panal.web.terminal;

import io.panal.kernel.system.PseudoTerminal;
import java.io.Closeable;
import java.io.IOException;

/// A running program with a pseudo-terminal, on this host or in a container.
public interface TerminalProgram extends Closeable {
    /// Passes the output to the reader until the program exits, and returns the exit code.
    int readUntilExit(PseudoTerminal.Reader reader) throws IOException, InterruptedException;

    /// Sends keyboard input to the program.
    void write(byte[] input) throws IOException;

    /// Changes the size of the program's terminal.
    void resize(Terminal.Size size) throws IOException;

    /// Kills or disconnects the program, so that [#readUntilExit] ends. Any thread may call this method, whereas
    /// only the last user of the program may call `close`.
    void abort();
}
