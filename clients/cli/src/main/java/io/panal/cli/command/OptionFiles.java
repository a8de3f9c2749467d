package io.panal.cli.command;

import io.panal.api.text.Utf8;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads files whose paths are passed as command line options.
public final class OptionFiles {
    private OptionFiles() {}

    /// Returns the content of a UTF-8 file.
    ///
    /// @throws CommandFailure with docker's message if the file is missing or unreadable
    public static String read(String path) throws CommandFailure {
        try {
            return Utf8.decode(Files.readAllBytes(Path.of(path)), path, CommandFailure::because);
        } catch (NoSuchFileException _) {
            throw CommandFailure.because("open " + path + ": no such file or directory");
        } catch (IOException unreadable) {
            throw CommandFailure.because("open " + path + ": " + unreadable.getMessage());
        }
    }
}
