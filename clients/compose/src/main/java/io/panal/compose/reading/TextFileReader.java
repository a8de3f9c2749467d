package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.text.Utf8;
import io.panal.compose.tree.Place;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;

/// Reads the files of a compose project as UTF-8 text. Reports each error at the position that refers to the file.
final class TextFileReader {
    private static final int BYTES_IN_MEGABYTE = 1 << 20;

    /// Provides the raw bytes of files, and decrypts sops files.
    private final FileSource files;
    /// Collects the read errors for the user.
    private final Diagnostics findings;
    /// Limits the size of the variables in environment files.
    private final ProjectSizeBudget sizeBudget;

    TextFileReader(FileSource files, Diagnostics findings, ProjectSizeBudget sizeBudget) {
        this.sizeBudget = sizeBudget;
        this.files = files;
        this.findings = findings;
    }

    /// Returns a reader that discards errors, for files that are read again later.
    TextFileReader withoutErrorReporting() {
        return new TextFileReader(files, new Diagnostics(), sizeBudget);
    }

    /// Returns whether a file exists, even if unreadable or too large.
    boolean exists(String path) {
        return !(files.read(path, 0) instanceof FileSource.Result.Missing);
    }

    /// Returns whether the file is readable and encrypted with sops.
    boolean isEncrypted(String path) {
        return files.read(path, FileSource.FILE_BYTES_MAX) instanceof FileSource.Result.Content(byte[] bytes)
                && SopsFormat.of(bytes).isPresent();
    }

    /// Returns the context with the variables of environment files added. Later files override earlier files, and
    /// existing variables override all files.
    ReadContext loadEnvironmentFiles(
            List<String> environmentFiles, ReadContext surroundings, Place referrer, KeyPath trail) {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        for (String file : environmentFiles) {
            readAsStored(file, referrer, trail)
                    .flatMap(text -> openEnvironmentFile(new RawFile(file, text, referrer, trail), surroundings))
                    .ifPresent(read -> read.addTo(variables, sizeBudget));
        }
        return surroundings.withDefaultVariables(variables);
    }

    /// A file's text as stored, possibly encrypted, with the position that refers to the file.
    record RawFile(String path, String text, Place referrer, KeyPath trail) {}

    /// Returns a parser for an environment file, after decrypting a file that sops has encrypted. Reports an error
    /// and returns empty if decryption fails.
    Optional<EnvironmentFile> openEnvironmentFile(RawFile file, ReadContext surroundings) {
        // Git may have converted the line endings to CRLF, which sops cannot read.
        byte[] bytes = file.text().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
        Optional<SopsFormat> format = SopsFormat.of(bytes);
        if (format.isEmpty()) {
            return Optional.of(new EnvironmentFile(file.path(), file.text(), surroundings::variable, findings));
        }
        FileSource.Result plain = format.get().isParsed()
                ? new FileSource.Result.Unreadable(
                        ComposeText.WRONG_SOPS_FORMAT.format(format.get().inputType()))
                : files.decrypt(bytes, format.get());
        if (plain instanceof FileSource.Result.Unreadable(String reason)) {
            findings.addError(file.referrer(), file.trail(), ComposeText.FILE_ENCRYPTED.format(file.path(), reason));
            return Optional.empty();
        }
        return textOrReportError(file.path(), plain, file.referrer(), file.trail())
                .map(text -> new EnvironmentFile(file.path(), text, surroundings::variable, findings)
                        .markDecrypted(files::onDecryptedValue));
    }

    /// Reads an unencrypted text file; reports an error and returns empty on failure.
    ///
    /// An encrypted file is rejected, because sops drops `!override` and `!reset` from a compose file.
    ///
    /// @param referrer the position that refers to the file
    Optional<String> read(String path, Place referrer, KeyPath trail) {
        Optional<String> text = readAsStored(path, referrer, trail);
        if (text.isPresent()
                && SopsFormat.of(text.get().getBytes(StandardCharsets.UTF_8)).isPresent()) {
            return reportError(referrer, trail, ComposeText.COMPOSE_FILE_ENCRYPTED.format(path));
        }
        return text;
    }

    /// Reads a local text file without decrypting; reports an error and returns empty on failure.
    Optional<String> readAsStored(String path, Place referrer, KeyPath trail) {
        if (path.contains("://")) {
            return reportError(referrer, trail, ComposeText.FILE_IS_REMOTE.format(path));
        }
        return textOrReportError(path, files.read(path, FileSource.FILE_BYTES_MAX), referrer, trail);
    }

    /// Returns a read file's content as UTF-8 text. Reports an error and returns empty if the read failed.
    private Optional<String> textOrReportError(String path, FileSource.Result result, Place referrer, KeyPath trail) {
        return switch (result) {
            case FileSource.Result.Content(byte[] bytes) -> decodeUtf8(path, bytes);
            case FileSource.Result.Missing _ -> reportError(referrer, trail, ComposeText.NO_SUCH_FILE.format(path));
            case FileSource.Result.TooLong(long bytes) ->
                reportError(
                        referrer,
                        trail,
                        ComposeText.FILE_OVER_LIMIT.format(
                                path,
                                "%,d".formatted(bytes / BYTES_IN_MEGABYTE),
                                FileSource.FILE_BYTES_MAX / BYTES_IN_MEGABYTE));
            case FileSource.Result.Unreadable(String reason) ->
                reportError(referrer, trail, ComposeText.FILE_UNREADABLE.format(path, reason));
        };
    }

    /// Returns a file's text. Reports an error at the file's line, and returns empty, for invalid UTF-8.
    private Optional<String> decodeUtf8(String path, byte[] bytes) {
        OptionalInt line = Utf8.findInvalidLine(bytes);
        return line.isPresent()
                ? reportError(new Place(path, line.getAsInt(), 1), KeyPath.of(), Utf8.ADVICE)
                : Optional.of(Utf8.decode(bytes, path, IllegalStateException::new));
    }

    /// Reports an error at the position that refers to the file, and always returns empty.
    private Optional<String> reportError(Place referrer, KeyPath trail, String message) {
        findings.addError(referrer, trail, message);
        return Optional.empty();
    }
}
