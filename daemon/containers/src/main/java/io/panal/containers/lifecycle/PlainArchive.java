package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.Interrupts;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Decompresses a client's archive on the fly. As with dockerd, the archive may be plain or compressed with gzip,
/// bzip2, xz or zstd.
///
/// The last three formats need the host's programs. Open the archive under the host's root, or the container's
/// programs would run.
public final class PlainArchive extends FilterInputStream {
    private static final System.Logger LOG = System.getLogger(PlainArchive.class.getName());
    /// The number of leading bytes read to detect the compression format.
    private static final int MAGIC_BYTES_MAX = 6;
    /// The first two bytes of a gzip stream, in hexadecimal.
    private static final String GZIP_MAGIC = "1f8b";
    private static final int BUFFER_BYTES = 1 << 16;
    /// Limits the decompression program's stderr that an error message quotes.
    private static final int STDERR_BYTES_MAX = 500;
    private static final String DAMAGED_MESSAGE = "the compressed archive is damaged or incomplete";

    /// The external process that decompresses bzip2, xz or zstd; empty for gzip and plain archives.
    private final Optional<Decompressor> program;

    private PlainArchive(InputStream plain, Optional<Decompressor> program) {
        super(plain);
        this.program = program;
    }

    /// A compression format with its magic bytes, as a pattern of hexadecimal digits, and the host program that
    /// decompresses the format.
    private enum ExternalFormat {
        BZIP2("425a68", "bzip2", "bzip2"),
        XZ("fd377a585a00", "xz", "xz-utils"),
        // Files of pzstd begin with a frame that readers skip.
        ZSTD("28b52ffd|5.2a4d18", "zstd", "zstd");

        /// Matches the first bytes of a file in this compression format, in hexadecimal.
        private final Pattern magic;
        /// The host command that decompresses this format.
        private final String program;
        /// The package to recommend if the decompression program is missing.
        private final String debianPackage;

        ExternalFormat(String magic, String program, String debianPackage) {
            this.magic = Pattern.compile(magic);
            this.program = program;
            this.debianPackage = debianPackage;
        }
    }

    /// A running decompression process, and the thread that writes the archive to the process's stdin.
    private record Decompressor(ExternalFormat kind, Process process, Thread feeding) {}

    /// Detects an archive's compression by the magic bytes, and opens the uncompressed stream.
    ///
    /// @param archive the input, which stays open; decompression may read beyond the archive's end
    /// @throws IOException if this host lacks the decompression program
    public static PlainArchive of(InputStream archive) throws IOException {
        return open(archive, true);
    }

    /// Opens an archive like [#of], but accepts only gzip as compression. The host's programs for the other
    /// formats would run as root, with as much memory as the archive requests.
    public static PlainArchive ofDeployer(InputStream archive) throws IOException {
        return open(archive, false);
    }

    /// Opens the uncompressed stream, with one of the host's programs if that is needed and allowed.
    private static PlainArchive open(InputStream archive, boolean allowsPrograms) throws IOException {
        var in = new BufferedInputStream(archive, BUFFER_BYTES);
        in.mark(MAGIC_BYTES_MAX);
        String head = HexFormat.of().formatHex(in.readNBytes(MAGIC_BYTES_MAX));
        in.reset();
        if (head.startsWith(GZIP_MAGIC)) {
            try {
                return new PlainArchive(new GZIPInputStream(in, BUFFER_BYTES), Optional.empty());
            } catch (EOFException | ZipException damaged) {
                throw new IOException(DAMAGED_MESSAGE, damaged);
            }
        }
        for (ExternalFormat kind : ExternalFormat.values()) {
            if (kind.magic.matcher(head).lookingAt()) {
                if (!allowsPrograms) {
                    throw ContainersException.invalid(
                            "the daemon unpacks no %s for a deployer: use gzip, or COPY the file and unpack it with RUN"
                                    .formatted(kind.program));
                }
                Decompressor running = start(kind, in);
                return new PlainArchive(running.process().getInputStream(), Optional.of(running));
            }
        }
        return new PlainArchive(in, Optional.empty());
    }

    /// Launches the host's decompression program, with a thread that copies `in` to the program's stdin.
    private static Decompressor start(ExternalFormat kind, InputStream in) throws IOException {
        Process process;
        try {
            process = new ProcessBuilder(kind.program, "-d", "-c").start();
        } catch (IOException missing) {
            throw new IOException(
                    "the archive is compressed with %s, which this host lacks: install it (Debian: apt-get install %s), or send the archive uncompressed"
                            .formatted(kind.program, kind.debianPackage),
                    missing);
        }
        Thread feeding = Thread.ofVirtual().name("archive").start(() -> feed(in, process));
        return new Decompressor(kind, process, feeding);
    }

    /// Copies the compressed archive to the decompression process's stdin, and then closes stdin.
    private static void feed(InputStream in, Process process) {
        try (OutputStream out = process.getOutputStream()) {
            in.transferTo(out);
        } catch (IOException over) {
            // The client has disconnected, or the reader has closed the archive. If its input is incomplete, the
            // program reports an error itself.
            LOG.log(Level.DEBUG, () -> "archive not read completely reason=" + over.getMessage());
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int start, int length) throws IOException {
        int count;
        try {
            count = super.read(bytes, start, length);
        } catch (EOFException | ZipException damaged) {
            throw new IOException(DAMAGED_MESSAGE, damaged);
        }
        if (count < 0 && program.isPresent()) {
            checkExitCode(program.get());
        }
        return count;
    }

    /// Throws if the decompression program has failed, so that part of a corrupt archive is not mistaken for the
    /// whole.
    private static void checkExitCode(Decompressor running) throws IOException {
        try {
            if (running.process().waitFor() != 0) {
                byte[] complaint = running.process().getErrorStream().readNBytes(STDERR_BYTES_MAX);
                throw new IOException(DAMAGED_MESSAGE + ": " + new String(complaint, StandardCharsets.UTF_8).strip());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while an archive was unpacked");
        }
    }

    /// Stops the decompression. Unread bytes remain in the underlying stream, which stays open.
    @Override
    public void close() throws IOException {
        if (program.isPresent()) {
            program.get().process().destroyForcibly();
            super.close();
            Interrupts.runOrReturn(() -> program.get().feeding().join());
        }
    }
}
