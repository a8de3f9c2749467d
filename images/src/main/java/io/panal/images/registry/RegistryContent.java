package io.panal.images.registry;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.nio.file.Path;

/// Stores content once for all repositories. It is thread-safe.
public interface RegistryContent {
    /// The file with this content. It exists as long as the content is kept, and must only be read.
    Path file(Digest digest);

    /// Stores content that is checked and durably on disk; it may exist already.
    ///
    /// @param draft its file, which now belongs to the store
    void store(Path draft, Digest digest) throws IOException;

    /// No repository uses this content any more.
    void drop(Digest digest) throws IOException;
}
