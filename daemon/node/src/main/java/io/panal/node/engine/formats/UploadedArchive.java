package io.panal.node.engine.formats;

import io.panal.builder.buildkit.Builds;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Path;

/// A tar archive that a client has uploaded, stored decompressed in a temporary directory that [#close] deletes.
/// Created by [UploadedArchives].
public record UploadedArchive(Path directory, Path archive) implements Builds.TemporaryDirectory {
    @Override
    public void close() throws IOException {
        FileTrees.delete(directory);
    }
}
