package io.panal.kernel.crypto;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.BlockInput;
import io.panal.kernel.system.BlockOutput;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.SSLException;

/// A TLS connection of OpenSSL. One thread may read while another writes.
///
/// OpenSSL only transforms bytes in memory, under this object's lock. Java's socket carries them, so that timeouts,
/// interrupts and [#close] work as on any socket.
public final class OpenSslConnection implements Closeable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SSL_ERROR_WANT_READ = 2;
    private static final int SSL_ERROR_ZERO_RETURN = 6;

    private final LibSsl ssl;
    private final long session;
    private final Socket plain;
    /// OpenSSL's queues of the encrypted bytes, which the session owns.
    private final long incoming;

    private final long outgoing;
    private final MemorySegment buffer;
    private final byte[] received = new byte[BUFFER_BYTES];
    /// Keeps the records in their order on the socket.
    private final Object sending = new Object();

    private boolean isClosed;

    /// Takes over an `SSL` object.
    OpenSslConnection(LibSsl ssl, long session, Socket plain) {
        this.ssl = ssl;
        this.session = session;
        this.plain = plain;
        incoming = ssl.call("BIO_new", ssl.call("BIO_s_mem"));
        outgoing = ssl.call("BIO_new", ssl.call("BIO_s_mem"));
        long memory = ssl.call("CRYPTO_malloc", BUFFER_BYTES);
        if (incoming == 0 || outgoing == 0 || memory == 0) {
            throw new OutOfMemoryError("OpenSSL has no memory for a connection");
        }
        buffer = MemorySegment.ofAddress(memory).reinterpret(BUFFER_BYTES);
        ssl.call("SSL_set_bio", session, incoming, outgoing);
    }

    void shakeHands() throws IOException {
        while (true) {
            int result = operate("SSL_connect", 0);
            plain.getOutputStream().write(takeOutgoing());
            if (result > 0) {
                return;
            }
            if (result < 0 || !receive()) {
                throw new SSLException("the server has ended the handshake");
            }
        }
    }

    /// Returns the decrypted bytes. They also end if the connection is cut between two records.
    public InputStream input() {
        return new BlockInput() {
            @Override
            public int read(byte[] into, int start, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                while (true) {
                    int count = decrypt(into, start, Math.min(length, BUFFER_BYTES));
                    if (count != 0) {
                        return count;
                    }
                    if (!receive()) {
                        requireWholeRecord();
                        return -1;
                    }
                }
            }

            @Override
            public void close() throws IOException {
                OpenSslConnection.this.close();
            }
        };
    }

    public OutputStream output() {
        return new BlockOutput() {
            @Override
            public void write(byte[] bytes, int start, int length) throws IOException {
                synchronized (sending) {
                    for (int done = 0; done < length; done += BUFFER_BYTES) {
                        plain.getOutputStream()
                                .write(encrypt(bytes, start + done, Math.min(BUFFER_BYTES, length - done)));
                    }
                }
            }

            @Override
            public void close() throws IOException {
                OpenSslConnection.this.close();
            }
        };
    }

    /// Tells the server that nothing more follows. Its bytes can still be read.
    public void shutdownOutput() throws IOException {
        synchronized (sending) {
            plain.getOutputStream().write(encryptEnd());
            plain.shutdownOutput();
        }
    }

    /// Calls a function of the session with the buffer.
    ///
    /// @return its positive result; 0 if it needs more bytes from the socket; -1 if the server has ended its output
    private synchronized int operate(String function, int length) throws IOException {
        requireOpen();
        // The queue of errors belongs to the kernel's thread, which this one keeps until it blocks.
        ssl.call("ERR_clear_error");
        int result = ssl.callForInt(function, session, buffer.address(), length);
        if (result > 0) {
            return result;
        }
        return switch (ssl.callForInt("SSL_get_error", session, result)) {
            case SSL_ERROR_WANT_READ -> 0;
            case SSL_ERROR_ZERO_RETURN -> -1;
            default ->
                throw new SSLException(describe(ssl.callForText("ERR_reason_error_string", ssl.call("ERR_get_error"))));
        };
    }

    /// In TLS 1.3, a server's refusal of the client arrives only at the first read.
    private String describe(String reason) {
        String server = plain.getInetAddress().getHostAddress();
        if (reason.endsWith("alert certificate required")) {
            return "tls: %s requires a client certificate with its key, and got none".formatted(server);
        }
        return reason.matches(".*alert .*(certificate|unknown ca).*")
                ? "tls: %s refuses this client's certificate (%s)".formatted(server, reason)
                : "tls: the connection to %s has failed (%s)".formatted(server, reason);
    }

    private synchronized int decrypt(byte[] into, int start, int length) throws IOException {
        int count = operate("SSL_read", length);
        if (count > 0) {
            MemorySegment.copy(buffer, JAVA_BYTE, 0, into, start, count);
        }
        return count;
    }

    private synchronized byte[] encrypt(byte[] bytes, int start, int length) throws IOException {
        requireOpen();
        MemorySegment.copy(bytes, start, buffer, JAVA_BYTE, 0, length);
        if (operate("SSL_write", length) != length) {
            throw new SocketException("Broken pipe");
        }
        return takeOutgoing();
    }

    private synchronized byte[] encryptEnd() throws IOException {
        requireOpen();
        ssl.call("SSL_shutdown", session);
        return takeOutgoing();
    }

    private synchronized byte[] takeOutgoing() throws IOException {
        requireOpen();
        var records = new ByteArrayOutputStream(0);
        for (int count; (count = ssl.callForInt("BIO_read", outgoing, buffer.address(), BUFFER_BYTES)) > 0; ) {
            byte[] part = new byte[count];
            MemorySegment.copy(buffer, JAVA_BYTE, 0, part, 0, count);
            records.writeBytes(part);
        }
        return records.toByteArray();
    }

    /// Passes the socket's next bytes to OpenSSL, and returns false at its end.
    private boolean receive() throws IOException {
        int count = plain.getInputStream().read(received);
        if (count > 0) {
            synchronized (this) {
                requireOpen();
                MemorySegment.copy(received, 0, buffer, JAVA_BYTE, 0, count);
                if (ssl.callForInt("BIO_write", incoming, buffer.address(), count) != count) {
                    throw new SSLException("tls: no memory for the received bytes");
                }
            }
        }
        return count >= 0;
    }

    private synchronized void requireWholeRecord() throws IOException {
        requireOpen();
        if (ssl.callForText("SSL_rstate_string", session).equals("RB")) {
            throw new SSLException("unexpected EOF");
        }
    }

    private synchronized void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
    }

    @Override
    public void close() throws IOException {
        try (plain) {
            synchronized (this) {
                if (!isClosed) {
                    isClosed = true;
                    ssl.call("SSL_free", session);
                    ssl.call("CRYPTO_free", buffer.address());
                }
            }
        }
    }
}
