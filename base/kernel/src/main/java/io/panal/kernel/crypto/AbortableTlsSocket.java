package io.panal.kernel.crypto;

import io.panal.kernel.system.BlockOutput;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import javax.net.ssl.SSLSocket;

/// Wraps a TLS socket so that [#close] never blocks, and aborts the reads and writes of other threads.
///
/// [SSLSocket#close] first sends a `close_notify` alert, and so waits forever for a peer that has stopped reading.
/// This socket closes the TCP connection instead; only [#shutdownOutput] sends the alert.
final class AbortableTlsSocket extends Socket {
    /// The underlying TCP socket, which can be closed without blocking.
    private final Socket plain;
    /// The TLS layer over the TCP socket, used for reading and writing.
    private final SSLSocket tls;

    AbortableTlsSocket(Socket plain, SSLSocket tls) throws SocketException {
        super((SocketImpl) null);
        this.plain = plain;
        this.tls = tls;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(tls.getInputStream()) {
            @Override
            public void close() throws IOException {
                plain.close();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        OutputStream output = tls.getOutputStream();
        return new BlockOutput() {
            @Override
            public void write(byte[] bytes, int start, int length) throws IOException {
                output.write(bytes, start, length);
            }

            @Override
            public void close() throws IOException {
                plain.close();
            }
        };
    }

    @Override
    public void shutdownOutput() throws IOException {
        tls.shutdownOutput();
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        plain.setSoTimeout(millis);
    }

    @Override
    public void setTcpNoDelay(boolean isOn) throws SocketException {
        plain.setTcpNoDelay(isOn);
    }

    @Override
    public void setSoLinger(boolean isOn, int seconds) throws SocketException {
        plain.setSoLinger(isOn, seconds);
    }

    @Override
    public boolean isClosed() {
        return plain.isClosed();
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }

    @Override
    public String toString() {
        return "TLS over " + plain;
    }
}
