package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.PlainArchive;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// Converts a git repository, a URL or an upload to a build context archive. Only git unpacks the files on this
/// host.
public final class RemoteContexts {
    /// The number of leading bytes examined to distinguish a tar archive from a plain Dockerfile.
    private static final int HEADER_BYTES = 512;

    private RemoteContexts() {}

    /// A request to fetch a build context from a URL or git repository.
    ///
    /// @param dockerfile the file name for a download that is not an archive
    /// @param keepsHistory whether to keep a repository's `.git` directory
    public record Request(String address, String dockerfile, boolean keepsHistory) {}

    /// Returns whether a context address is an HTTP(S) URL or a git repository.
    public static boolean isRemote(String address) {
        return Downloads.isHttpUrl(address) || repository(address).isPresent();
    }

    /// Parses a git address, including the shorthand `github.com/...`; empty for other addresses.
    private static Optional<Repositories.Address> repository(String address) {
        return Repositories.parseAddress(
                address.replaceFirst("^(github\\.com/[^#]+?)(\\.git)?(#|$)", "https://$1.git$3"));
    }

    /// Clones or downloads a remote build context into a tar archive.
    ///
    /// @param secrets the client's SSH agent and tokens, for private repositories
    /// @param archive the uncompressed archive to write
    public static void fetch(Request request, Build.SecretProvider secrets, Path archive)
            throws IOException, InterruptedException {
        Optional<Repositories.Address> repository = repository(request.address());
        if (repository.isPresent()) {
            Repositories.fetch(repository.get(), request.keepsHistory(), "", secrets, archive);
            return;
        }
        if (!Downloads.isHttpUrl(request.address())) {
            throw new BuildException("remoteURL (%s) could not be recognized as URL".formatted(request.address()));
        }
        Path download = archive.resolveSibling(archive.getFileName() + ".download");
        try {
            var _ = Downloads.fetch(request.address(), "", download);
            convert(download, request.dockerfile(), archive);
        } finally {
            Files.deleteIfExists(download);
        }
    }

    /// Converts a received file to an uncompressed context archive. A text file is treated as a Dockerfile, and
    /// becomes the only file of the context.
    public static void convert(Path sent, String dockerfile, Path archive) throws IOException {
        try (InputStream file = Files.newInputStream(sent);
                InputStream plain = new BufferedInputStream(PlainArchive.of(file))) {
            plain.mark(HEADER_BYTES);
            boolean isArchive = new String(plain.readNBytes(HEADER_BYTES), StandardCharsets.ISO_8859_1).contains("\0");
            plain.reset();
            if (isArchive) {
                // A small download may unpack to any size.
                var _ = Downloads.write(plain, archive, DownloadLimit.of("the context"));
                return;
            }
            byte[] text = plain.readNBytes(Builder.LARGEST_TEXT_BYTES + 1);
            try (OutputStream out = Files.newOutputStream(archive)) {
                TarWriter tar = new TarWriter(out);
                tar.add(
                        TarEntry.file(
                                FileNames.clean(dockerfile), 0600, TarEntry.Owner.ROOT, Instant.EPOCH, text.length),
                        new ByteArrayInputStream(text));
                tar.finish();
            }
        }
    }
}
