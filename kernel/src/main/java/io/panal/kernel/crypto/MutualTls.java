package io.panal.kernel.crypto;

import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/// One side's settings for TLS 1.3 with a certificate at both ends, for connections that carry many megabytes.
///
/// The host's OpenSSL 3 runs the connection, or else the JDK. In both cases `trust` judges the peer's certificates.
public record MutualTls(Side side, CertifiedKey identity, X509TrustManager trust) {
    /// The key exchange that the JDK names to a trust manager in TLS 1.3.
    private static final String KEY_EXCHANGE = "UNKNOWN";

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
            return SslLibrary.isInstalled() ? openWithOpenSsl(plain) : openWithJdk(plain);
        } catch (IOException | RuntimeException failed) {
            plain.close();
            throw failed;
        }
    }

    private Connection openWithOpenSsl(Socket plain) throws IOException {
        var socket = new OpenSslSocket(plain, new SslState());
        try {
            return new Connection(socket, verify(socket.handshake(side, identity)));
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    private X509Certificate verify(List<X509Certificate> chain) throws SSLHandshakeException {
        try {
            switch (side) {
                case CLIENT -> trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), KEY_EXCHANGE);
                case SERVER -> trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), KEY_EXCHANGE);
            }
            return chain.getFirst();
        } catch (CertificateException refused) {
            throw new SSLHandshakeException(refused.getMessage(), refused);
        }
    }

    Connection openWithJdk(Socket plain) throws IOException {
        var socket = (SSLSocket) TlsContexts.of(Optional.of(TlsContexts.keys(List.of(identity))), trust)
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        socket.setUseClientMode(side == Side.CLIENT);
        socket.setNeedClientAuth(true);
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.startHandshake();
        return new Connection(socket, (X509Certificate) socket.getSession().getPeerCertificates()[0]);
    }
}
