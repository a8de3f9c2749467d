package io.panal.kernel.crypto;

import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/// Opens one side of TLS 1.3 connections with a certificate at both ends, for bulk transfers.
///
/// @param trust the trust manager that validates the peer's certificates
public record MutualTls(Side side, CertifiedKey identity, X509TrustManager trust) {
    /// The role of this end in the TLS handshake.
    public enum Side {
        /// The end that starts the TLS handshake.
        CLIENT,
        /// The end that accepts the TLS handshake, and requires a client certificate.
        SERVER
    }

    /// An established mutual TLS connection with the peer's verified certificate.
    ///
    /// @param socket the encrypted socket, which supports the streams, `shutdownOutput`, `close`, and the options
    ///     for timeout, delay and linger. The input also ends if the connection is cut, so the application
    ///     protocol must delimit messages. As with plain TCP, closing before the peer has responded may lose the
    ///     last bytes written
    /// @param peer the trusted certificate whose private key the peer holds
    public record Connection(Socket socket, X509Certificate peer) {}

    /// Performs the TLS handshake on a connected socket, within that socket's timeout. A failure closes the
    /// socket.
    ///
    /// A client notices a rejection by the server only at the first read.
    public Connection open(Socket plain) throws IOException {
        try {
            plain.setTcpNoDelay(true);
            return handshake(plain);
        } catch (IOException | RuntimeException failed) {
            plain.close();
            throw failed;
        }
    }

    /// Performs a TLS 1.3 handshake with certificates at both ends, on a connected TCP socket.
    private Connection handshake(Socket plain) throws IOException {
        var socket = (SSLSocket) TlsContexts.of(Optional.of(TlsContexts.keys(List.of(identity))), trust)
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        socket.setUseClientMode(side == Side.CLIENT);
        socket.setNeedClientAuth(true);
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.startHandshake();
        return new Connection(new AbortableTlsSocket(plain, socket), (X509Certificate)
                socket.getSession().getPeerCertificates()[0]);
    }
}
