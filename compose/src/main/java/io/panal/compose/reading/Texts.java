package io.panal.compose.reading;

import io.panal.compose.tree.Place;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Reads files as text. Reports errors at the position where the file is named.
final class Texts {
    private static final int BYTES_IN_MEGABYTE = 1 << 20;

    private final FileSource files;
    private final Findings findings;

    Texts(FileSource files, Findings findings) {
        this.files = files;
        this.findings = findings;
    }

    /// Reads the same files without reporting errors, because they are read again later.
    Texts unheard() {
        return new Texts(files, new Findings());
    }

    /// Whether a file exists, regardless of its content.
    boolean isThere(String path) {
        return !(files.read(path, 0) instanceof FileSource.Found.Missing);
    }

    /// Adds the variables of environment files. Later files override earlier ones, and existing variables override
    /// all of them.
    Surroundings with(List<String> environmentFiles, Surroundings surroundings, Place asker, Trail trail) {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        for (String file : environmentFiles) {
            read(file, asker, trail)
                    .ifPresent(
                            text -> new EnvironmentFile(file, text, surroundings::variable, findings).addTo(variables));
        }
        return surroundings.extendedBy(variables);
    }

    /// @param asker where the file is named
    Optional<String> read(String path, Place asker, Trail trail) {
        if (path.contains("://")) {
            return problem(asker, trail, "`%s` is not on this machine; fetch it first".formatted(path));
        }
        return switch (files.read(path, FileSource.LONGEST_BYTES)) {
            case FileSource.Found.Content(byte[] bytes) -> text(path, bytes, asker, trail);
            case FileSource.Found.Missing _ -> problem(asker, trail, "there is no file `%s`".formatted(path));
            case FileSource.Found.TooLong(long bytes) ->
                problem(
                        asker,
                        trail,
                        "`%s` has %,d MB; the limit is %d MB"
                                .formatted(
                                        path, bytes / BYTES_IN_MEGABYTE, FileSource.LONGEST_BYTES / BYTES_IN_MEGABYTE));
            case FileSource.Found.Unreadable(String reason) ->
                problem(asker, trail, "could not read `%s`: %s".formatted(path, reason));
        };
    }

    private Optional<String> text(String path, byte[] bytes, Place asker, Trail trail) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return Optional.of(text.startsWith("\uFEFF") ? text.substring(1) : text);
        } catch (CharacterCodingException _) {
            return problem(asker, trail, "`%s` is not a text in UTF-8".formatted(path));
        }
    }

    private Optional<String> problem(Place asker, Trail trail, String message) {
        findings.problem(asker, trail, message);
        return Optional.empty();
    }
}
