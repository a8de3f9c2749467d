package io.panal.kernel.crypto;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/// Performs a client's TLS handshake quickly in a newly started JVM, in which no code is JIT-compiled yet.
///
/// Avoids three steps that take two thirds of the JDK's handshake: generating a key for each family of curves,
/// computing a curve's table at first use, and loading all public CAs to verify a host name.
public final class ColdStartHandshake {
    /// The preferred elliptic curve, P-256, whose tables are precomputed before the handshake.
    private static final String CURVE = "secp256r1";
    /// The elliptic curves that the handshake offers. All belong to one family, because the JDK generates a key
    /// for each family.
    private static final String[] CURVES = {CURVE, "secp384r1", "secp521r1"};

    private ColdStartHandshake() {}

    /// Speeds up the first TLS handshake, by precomputing the JDK's table for the curve P-256 on a background
    /// thread. Call this method before reading the certificates and connecting.
    public static void prepare() {
        Thread.ofPlatform().daemon().name("curve").start(ColdStartHandshake::warmUpCurve);
    }

    /// Generates a throwaway P-256 key, so that the JDK computes the curve's table before the TLS handshake.
    private static void warmUpCurve() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has this curve", impossible);
        }
    }

    /// Starts TLS on a connected socket, and accepts any server that the context trusts, without verifying the
    /// host name.
    ///
    /// @param ciphers the cipher suites to offer; empty for the JDK's
    public static SSLSocket connectWithoutHostCheck(SSLContext context, Socket plain, String host, List<String> ciphers)
            throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setNamedGroups(CURVES);
        if (!ciphers.isEmpty()) {
            parameters.setCipherSuites(ciphers.toArray(String[]::new));
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /// Starts TLS on a connected socket, and verifies that the server's certificate is valid for the host.
    ///
    /// @param host a DNS name or an IP address
    /// @throws SSLPeerUnverifiedException if the certificate is for other names, with the docker client's message
    public static SSLSocket connect(SSLContext context, Socket plain, String host) throws IOException {
        return connect(context, plain, host, List.of());
    }

    /// Starts TLS like [#connect(SSLContext, Socket, String)], with a choice of ciphers.
    ///
    /// @param ciphers the cipher suites to offer; empty for the JDK's
    public static SSLSocket connect(SSLContext context, Socket plain, String host, List<String> ciphers)
            throws IOException {
        SSLSocket socket = connectWithoutHostCheck(context, plain, host, ciphers);
        var serverCertificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        HostNames names = HostNames.of(serverCertificate);
        if (!names.matches(host)) {
            socket.close();
            throw new SSLPeerUnverifiedException(
                    "tls: failed to verify certificate: x509: " + names.mismatchMessage(host));
        }
        return socket;
    }
}
