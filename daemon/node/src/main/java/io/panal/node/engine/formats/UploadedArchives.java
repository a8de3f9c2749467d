package io.panal.node.engine.formats;

import io.panal.builder.dockerfile.BuildLimit;
import io.panal.containers.lifecycle.PlainArchive;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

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

    /// Stores a deployer's build context like [#store], within the limits for deployers.
    public UploadedArchive storeOfDeployer(InputStream body) throws IOException {
        UploadedArchive upload = createEmpty();
        try (InputStream in = PlainArchive.ofDeployer(body);
                FileChannel out =
                        FileChannel.open(upload.archive(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            // Unlike a file's stream, a channel fails when the build is interrupted.
            OutputStream file = Channels.newOutputStream(out);
            byte[] buffer = new byte[1 << 16];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                BuildLimit.CONTEXT_BYTES.require(out.position() + count);
                file.write(buffer, 0, count);
            }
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
