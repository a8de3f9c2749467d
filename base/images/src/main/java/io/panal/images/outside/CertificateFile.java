package io.panal.images.outside;

import io.panal.kernel.crypto.Pem;
import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Identifies one version of a file with certificates or a key. Any change of the file gives an unequal value.
///
/// @param version the file's inode, size and ctime, which `cp -p` cannot set back
record CertificateFile(Path path, Map<String, Object> version) {
    CertificateFile {
        version = Map.copyOf(version);
    }

    /// Captures a certificate or key file's path and metadata, so that a later change of the file can be detected.
    /// Returns empty unless `path` leads to a readable regular file.
    static Optional<CertificateFile> at(Path path) {
        try {
            Map<String, Object> version = Files.readAttributes(path, "unix:isRegularFile,dev,ino,size,ctime");
            return Boolean.TRUE.equals(version.get("isRegularFile")) && Files.isReadable(path)
                    ? Optional.of(new CertificateFile(path, version))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the readable regular files among `paths`, without duplicates that are links to the same inode.
    static List<CertificateFile> distinct(List<Path> paths) {
        Map<Map<String, Object>, CertificateFile> files = new LinkedHashMap<>();
        for (Path path : paths) {
            at(path).ifPresent(file -> files.putIfAbsent(file.version(), file));
        }
        return List.copyOf(files.values());
    }

    /// Returns the entries of a directory, sorted by name; empty if the directory is missing.
    static List<Path> list(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream().sorted().toList();
    }

    /// Reads the file as ISO 8859-1, because comments between the PEM blocks may have any encoding.
    String text() throws IOException {
        return Files.readString(path, StandardCharsets.ISO_8859_1);
    }

    /// Parses the CA certificates in the file, and skips invalid PEM blocks, as Docker does. One bad entry must
    /// not invalidate the rest of a bundle.
    List<X509Certificate> readCaCertificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (String block : text().split("(?=-----BEGIN )", -1)) {
            found.addAll(parseOrSkip(block));
        }
        return found;
    }

    /// Parses the certificates in a PEM block; returns an empty list if the block is invalid.
    private static List<X509Certificate> parseOrSkip(String block) {
        try {
            return Pem.certificates(block);
        } catch (IOException _) {
            return List.of();
        }
    }
}
