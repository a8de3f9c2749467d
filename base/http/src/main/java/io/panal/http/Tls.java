package io.panal.http;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The files that configure a TLS socket, as in docker's `--tlscacert`, `--tlscert` and `--tlskey`.
///
/// @param authority the PEM file of the CA that signs client certificates, which are then required; empty accepts
///     any client
/// @param certificate the PEM file of the server's certificate chain
/// @param key the PEM file of the server's private key
public record Tls(Optional<Path> authority, Path certificate, Path key) {

    /// Loads the PEM files into a server TLS context.
    ///
    /// Uses only the JDK, because Netty's builder tests a sample key and loads all of Bouncy Castle for the test.
    ///
    /// @throws IOException if a file is unreadable or has the wrong content
    SslContext context() throws IOException {
        return context(
                TlsContexts.checkedKeys(certificate, key),
                authority.isPresent() ? Pem.certificates(authority.get()) : List.of());
    }

    /// Creates a server TLS context from a key in memory, without client authentication.
    static SslContext context(PrivateKey key, X509Certificate certificate) throws IOException {
        return context(TlsContexts.keys(List.of(certificate), key), List.of());
    }

    /// Creates a server TLS context that accepts any client certificate, or none.
    ///
    /// The handshake lists no accepted issuers, because the docker client would then withhold its certificate.
    static SslContext contextForAnyKey(TlsContexts.CertifiedKey serverKey) throws IOException {
        return context(TlsContexts.keys(List.of(serverKey)), TlsContexts.trustingAnyone(), ClientAuth.OPTIONAL);
    }

    /// Creates a server TLS context that requires client certificates signed by `clientCas`, unless that list is
    /// empty.
    private static SslContext context(KeyManager keys, List<X509Certificate> clientCas) {
        return context(
                keys, TlsContexts.trusting(clientCas), clientCas.isEmpty() ? ClientAuth.NONE : ClientAuth.REQUIRE);
    }

    /// Creates a Netty server context for TLS 1.2 and 1.3, with the given client authentication.
    private static SslContext context(KeyManager keys, TrustManager trust, ClientAuth clients) {
        SSLContext context = TlsContexts.of(Optional.of(keys), trust);
        List<String> ciphers = new ArrayList<>(wrap(context, null, clients).cipherSuites());
        // The last choice, for a client whose AES is slow.
        ciphers.add("TLS_CHACHA20_POLY1305_SHA256");
        return wrap(context, ciphers, clients);
    }

    /// Wraps a JDK context for Netty.
    ///
    /// @param ciphers the cipher suites in order of preference; null for Netty's default
    private static SslContext wrap(SSLContext context, @Nullable List<String> ciphers, ClientAuth clients) {
        return new JdkSslContext(
                context,
                false,
                ciphers,
                IdentityCipherSuiteFilter.INSTANCE,
                null,
                clients,
                new String[] {"TLSv1.3", "TLSv1.2"},
                false);
    }
}
