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

/// Compresses and decompresses rotated log files for the option `compress`. The files use gzip and end with `.gz`,
/// as in Docker.
final class CompressedFiles {
    /// The single thread that compresses all logs, so that compression takes at most one CPU and never delays a
    /// container.
    static final Executor THREAD = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("log-compression").daemon().factory());

    private static final int BUFFER_BYTES = 64 << 10;

    private CompressedFiles() {}

    /// Returns a log file's path with `.gz` appended.
    static Path compressedPath(Path plain) {
        return plain.resolveSibling(plain.getFileName() + ".gz");
    }

    /// Writes a gzip copy of a log file, then fsyncs and closes `compressed`.
    static void compress(FileChannel plain, FileChannel compressed) throws IOException {
        try (var out = new GZIPOutputStream(Channels.newOutputStream(compressed), BUFFER_BYTES)) {
            Channels.newInputStream(plain).transferTo(out);
            out.finish();
            compressed.force(false);
        }
    }

    /// Decompresses a log file into an anonymous temporary file, because readers need random access. Closes
    /// `compressed`.
    ///
    /// @param directory the directory whose file system holds the temporary file until closed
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
