package io.panal.builder.dockerfile;

import io.panal.api.Hashes;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;

/// Compares a directory in two images, by the names and contents of its files.
public final class ChangedFiles {
    private ChangedFiles() {}

    /// Returns whether the images differ below a directory.
    public static boolean exist(StoredImage previous, StoredImage next, String directory, Build.Environment environment)
            throws IOException {
        return !StageCopies.chainId(previous).equals(StageCopies.chainId(next))
                && !MessageDigest.isEqual(hash(previous, directory, environment), hash(next, directory, environment));
    }

    private static byte[] hash(StoredImage image, String directory, Build.Environment environment) throws IOException {
        Path archive = Files.createTempFile(environment.scratch(), "compared-", "");
        MessageDigest hash = Hashes.sha256();
        try {
            new StepImages(environment).exportFiles(image, List.of(directory), archive);
            try (FileSet files = FileSet.open(archive)) {
                for (Map.Entry<String, FileSet.IndexedEntry> file :
                        files.listBelow("").entrySet()) {
                    if (!files.isDirectory(file.getKey())) {
                        hash.update((file.getKey() + "\0").getBytes(StandardCharsets.UTF_8));
                        files.updateHash(hash, file.getValue());
                    }
                }
            }
        } finally {
            Files.deleteIfExists(archive);
        }
        return hash.digest();
    }
}
