package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/// An open file descriptor, which the owner must close.
///
/// @param number the descriptor's number, 0 or more
public record OpenDescriptor(int number) implements Closeable {
    /// Opens a file, and returns a descriptor that the caller must close.
    static OpenDescriptor of(Path path) throws KernelException {
        return new OpenDescriptor(SystemCalls.open(path));
    }

    @Override
    public void close() throws IOException {
        SystemCalls.close(number);
    }
}
