package io.panal.containers.logs;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The older files of a log with the option `compress`. They are in gzip and end with `.gz`, as in Docker.
final class CompressedFiles {
    /// All logs share one thread, so that compression takes at most one processor and never delays a container.
    static final Executor THREAD = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("log-compression").daemon().factory());

    private static final int BUFFER_BYTES = 64 << 10;

    private CompressedFiles() {}

    static Path compressedPath(Path plain) {
        return plain.resolveSibling(plain.getFileName() + ".gz");
    }

    /// Returns when the bytes are on the disk. Closes `compressed`.
    static void compress(FileChannel plain, FileChannel compressed) throws IOException {
        try (var out = new GZIPOutputStream(Channels.newOutputStream(compressed), BUFFER_BYTES)) {
            Channels.newInputStream(plain).transferTo(out);
            out.finish();
            compressed.force(false);
        }
    }

    /// Returns the content in a file without a name, because readers jump about in it. Closes `compressed`.
    ///
    /// @param directory its file system holds that file until the caller closes it
    static FileChannel decompress(FileChannel compressed, Path directory) throws IOException {
        try (compressed;
                var in = new GZIPInputStream(Channels.newInputStream(compressed), BUFFER_BYTES)) {
            var plain = FileChannel.open(
                    directory.resolve(UUID.randomUUID() + ".tmp"), CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE);
            try {
                in.transferTo(Channels.newOutputStream(plain));
                return plain;
            } catch (IOException failed) {
                plain.close();
                throw failed;
            }
        }
    }
}
