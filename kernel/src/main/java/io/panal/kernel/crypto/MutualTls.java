package io.panal.kernel.crypto;

import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/// One side's settings for TLS 1.3 with a certificate at both ends, for connections that carry many megabytes.
///
/// @param trust the trust manager that validates the peer's certificates
public record MutualTls(Side side, CertifiedKey identity, X509TrustManager trust) {
    public enum Side {
        CLIENT,
        SERVER
    }

    /// @param socket offers its streams, `shutdownOutput`, `close`, and the options for timeout, delay and linger.
    ///     Its input also ends if the connection is cut, so the protocol above must know where a message ends.
    ///     As with plain TCP, closing it before the peer has answered may lose the last bytes written
    /// @param peer the trusted certificate whose key the other side has
    public record Connection(Socket socket, X509Certificate peer) {}

    /// Makes the handshake on a connected socket, within that socket's timeout. A failure closes the socket.
    ///
    /// A client learns only at its first read that the server has refused it.
    public Connection open(Socket plain) throws IOException {
        try {
            plain.setTcpNoDelay(true);
            return handshake(plain);
        } catch (IOException | RuntimeException failed) {
            plain.close();
            throw failed;
        }
    }

    private Connection handshake(Socket plain) throws IOException {
        var socket = (SSLSocket) TlsContexts.of(Optional.of(TlsContexts.keys(List.of(identity))), trust)
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        socket.setUseClientMode(side == Side.CLIENT);
        socket.setNeedClientAuth(true);
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.startHandshake();
        return new Connection(new AbortableTlsSocket(plain, socket), (X509Certificate) socket.getSession().getPeerCertificates()[0]);
    }
}
