package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/// A client socket for unix datagrams, which the JDK does not offer.
public final class UnixDatagrams implements Closeable {
    private final int descriptor;

    private UnixDatagrams(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Opens an unbound unix datagram socket for sending.
    public static UnixDatagrams open() throws IOException {
        return new UnixDatagrams(Sockets.unixDatagramSocket());
    }

    /// Sends a datagram to the socket at a path. Blocks while the receiver's queue is full.
    public void send(Path socketPath, byte[] message) throws IOException {
        Sockets.sendToUnix(descriptor, socketPath, message);
    }

    @Override
    public void close() throws IOException {
        SystemCalls.close(descriptor);
    }
}
