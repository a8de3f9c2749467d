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
    TextFileReader withoutErrorReporting() {
        return new TextFileReader(files, new Diagnostics());
    }

    /// Whether a file exists, regardless of its content.
    boolean exists(String path) {
        return !(files.read(path, 0) instanceof FileSource.Result.Missing);
    }

    boolean isEncrypted(String path) {
        return files.read(path, FileSource.FILE_BYTES_MAX) instanceof FileSource.Result.Content(byte[] bytes)
                && SopsFormat.of(bytes).isPresent();
    }

    /// Adds the variables of environment files. Later files override earlier ones, and existing variables override
    /// all of them.
    ReadContext loadEnvironmentFiles(List<String> environmentFiles, ReadContext surroundings, Place referrer, KeyPath trail) {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        for (String file : environmentFiles) {
            readAsStored(file, referrer, trail)
                    .flatMap(text -> openEnvironmentFile(new RawFile(file, text, referrer, trail), surroundings))
                    .ifPresent(read -> read.addTo(variables));
        }
        return surroundings.withDefaultVariables(variables);
    }

    /// A file's text, which may be encrypted, and where the file is named.
    record RawFile(String path, String text, Place referrer, KeyPath trail) {}

    /// Decrypts an environment file if sops has encrypted it.
    Optional<EnvironmentFile> openEnvironmentFile(RawFile file, ReadContext surroundings) {
        // Git may have changed the ends of the lines, which sops cannot read then.
        byte[] bytes = file.text().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
        Optional<SopsFormat> format = SopsFormat.of(bytes);
        if (format.isEmpty()) {
            return Optional.of(new EnvironmentFile(file.path(), file.text(), surroundings::variable, findings));
        }
        FileSource.Result plain = format.get().isParsed()
                ? new FileSource.Result.Unreadable("its format is %s: encrypt lines of NAME=value as dotenv or binary"
                        .formatted(format.get().inputType()))
                : files.decrypt(bytes, format.get());
        if (plain instanceof FileSource.Result.Unreadable(String reason)) {
            findings.addError(
                    file.referrer(), file.trail(), "`%s` is encrypted with sops, and %s".formatted(file.path(), reason));
            return Optional.empty();
        }
        return textOrReportError(file.path(), plain, file.referrer(), file.trail())
                .map(text -> new EnvironmentFile(file.path(), text, surroundings::variable, findings)
                        .markDecrypted(files::onDecryptedValue));
    }

    /// Refuses an encrypted file: sops drops `!override` and `!reset` from a compose file.
    ///
    /// @param referrer where the file is named
    Optional<String> read(String path, Place referrer, KeyPath trail) {
        Optional<String> text = readAsStored(path, referrer, trail);
        if (text.isPresent()
                && SopsFormat.of(text.get().getBytes(StandardCharsets.UTF_8)).isPresent()) {
            return reportError(
                    referrer,
                    trail,
                    "`%s` is encrypted with sops: keep it plain, and move its passwords to an encrypted secret, `env_file` or `.env`"
                            .formatted(path));
        }
        return text;
    }

    Optional<String> readAsStored(String path, Place referrer, KeyPath trail) {
        if (path.contains("://")) {
            return reportError(referrer, trail, "`%s` is not on this machine; fetch it first".formatted(path));
        }
        return textOrReportError(path, files.read(path, FileSource.FILE_BYTES_MAX), referrer, trail);
    }

    private Optional<String> textOrReportError(String path, FileSource.Result result, Place referrer, KeyPath trail) {
        return switch (result) {
            case FileSource.Result.Content(byte[] bytes) -> decodeUtf8(path, bytes, referrer, trail);
            case FileSource.Result.Missing _ -> reportError(referrer, trail, "there is no file `%s`".formatted(path));
            case FileSource.Result.TooLong(long bytes) ->
                reportError(
                        referrer,
                        trail,
                        "`%s` has %,d MB; the limit is %d MB"
                                .formatted(
                                        path, bytes / BYTES_IN_MEGABYTE, FileSource.FILE_BYTES_MAX / BYTES_IN_MEGABYTE));
            case FileSource.Result.Unreadable(String reason) ->
                reportError(referrer, trail, "could not read `%s`: %s".formatted(path, reason));
        };
    }

    private Optional<String> decodeUtf8(String path, byte[] bytes, Place referrer, KeyPath trail) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return Optional.of(text.startsWith("\uFEFF") ? text.substring(1) : text);
        } catch (CharacterCodingException _) {
            return reportError(referrer, trail, "`%s` is not a text in UTF-8".formatted(path));
        }
    }

    private Optional<String> reportError(Place referrer, KeyPath trail, String message) {
        findings.addError(referrer, trail, message);
        return Optional.empty();
    }
}
