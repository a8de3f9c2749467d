package io.panal.kernel.crypto;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/// Creates the JDK's TLS contexts, key managers and trust managers from keys and certificates.
public final class TlsContexts {
    /// The empty password of the in-memory key stores.
    private static final char[] NO_PASSWORD = {};

    private TlsContexts() {}

    /// A private key with the matching certificate chain.
    ///
    /// @param chain the certificates, beginning with the key's own certificate
    public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
        public CertifiedKey {
            chain = List.copyOf(chain);
        }
    }

    /// Creates a TLS context from a key manager and a trust manager.
    ///
    /// @param keys the certificates to present; empty to present none
    public static SSLContext of(Optional<KeyManager> keys, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.stream().toArray(KeyManager[]::new), new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has TLS", impossible);
        }
    }

    /// Creates a key manager that presents the certificate chain of one PEM file, with the private key of another.
    public static KeyManager keys(Path chain, Path key) throws IOException {
        return keys(Pem.certificates(chain), Pem.key(Files.readString(key, StandardCharsets.ISO_8859_1)));
    }

    /// Like [#keys(Path, Path)], for a user's files: checks that they belong together, and names a wrong one.
    public static KeyManager checkedKeys(Path chain, Path key) throws IOException {
        List<X509Certificate> certificates = Pem.certificates(chain);
        String text = Files.readString(key, StandardCharsets.ISO_8859_1);
        PrivateKey privateKey;
        try {
            privateKey = Pem.key(text);
        } catch (IOException unusable) {
            throw new IOException(key + ": " + unusable.getMessage(), unusable);
        }
        if (!isKeyPair(privateKey, certificates.getFirst().getPublicKey())) {
            throw new IOException("the private key %s does not match the certificate %s".formatted(key, chain));
        }
        return keys(certificates, privateKey);
    }

    /// Returns whether a private key matches a certificate's public key, by signing and verifying. With the wrong
    /// key, the server would close the connection without an explanation.
    public static boolean isKeyPair(PrivateKey key, PublicKey certified) {
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "RSA" -> "SHA256withRSA";
                        case "EC" -> "SHA256withECDSA";
                        default -> key.getAlgorithm();
                    });
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /// Creates a key manager that presents one certificate chain with the matching private key.
    public static KeyManager keys(List<X509Certificate> chain, PrivateKey key) throws IOException {
        return keys(List.of(new CertifiedKey(chain, key)));
    }

    /// Creates a key manager that presents the entry whose CA the peer requests.
    ///
    /// @throws IOException if a key cannot be used for TLS
    public static KeyManager keys(List<CertifiedKey> entries) throws IOException {
        try {
            KeyStore store = emptyStore();
            for (CertifiedKey entry : entries) {
                X509Certificate[] chain = entry.chain().toArray(X509Certificate[]::new);
                store.setKeyEntry("own-" + store.size(), entry.key(), NO_PASSWORD, chain);
            }
            var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return factory.getKeyManagers()[0];
        } catch (GeneralSecurityException refused) {
            throw new IOException("the key cannot be used for TLS: " + refused.getMessage(), refused);
        }
    }

    /// Creates a trust manager that accepts the certificates that chain to any of the root CAs.
    public static X509TrustManager trusting(List<X509Certificate> roots) {
        try {
            KeyStore store = emptyStore();
            for (X509Certificate root : roots) {
                store.setCertificateEntry("root-" + store.size(), root);
            }
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("could not hold the trusted roots in memory", impossible);
        }
    }

    /// Creates a trust manager that accepts any certificate.
    ///
    /// Meant only for cases that the user has requested (insecure registries, and `--tls` without `--tlsverify`),
    /// and for a server that looks up each client's key itself.
    public static TrustManager trustingAnyone() {
        return new TrustAll();
    }

    /// Creates an empty in-memory key store of the type JKS. The default type PKCS12 would encrypt each key in ten
    /// thousand rounds, which takes longer than a handshake.
    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, NO_PASSWORD);
        return store;
    }

    /// A trust manager that accepts every client and server certificate without any check.
    private static final class TrustAll extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
