package io.panal.node.engine.formats;

import io.panal.builder.buildkit.Builds;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Path;

/// A client's archive on this host's disk, decompressed, until it is closed. [UploadedArchives] creates them.
public record UploadedArchive(Path directory, Path archive) implements Builds.TemporaryDirectory {
    @Override
    public void close() throws IOException {
        FileTrees.delete(directory);
    }
}
