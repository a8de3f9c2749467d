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

/// A file with certificates or a key, at one moment: after any change of the file, it is another value.
///
/// @param version inode, size and time of the last change, which `cp -p` cannot set back
record CertificateFile(Path path, Map<String, Object> version) {
    CertificateFile {
        version = Map.copyOf(version);
    }

    /// Empty unless the path leads to a regular file that this user can read.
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

    static List<CertificateFile> distinct(List<Path> paths) {
        Map<Map<String, Object>, CertificateFile> files = new LinkedHashMap<>();
        for (Path path : paths) {
            at(path).ifPresent(file -> files.putIfAbsent(file.version(), file));
        }
        return List.copyOf(files.values());
    }

    /// The entries of a directory, by name; none if it is missing.
    static List<Path> list(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream().sorted().toList();
    }

    /// Comments between the blocks may have any encoding.
    String text() throws IOException {
        return Files.readString(path, StandardCharsets.ISO_8859_1);
    }

    /// Passes over what is no certificate, as Docker does: one bad entry must not cost a bundle's others.
    List<X509Certificate> readCaCertificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (String block : text().split("(?=-----BEGIN )", -1)) {
            found.addAll(parseOrSkip(block));
        }
        return found;
    }

    private static List<X509Certificate> parseOrSkip(String block) {
        try {
            return Pem.certificates(block);
        } catch (IOException _) {
            return List.of();
        }
    }
}
