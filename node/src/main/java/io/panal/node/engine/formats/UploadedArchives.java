package io.panal.node.engine.formats;

import io.panal.containers.lifecycle.PlainArchive;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Stores clients' archives in the daemon's own directory, which no other daemon cleans up.
///
/// @param root directory on a disk; `/tmp` is in memory on many hosts
public record UploadedArchives(Path root) {
    /// Creates a directory for files, without an archive.
    public UploadedArchive createEmpty() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(root), "archive-");
        return new UploadedArchive(directory, directory.resolve("archive.tar"));
    }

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

    /// Removes what a killed daemon left. Call it before creating the first archive.
    public void clear() throws IOException {
        FileTrees.delete(root);
    }
}
