package io.panal.cli.command;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads the files in options.
public final class OptionFiles {
    private OptionFiles() {}

    public static String read(String path) throws CommandFailure {
        try {
            return Files.readString(Path.of(path));
        } catch (NoSuchFileException _) {
            throw CommandFailure.because("open " + path + ": no such file or directory");
        } catch (IOException unreadable) {
            throw CommandFailure.because("open " + path + ": " + unreadable.getMessage());
        }
    }
}
