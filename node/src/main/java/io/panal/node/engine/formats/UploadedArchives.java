package io.panal.node.engine.formats;

import io.panal.containers.lifecycle.PlainArchive;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Stores the archives that clients upload in this daemon's own directory, which no other daemon cleans up.
///
/// @param root a directory on disk, because `/tmp` is in memory on many hosts
public record UploadedArchives(Path root) {
    /// Creates a temporary directory in which the archive file does not exist yet.
    public UploadedArchive createEmpty() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(root), "archive-");
        return new UploadedArchive(directory, directory.resolve("archive.tar"));
    }

    /// Decompresses a request body into a new temporary directory. The caller must close the result.
    public UploadedArchive store(InputStream body) throws IOException {
        UploadedArchive upload = createEmpty();
        try (InputStream in = PlainArchive.of(body);
                OutputStream out = Files.newOutputStream(upload.archive())) {
            in.transferTo(out);
        } catch (IOException | RuntimeException failed) {
            upload.close();
            throw failed;
        }
        return upload;
    }

    /// Deletes the archives that a killed daemon has left behind. Call this method before creating the first
    /// archive.
    public void clear() throws IOException {
        FileTrees.delete(root);
    }
}
