package io.panal.builder.dockerfile;

import io.panal.api.Hashes;
import io.panal.images.client.TimedBody;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;

/// Downloads files over HTTP(S), for `ADD` and for remote build contexts.
final class Downloads {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final int REDIRECTS_MAX = 10;
    private static final int FIRST_REDIRECT_STATUS = 300;
    private static final int FIRST_ERROR_STATUS = 400;
    /// The number of downloaded bytes between two checks of the free disk space.
    private static final long DISK_CHECK_INTERVAL_BYTES = 16 << 20;

    private Downloads() {}

    /// The metadata of a downloaded file.
    ///
    /// @param name the last segment of the URL's path
    /// @param modified the server's `Last-Modified` time, or else the Unix epoch, so that a cached result can be
    ///     used
    record Download(String name, Instant modified) {}

    static boolean isHttpUrl(String word) {
        return word.matches("https?://.*");
    }

    /// Downloads a URL into a file within the default limits, and verifies the checksum.
    ///
    /// @param checksum the expected digest, `sha256:` and 64 hexadecimal digits; empty to accept any content
    static Download fetch(String address, String checksum, Path file) throws IOException, InterruptedException {
        return fetch(address, checksum, file, DownloadLimit.of(address));
    }

    /// Downloads a URL into a file within `limit`, and verifies the SHA-256 digest unless `checksum` is empty.
    static Download fetch(String address, String checksum, Path file, DownloadLimit limit)
            throws IOException, InterruptedException {
        URI uri;
        try {
            uri = URI.create(address);
        } catch (IllegalArgumentException wrong) {
            throw new BuildException("invalid address %s: %s".formatted(address, wrong.getMessage()));
        }
        String path = uri.getPath() == null ? "" : uri.getPath();
        String name = path.substring(path.lastIndexOf('/') + 1);
        try (var client = new WebClient(OutboundSettings.ofProcess(), CONNECT_TIMEOUT)) {
            HttpResponse<InputStream> response = sendFollowingRedirects(client, uri, !checksum.isEmpty());
            try (InputStream body = response.body()) {
                if (response.statusCode() >= FIRST_ERROR_STATUS) {
                    throw new BuildException(
                            "invalid response status %d of %s".formatted(response.statusCode(), address));
                }
                if (response.statusCode() >= FIRST_REDIRECT_STATUS) {
                    throw new BuildException(
                            "%s redirects too often, or from HTTPS to HTTP (status %d): use the file's final address, or ADD --checksum"
                                    .formatted(address, response.statusCode()));
                }
                String digest = "sha256:" + write(body, file, limit);
                if (!checksum.isEmpty() && !checksum.equals(digest)) {
                    throw new BuildException("digest mismatch %s: %s".formatted(digest, checksum));
                }
            }
            return new Download(
                    name.isEmpty() ? "download" : name,
                    parseLastModified(
                            response.headers().firstValue("Last-Modified").orElse("")));
        } catch (BuildException known) {
            throw known;
        } catch (IOException | IllegalArgumentException failed) {
            throw new BuildException("cannot fetch %s: %s"
                    .formatted(address, Objects.requireNonNullElse(failed.getMessage(), failed.toString())));
        }
    }

    /// Sends a GET request and follows redirects, but from HTTPS to HTTP only if a checksum protects the content.
    private static HttpResponse<InputStream> sendFollowingRedirects(WebClient client, URI first, boolean hasChecksum)
            throws IOException, InterruptedException {
        URI uri = first;
        for (int hop = 0; ; hop++) {
            HttpResponse<InputStream> response = client.send(
                    HttpRequest.newBuilder(uri)
                            .timeout(DownloadLimit.IDLE_TIMEOUT)
                            .build(),
                    WebClient.Trust.SYSTEM,
                    _ -> new TimedBody(DownloadLimit.IDLE_TIMEOUT),
                    () -> false);
            Optional<URI> next = WebClient.redirect(response)
                    .map(uri::resolve)
                    .filter(to -> "https".equals(to.getScheme())
                            || (hasChecksum && "http".equals(to.getScheme()))
                            || response.uri().getScheme().equals(to.getScheme()));
            if (next.isEmpty() || hop == REDIRECTS_MAX) {
                return response;
            }
            response.body().close();
            uri = next.get();
        }
    }

    /// Copies a stream into a file within the download limits, and returns the hexadecimal SHA-256 of the bytes.
    static String write(InputStream body, Path file, DownloadLimit limit) throws IOException {
        MessageDigest hash = Hashes.sha256();
        try (var out = Files.newOutputStream(file)) {
            byte[] piece = new byte[1 << 16];
            long bytes = 0;
            for (int count = body.read(piece); count >= 0; count = body.read(piece)) {
                // True about once in 16 MiB.
                if (bytes % DISK_CHECK_INTERVAL_BYTES < piece.length) {
                    limit.checkFreeSpace(file);
                }
                bytes += count;
                limit.check(bytes);
                hash.update(piece, 0, count);
                out.write(piece, 0, count);
            }
        }
        return HexFormat.of().formatHex(hash.digest());
    }

    private static Instant parseLastModified(String date) {
        try {
            return date.isEmpty()
                    ? Instant.EPOCH
                    : ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toInstant();
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }
}
