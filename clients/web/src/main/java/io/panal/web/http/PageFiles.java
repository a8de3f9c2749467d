package io.panal.web.http;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/// Serves the static files of the built web page. The files are small, so the gzipped content is cached in memory.
public final class PageFiles {
    /// The URL path of the single-page app's HTML, which is also served for client-side routes.
    private static final String INDEX = "/index.html";
    private static final Map<String, String> CONTENT_TYPES_BY_EXTENSION = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "woff2", "font/woff2",
            "txt", "text/plain; charset=utf-8");
    /// The page's Content Security Policy, which forbids loading from other sites and framing by other sites.
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline';"
                    + " img-src 'self' data: blob:; font-src 'self' data:; connect-src 'self'; worker-src 'self' blob:;"
                    + " form-action 'none'; frame-ancestors 'none'; base-uri 'none'";

    /// The web page's static files, by URL path.
    private final Map<String, Path> files;
    /// The gzipped content of each static file requested so far.
    private final Map<Path, byte[]> gzipCache = new HashMap<>();
    /// The text of `index.html`.
    private final String index;

    private PageFiles(Map<String, Path> files, String index) {
        this.index = index;
        this.files = Map.copyOf(files);
    }

    /// Indexes the files of the built page by URL path.
    ///
    /// @param pageDirectory the directory with the built page
    /// @throws IOException if the directory has no `index.html`
    public static PageFiles of(Path pageDirectory) throws IOException {
        if (!Files.exists(pageDirectory.resolve("index.html"))) {
            throw new IOException("the page has not been built: there is no index.html in " + pageDirectory);
        }
        // A walk does not follow links to directories.
        Path directory = pageDirectory.toRealPath();
        Map<String, Path> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            all.filter(Files::isRegularFile).forEach(file -> files.put("/" + directory.relativize(file), file));
        }
        return new PageFiles(files, Files.readString(directory.resolve("index.html")));
    }

    /// Returns the same files with a mark in the HTML, by which the scripts know that people sign in.
    public PageFiles withSignIn() {
        return new PageFiles(files, index.replace("<html", "<html data-served"));
    }

    /// Responds with the requested static file, or with `index.html` for a path that the page routes on the client
    /// side.
    ///
    /// @throws HttpRefusal 404 for a missing file in the root; 405 for methods other than GET and HEAD
    public void respond(Exchange exchange) throws IOException {
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            throw new HttpRefusal(405, "only GET is allowed here");
        }
        boolean isFile = files.containsKey(exchange.path());
        // All files lie in the root. Deeper paths belong to the page, and may end with a name such as `nginx.conf`.
        if (!isFile && exchange.path().contains(".") && exchange.path().lastIndexOf('/') == 0) {
            throw new HttpRefusal(404, "there is no " + exchange.path());
        }
        String name = isFile ? exchange.path() : INDEX;
        Path file = Optional.ofNullable(files.get(name)).orElseThrow();
        exchange.responseHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY);
        exchange.responseHeader("Referrer-Policy", "no-referrer");
        // Except for the page itself, file names contain a hash of their content.
        exchange.responseHeader(
                "Cache-Control", name.equals(INDEX) ? "no-cache" : "public, max-age=31536000, immutable");
        String type = CONTENT_TYPES_BY_EXTENSION.getOrDefault(
                name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
        exchange.responseHeader("Vary", "Accept-Encoding");
        if (name.equals(INDEX)) {
            exchange.respond(200, type, index.getBytes(StandardCharsets.UTF_8));
        } else if (exchange.header("Accept-Encoding").orElse("").contains("gzip")) {
            exchange.responseHeader("Content-Encoding", "gzip");
            byte[] content = cachedGzipOf(file);
            // A stream copies only a part for a slow client, and closing the stream waits for that client.
            try (OutputStream body = exchange.stream(200, type)) {
                body.write(content);
            }
        } else {
            OutputStream body = exchange.stream(200, type);
            Files.copy(file, body);
            body.close();
        }
    }

    /// Returns a static file's gzipped content, which is compressed only on first use.
    private synchronized byte[] cachedGzipOf(Path file) throws IOException {
        byte[] cached = gzipCache.get(file);
        if (cached == null) {
            var bytes = new ByteArrayOutputStream();
            try (var zip = new GZIPOutputStream(bytes)) {
                Files.copy(file, zip);
            }
            cached = bytes.toByteArray();
            gzipCache.put(file, cached);
        }
        return cached;
    }
}
