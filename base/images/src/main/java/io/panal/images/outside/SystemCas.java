package io.panal.images.outside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the files with the CA certificates that this host trusts: one bundle, and all files in the certificate
/// directories.
///
/// Source: the locations that Go's `crypto/x509`, and therefore dockerd, searches on Linux.
final class SystemCas {
    /// The environment variable that overrides the path of the system's CA bundle.
    static final String FILE_VARIABLE = "SSL_CERT_FILE";
    /// The environment variable that overrides the system's CA directories.
    static final String DIRECTORIES_VARIABLE = "SSL_CERT_DIR";

    /// The CA bundle paths of common Linux distributions; the first readable file is used.
    private static final List<String> DEFAULT_BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/pki/tls/cacert.pem",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/ssl/cert.pem");
    /// The colon-separated CA directories used without `SSL_CERT_DIR`.
    private static final String DEFAULT_DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";

    /// The candidate paths of the CA bundle; the first readable file is used.
    private final List<String> bundles;
    /// The directories whose files are all read as trusted CA certificates.
    private final List<String> directories;

    SystemCas(Map<String, String> environment) {
        String file = environment.getOrDefault(FILE_VARIABLE, "");
        String named = environment.getOrDefault(DIRECTORIES_VARIABLE, "");
        bundles = file.isEmpty() ? DEFAULT_BUNDLES : List.of(file);
        directories = Stream.of((named.isEmpty() ? DEFAULT_DIRECTORIES : named).split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .toList();
    }

    /// Returns the current versions of the host's CA files. A file appears once, however many links point to the
    /// file.
    List<CertificateFile> files() throws IOException {
        List<Path> paths = new ArrayList<>();
        bundles.stream().map(Path::of).filter(Files::isReadable).findFirst().ifPresent(paths::add);
        for (String name : directories) {
            Path directory = Path.of(name);
            if (Files.isReadable(directory)) {
                paths.addAll(CertificateFile.list(directory));
            }
        }
        return CertificateFile.distinct(paths);
    }
}
