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
final class TextFileReader {
    private static final int BYTES_IN_MEGABYTE = 1 << 20;

    private final FileSource files;
    private final Diagnostics findings;

    TextFileReader(FileSource files, Diagnostics findings) {
        this.files = files;
        this.findings = findings;
    }

    /// Reads the same files without reporting errors, because they are read again later.
    TextFileReader unheard() {
        return new TextFileReader(files, new Diagnostics());
    }

    /// Whether a file exists, regardless of its content.
    boolean isThere(String path) {
        return !(files.read(path, 0) instanceof FileSource.Result.Missing);
    }

    boolean isEncrypted(String path) {
        return files.read(path, FileSource.LONGEST_BYTES) instanceof FileSource.Result.Content(byte[] bytes)
                && SopsFormat.of(bytes).isPresent();
    }

    /// Adds the variables of environment files. Later files override earlier ones, and existing variables override
    /// all of them.
    ReadContext with(List<String> environmentFiles, ReadContext surroundings, Place asker, KeyPath trail) {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        for (String file : environmentFiles) {
            readAsStored(file, asker, trail)
                    .flatMap(text -> variables(new RawFile(file, text, asker, trail), surroundings))
                    .ifPresent(read -> read.addTo(variables));
        }
        return surroundings.extendedBy(variables);
    }

    /// A file's text, which may be encrypted, and where the file is named.
    record RawFile(String path, String text, Place asker, KeyPath trail) {}

    /// Decrypts an environment file if sops has encrypted it.
    Optional<EnvironmentFile> variables(RawFile file, ReadContext surroundings) {
        // Git may have changed the ends of the lines, which sops cannot read then.
        byte[] bytes = file.text().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
        Optional<SopsFormat> format = SopsFormat.of(bytes);
        if (format.isEmpty()) {
            return Optional.of(new EnvironmentFile(file.path(), file.text(), surroundings::variable, findings));
        }
        FileSource.Result plain = format.get().isParsed()
                ? new FileSource.Result.Unreadable("its format is %s: encrypt lines of NAME=value as dotenv or binary"
                        .formatted(format.get().word()))
                : files.decrypt(bytes, format.get());
        if (plain instanceof FileSource.Result.Unreadable(String reason)) {
            findings.problem(
                    file.asker(), file.trail(), "`%s` is encrypted with sops, and %s".formatted(file.path(), reason));
            return Optional.empty();
        }
        return text(file.path(), plain, file.asker(), file.trail())
                .map(text -> new EnvironmentFile(file.path(), text, surroundings::variable, findings)
                        .decrypted(files::noteDecrypted));
    }

    /// Refuses an encrypted file: sops drops `!override` and `!reset` from a compose file.
    ///
    /// @param asker where the file is named
    Optional<String> read(String path, Place asker, KeyPath trail) {
        Optional<String> text = readAsStored(path, asker, trail);
        if (text.isPresent()
                && SopsFormat.of(text.get().getBytes(StandardCharsets.UTF_8)).isPresent()) {
            return problem(
                    asker,
                    trail,
                    "`%s` is encrypted with sops: keep it plain, and move its passwords to an encrypted secret, `env_file` or `.env`"
                            .formatted(path));
        }
        return text;
    }

    Optional<String> readAsStored(String path, Place asker, KeyPath trail) {
        if (path.contains("://")) {
            return problem(asker, trail, "`%s` is not on this machine; fetch it first".formatted(path));
        }
        return text(path, files.read(path, FileSource.LONGEST_BYTES), asker, trail);
    }

    private Optional<String> text(String path, FileSource.Result found, Place asker, KeyPath trail) {
        return switch (found) {
            case FileSource.Result.Content(byte[] bytes) -> text(path, bytes, asker, trail);
            case FileSource.Result.Missing _ -> problem(asker, trail, "there is no file `%s`".formatted(path));
            case FileSource.Result.TooLong(long bytes) ->
                problem(
                        asker,
                        trail,
                        "`%s` has %,d MB; the limit is %d MB"
                                .formatted(
                                        path, bytes / BYTES_IN_MEGABYTE, FileSource.LONGEST_BYTES / BYTES_IN_MEGABYTE));
            case FileSource.Result.Unreadable(String reason) ->
                problem(asker, trail, "could not read `%s`: %s".formatted(path, reason));
        };
    }

    private Optional<String> text(String path, byte[] bytes, Place asker, KeyPath trail) {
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

    private Optional<String> problem(Place asker, KeyPath trail, String message) {
        findings.problem(asker, trail, message);
        return Optional.empty();
    }
}
