package io.panal.cli.command;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Wraps stdout so that a failed write, such as to a broken pipe, ends the command.
///
/// A `PrintStream` would ignore the failure, and a command that follows logs would never exit.
public final class FailFastOutput extends FilterOutputStream {
    /// Signals that the reader of stdout has closed the pipe.
    public static final class Closed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Closed(IOException cause) {
            super(cause);
        }
    }

    /// Wraps a stream so that failed writes throw the unchecked [Closed].
    public FailFastOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        try {
            out.write(bytes, offset, length);
        } catch (IOException closed) {
            throw new Closed(closed);
        }
    }
}
