package io.panal.cli.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.reading.FileSource.Result;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests reading compose files from the disk and from stdin.
class DiskFilesTest {
    private static String text(Result found) {
        return found instanceof Result.Content(byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8) : "" + found;
    }

    @Test
    void stdinCanBeReadTwice() {
        var files = new DiskFiles(new ByteArrayInputStream("services:".getBytes(StandardCharsets.UTF_8)));

        assertThat(text(files.read("-", 100))).isEqualTo("services:");
        assertThat(text(files.read("-", 100))).isEqualTo("services:");
    }

    @Test
    void readFailuresAreDistinguished(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("año.yaml"), "a: 1");
        var files = new DiskFiles(InputStream.nullInputStream());

        assertThat(text(files.read(file.toString(), 4))).isEqualTo("a: 1");
        assertThat(files.read(file.toString(), 3)).isEqualTo(new Result.TooLong(4));
        assertThat(files.read(directory.toString(), 100)).isEqualTo(new Result.Unreadable("is a directory"));
        assertThat(files.read(directory + "/none", 100)).isEqualTo(new Result.Missing());
        assertThat(files.read("\0", 100)).isEqualTo(new Result.Missing());
    }
}
