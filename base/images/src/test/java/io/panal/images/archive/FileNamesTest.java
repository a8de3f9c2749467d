package io.panal.images.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that file names with arbitrary bytes, including invalid UTF-8, survive the conversion to strings,
/// paths and tar entries.
class FileNamesTest {
    @ParameterizedTest(name = "{0} is shown as {1}")
    @CsvSource({
        "636166c3a9, café",
        "636166e9, caf\ufffd",
        "ff2fe92e747874, \ufffd/\ufffd.txt",
        "f09f90b3e9, 🐳\ufffd",
        "efbfbde9, \ufffd\ufffd",
        "eda080, \ufffd",
        "2541, %A"
    })
    void aNameKeepsItsBytesInEveryRoundTrip(String hex, String displayName) throws IOException {
        byte[] name = HexFormat.of().parseHex(hex);
        String text = FileNames.text(name);

        assertThat(FileNames.bytes(text)).isEqualTo(name);
        assertThat(FileNames.toDisplayName(text)).isEqualTo(displayName);
        assertThat(FileNames.text(FileNames.path(text))).isEqualTo(text);
        assertThat(FileNames.text(FileNames.path("/" + text))).isEqualTo("/" + text);
        assertThat(tarRoundTrip(text)).isEqualTo(text);
    }

    private static String tarRoundTrip(String name) throws IOException {
        var archive = new ByteArrayOutputStream();
        var tar = new TarWriter(archive);
        tar.add(TarEntry.file(name, 0644, TarEntry.Owner.ROOT, Instant.EPOCH, 0));
        tar.finish();
        return new TarReader(new ByteArrayInputStream(archive.toByteArray()))
                .next()
                .orElseThrow()
                .name();
    }

    @Test
    void randomBytesSurviveARoundTrip() {
        var random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            byte[] name = new byte[random.nextInt(1, 12)];
            random.nextBytes(name);
            assertThat(FileNames.bytes(FileNames.text(name))).isEqualTo(name);
        }
    }

    @Test
    void anExistingDirectoryHasNoTrailingSlash(@TempDir Path folder) throws IOException {
        Path made = Files.createDirectory(folder.resolve(FileNames.path(FileNames.text(new byte[] {'a', -23}))));

        assertThat(FileNames.bytes(FileNames.text(made))).isEqualTo(concat(folder + "/a", (byte) -23));
    }

    private static byte[] concat(String text, byte last) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(text.getBytes(UTF_8));
        bytes.write(last);
        return bytes.toByteArray();
    }
}
