package io.panal.kernel.crypto;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/// A client's TLS handshake in a new process, in which no code is compiled yet.
///
/// Avoids three things that take two thirds of the JDK's handshake: creating a key for each family of curves,
/// computing a curve's table at its first use, and reading all public authorities to check a host name.
public final class ColdStartHandshake {
    private static final String CURVE = "secp256r1";
    /// Only one family, because the JDK creates a key for each.
    private static final String[] CURVES = {CURVE, "secp384r1", "secp521r1"};

    private ColdStartHandshake() {}

    /// Computes the curve's table in another thread. Call this before reading the certificates and connecting.
    public static void prepare() {
        Thread.ofPlatform().daemon().name("curve").start(ColdStartHandshake::warmUpCurve);
    }

    private static void warmUpCurve() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has this curve", impossible);
        }
    }

    /// Encrypts a connection to any server that the context trusts, without checking its name.
    public static SSLSocket connectWithoutHostCheck(SSLContext context, Socket plain, String host) throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setNamedGroups(CURVES);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /// Encrypts a connection to a server whose certificate contains the host's name.
    ///
    /// @param host a name or an address
    /// @throws SSLPeerUnverifiedException if the certificate is for other names, with the docker client's message
    public static SSLSocket connect(SSLContext context, Socket plain, String host) throws IOException {
        SSLSocket socket = connectWithoutHostCheck(context, plain, host);
        var serverCertificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        HostNames names = HostNames.of(serverCertificate);
        if (!names.matches(host)) {
            socket.close();
            throw new SSLPeerUnverifiedException("tls: failed to verify certificate: x509: " + names.mismatchMessage(host));
        }
        return socket;
    }
}
