package io.panal.images.outside;

import io.panal.images.reference.Reference;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;

/// A snapshot of one registry's directory in `certs.d`: CA certificates in `*.crt`, and client certificates in
/// `NAME.cert` with `NAME.key`.
record RegistryCertificates(List<CertificateFile> caFiles, List<Pair> clients) {
    /// The value for a registry without any files in `certs.d`.
    static final RegistryCertificates NONE = new RegistryCertificates(List.of(), List.of());

    RegistryCertificates {
        caFiles = List.copyOf(caFiles);
        clients = List.copyOf(clients);
    }

    /// The files of a TLS client certificate and the matching private key.
    record Pair(CertificateFile chain, CertificateFile key) {}

    /// Returns a registry's directory in `certs.d`. The directory is named like the host in image names, with a
    /// port only if the image name has a port.
    static Path directory(Path root, URI registry) {
        Path directory = root.resolve(registry.getHost() + (registry.getPort() < 0 ? "" : ":" + registry.getPort()));
        boolean isHub = directory.endsWith(Reference.DEFAULT_HOST) && !Files.exists(directory);
        return isHub ? root.resolve(Reference.DEFAULT_DOMAIN) : directory;
    }

    /// Lists the CA files and client certificates in a registry's directory.
    ///
    /// @throws SettingsException if a file is unreadable, or a certificate or key lacks its counterpart
    static RegistryCertificates scan(Path directory) throws IOException {
        List<CertificateFile> caFiles = new ArrayList<>();
        List<Pair> clients = new ArrayList<>();
        for (Path path : CertificateFile.list(directory)) {
            String name = path.getFileName().toString();
            Path chain = directory.resolve(name.replaceFirst("\\.key$", ".cert"));
            Path key = directory.resolve(name.replaceFirst("\\.cert$", ".key"));
            if (name.endsWith(".crt")) {
                caFiles.add(requireReadableFile(path));
            } else if (!Files.exists(key) && name.endsWith(".cert")) {
                throw new SettingsException(
                        "missing key %s for client certificate %s. CA certificates must use the extension .crt"
                                .formatted(key.getFileName(), path));
            } else if (!Files.exists(chain) && name.endsWith(".key")) {
                throw new SettingsException(
                        "missing client certificate %s for key %s".formatted(chain.getFileName(), path));
            } else if (name.endsWith(".cert")) {
                clients.add(new Pair(requireReadableFile(chain), requireReadableFile(key)));
            }
        }
        return new RegistryCertificates(caFiles, clients);
    }

    /// Returns the current version of a certificate or key file; throws unless the file is readable.
    private static CertificateFile requireReadableFile(Path path) throws SettingsException {
        return CertificateFile.at(path)
                .orElseThrow(() -> new SettingsException(path + " is not a readable file: replace or remove it"));
    }

    /// Loads the client certificates into a key manager, which presents the certificate whose CA the server
    /// requests; empty without client certificates.
    Optional<KeyManager> keys() throws IOException {
        List<TlsContexts.CertifiedKey> entries = new ArrayList<>();
        for (Pair pair : clients) {
            try {
                entries.add(loadClientCertificate(pair));
            } catch (IOException unusable) {
                throw new SettingsException(
                        "cannot use the client certificate %s with %s: %s"
                                .formatted(
                                        pair.chain().path(), pair.key().path().getFileName(), unusable.getMessage()),
                        unusable);
            }
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(TlsContexts.keys(entries));
    }

    /// Reads a PEM certificate chain and private key, and verifies that the key matches.
    private static TlsContexts.CertifiedKey loadClientCertificate(Pair pair) throws IOException {
        List<X509Certificate> chain = Pem.certificates(pair.chain().text());
        if (chain.isEmpty()) {
            throw new IOException("the file contains no certificate in PEM form");
        }
        PrivateKey key = Pem.key(pair.key().text());
        if (!TlsContexts.isKeyPair(key, chain.getFirst().getPublicKey())) {
            throw new IOException("private key does not match public key");
        }
        return new TlsContexts.CertifiedKey(chain, key);
    }
}
