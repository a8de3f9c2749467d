package io.panal.kernel.crypto;

import io.panal.kernel.crypto.MutualTls.Side;
import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import io.panal.kernel.system.BlockInput;
import io.panal.kernel.system.BlockOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;

/// Moves the records of an [SslState] over a plain socket, several in each system call.
///
/// One thread may read while another writes, and any may close it.
final class OpenSslSocket extends Socket {
    /// A buffer grows only for a large read or write, so a handshake or an idle direction costs little memory.
    private static final int SMALL_BYTES = 4 << 10;

    private static final int CONTENT_BYTES = 64 << 10;
    private static final int HEADS_AND_TAGS_BYTES = 256;

    private final Socket plain;
    private final SslState state;
    private final Input input = new Input();
    private final Output output = new Output();

    OpenSslSocket(Socket plain, SslState state) throws SocketException {
        super((SocketImpl) null);
        this.plain = plain;
        this.state = state;
    }

    /// @return the peer's certificates, which nobody has judged yet
    List<X509Certificate> handshake(Side side, CertifiedKey identity) throws IOException {
        try {
            if (side == Side.SERVER) {
                // A client that says nothing must not cost the work of loading a key.
                receiveHandshake();
            }
            state.start(side, identity);
            while (!state.continueHandshake()) {
                output.send();
                receiveHandshake();
            }
            output.send();
            return state.peerChain();
        } catch (CertificateException unreadable) {
            throw new SSLHandshakeException("cannot read a certificate: " + unreadable.getMessage(), unreadable);
        }
    }

    private void receiveHandshake() throws IOException {
        if (!input.receive()) {
            throw new SSLHandshakeException("the peer closed the connection during the handshake");
        }
    }

    private static int bufferBytes(int contentBytes) {
        return Math.min(contentBytes, CONTENT_BYTES) + HEADS_AND_TAGS_BYTES;
    }

    private final class Input extends BlockInput {
        private byte[] records = new byte[SMALL_BYTES];

        @Override
        public int read(byte[] into, int start, int length) throws IOException {
            ByteBuffer content = ByteBuffer.wrap(into, start, length);
            if (bufferBytes(length) > records.length) {
                records = new byte[bufferBytes(length)];
            }
            while (true) {
                boolean isOpen = state.decrypt(content);
                if (content.position() > start || length == 0) {
                    return content.position() - start;
                }
                if (!isOpen || !receive()) {
                    return -1;
                }
            }
        }

        /// @return false at the connection's end
        boolean receive() throws IOException {
            int count = plain.getInputStream().read(records);
            state.received(ByteBuffer.wrap(records, 0, Math.max(0, count)));
            return count >= 0;
        }

        @Override
        public void close() throws IOException {
            OpenSslSocket.this.close();
        }
    }

    private final class Output extends BlockOutput {
        private ByteBuffer records = ByteBuffer.allocate(SMALL_BYTES);

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            if (bufferBytes(length) > records.capacity()) {
                records = ByteBuffer.allocate(bufferBytes(length));
            }
            for (int done = 0; done < length; done += CONTENT_BYTES) {
                state.encrypt(ByteBuffer.wrap(bytes, start + done, Math.min(CONTENT_BYTES, length - done)));
                send();
            }
        }

        void send() throws IOException {
            do {
                state.takeOutgoing(records.clear());
                plain.getOutputStream().write(records.array(), 0, records.position());
            } while (!records.hasRemaining());
        }

        @Override
        public void close() throws IOException {
            OpenSslSocket.this.close();
        }
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() {
        return output;
    }

    @Override
    public void shutdownOutput() throws IOException {
        state.endOutput();
        output.send();
        plain.shutdownOutput();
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

    /// Sends nothing more, because that would wait for a peer that has stopped reading.
    @Override
    public void close() throws IOException {
        state.close();
        plain.close();
    }

    @Override
    public String toString() {
        return "TLS over " + plain;
    }
}
