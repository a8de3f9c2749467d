package io.panal.http;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// The files for a TLS socket, as in docker's `--tlscacert`, `--tlscert` and `--tlskey`.
///
/// @param authority PEM of the authority that signs clients' certificates, which are then required; empty
///   accepts any client
/// @param certificate PEM of the server's certificate chain
/// @param key PEM (PKCS#8) of its key
public record Tls(Optional<Path> authority, Path certificate, Path key) {
    /// For key stores that exist only in memory.
    private static final char[] NO_PASSWORD = {};

    /// Uses only the JDK: Netty's builder tests a sample key and loads all of Bouncy Castle for it.
    ///
    /// @throws IOException if a file is unreadable or has the wrong content
    SslContext context() throws IOException {
        try {
            return context(identity(), authorities(), authority.isPresent() ? ClientAuth.REQUIRE : ClientAuth.NONE);
        } catch (GeneralSecurityException refused) {
            throw new IOException("the TLS files do not match: " + refused.getMessage(), refused);
        }
    }

    /// For a server with a key in memory, without client certificates.
    static SslContext context(PrivateKey key, X509Certificate certificate) throws IOException {
        try {
            KeyStore store = empty();
            store.setKeyEntry("server", key, NO_PASSWORD, new X509Certificate[] {certificate});
            return context(store, empty(), ClientAuth.NONE);
        } catch (GeneralSecurityException refused) {
            throw new IOException("the key cannot be used for TLS: " + refused.getMessage(), refused);
        }
    }

    private static SslContext context(KeyStore identity, KeyStore authorities, ClientAuth clients)
            throws GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, NO_PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new JdkSslContext(
                context,
                false,
                null,
                IdentityCipherSuiteFilter.INSTANCE,
                null,
                clients,
                new String[] {"TLSv1.3", "TLSv1.2"},
                false);
    }

    private KeyStore identity() throws IOException, GeneralSecurityException {
        KeyStore store = empty();
        X509Certificate[] chain = certificates(certificate).toArray(X509Certificate[]::new);
        store.setKeyEntry("server", Pem.key(Files.readString(key)), NO_PASSWORD, chain);
        return store;
    }

    private KeyStore authorities() throws IOException, GeneralSecurityException {
        KeyStore store = empty();
        if (authority.isPresent()) {
            for (X509Certificate trusted : certificates(authority.orElseThrow())) {
                store.setCertificateEntry("authority-" + store.size(), trusted);
            }
        }
        return store;
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = Pem.certificates(Files.readString(file));
        if (found.isEmpty()) {
            throw new IOException("no CERTIFICATE block in " + file);
        }
        return found;
    }

    /// The default type PKCS12 would encrypt the key in ten thousand rounds at each start.
    private static KeyStore empty() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        KeyStore.@Nullable LoadStoreParameter fresh = null;
        store.load(fresh);
        return store;
    }
}
