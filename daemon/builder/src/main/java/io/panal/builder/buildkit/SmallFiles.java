package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.BuildException;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads small text files from an archive: a Dockerfile and its `.dockerignore`.
final class SmallFiles {
    /// The maximum size of a Dockerfile or `.dockerignore`.
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final int SYMLINK_HOPS_MAX = 40;

    /// The content of each regular file, by path in the archive.
    private final Map<String, String> texts = new HashMap<>();
    /// Limits the memory used for the file names and contents of an untrusted archive.
    private final ListBudget budget = new ListBudget();
    /// The target of each symlink, by the symlink's path in the archive.
    private final Map<String, String> links = new HashMap<>();

    /// Loads the text files and symlinks of a tar archive into memory.
    static SmallFiles of(Path archive) throws IOException {
        SmallFiles files = new SmallFiles();
        try (files.budget;
                InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
            TarReader tar = new TarReader(in);
            for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
                files.add(next.get(), tar);
            }
        }
        return files;
    }

    /// Stores a tar entry's text or symlink target in memory. Rejects a file above 1 MiB.
    private void add(TarEntry entry, TarReader tar) throws IOException {
        if (entry.kind() == TarEntry.Kind.FILE) {
            if (entry.sizeBytes() > FILE_BYTES_MAX) {
                throw new BuildException(
                        "%s is too large: %d bytes, and the limit is 1 MiB".formatted(entry.name(), entry.sizeBytes()));
            }
            String text = new String(tar.content().readAllBytes(), StandardCharsets.UTF_8);
            budget.spend(entry.name(), text);
            texts.put(entry.name(), text);
        } else if (entry.kind() == TarEntry.Kind.SYMBOLIC_LINK) {
            budget.spend(entry.name(), entry.name(), entry.link());
            Path from = Path.of("/", entry.name()).resolveSibling(entry.link());
            links.put(entry.name(), from.normalize().toString().substring(1));
        }
    }

    /// Returns the content of a file, following symlinks; empty if the archive has no such file.
    Optional<String> text(String name) {
        String path = name;
        for (int i = 0; i < SYMLINK_HOPS_MAX && links.containsKey(path); i++) {
            path = links.getOrDefault(path, path);
        }
        return Optional.ofNullable(texts.get(path));
    }
}
