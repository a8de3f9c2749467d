package io.panal.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.client.engine.DockerContexts;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.images.archive.TarReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipInputStream;

/// Reads a context from the zip file of `panal user add`, or from the tar file of `docker context export`.
public final class ContextArchives {
    /// The largest archive, and the largest file in an archive.
    private static final int ARCHIVE_BYTES_MAX = 1 << 20;

    private ContextArchives() {}

    /// Reads an archive. Takes only the files that a context can have, so no name in the archive becomes a path.
    ///
    /// @param source the name of the archive, for errors
    public static DockerContexts.Definition read(InputStream in, String source) throws CommandFailure {
        try {
            Map<String, String> files = unpack(readLimited(in));
            String meta = Objects.requireNonNullElse(files.remove("meta.json"), "{}");
            var context = DockerContexts.Definition.of(JsonObject.of(Json.read(meta.getBytes(UTF_8))), files);
            if (context.host().isEmpty()) {
                throw invalid(source, "it names no daemon");
            }
            return context;
        } catch (IOException | IllegalArgumentException failure) {
            throw invalid(source, Objects.requireNonNullElse(failure.getMessage(), "it is incomplete"));
        }
    }

    private static CommandFailure invalid(String source, String reason) {
        return CommandFailure.because(
                "%s is no context (%s): use the file that `panal user add` or `docker context export` has written"
                        .formatted(source, reason));
    }

    /// Returns the text of `meta.json` and the TLS files, by name without the directory.
    private static Map<String, String> unpack(byte[] archive) throws IOException {
        Map<String, String> files = new TreeMap<>();
        String text = new String(archive, StandardCharsets.ISO_8859_1);
        if (!text.startsWith("PK")) {
            var tar = new TarReader(new ByteArrayInputStream(archive));
            for (var entry = tar.next(); entry.isPresent(); entry = tar.next()) {
                addFile(files, entry.get().name(), tar.content());
            }
            return files;
        }
        // Java takes a zip file that is cut between two entries for complete, so look for the end record.
        if (!text.contains("PK\5\6")) {
            throw new EOFException("it is incomplete");
        }
        try (var zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                addFile(files, entry.getName(), zip);
            }
        }
        return files;
    }

    /// Adds an archive's entry to `files`, if the entry belongs to a context.
    private static void addFile(Map<String, String> files, String path, InputStream content) throws IOException {
        String name = path.replaceFirst("^tls/docker/", "");
        if (path.equals("meta.json") || DockerContexts.TLS_FILES.contains(name)) {
            files.put(name, new String(readLimited(content), UTF_8));
        }
    }

    private static byte[] readLimited(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(ARCHIVE_BYTES_MAX + 1);
        if (bytes.length > ARCHIVE_BYTES_MAX) {
            throw new IOException("it has more than 1 MiB");
        }
        return bytes;
    }
}
