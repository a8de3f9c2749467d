package io.panal.containers.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresPrograms;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that [PlainArchive] decompresses the archive formats that dockerd accepts.
@Timeout(30)
@RequiresPrograms({"bzip2", "xz", "zstd"})
class PlainArchiveTest {
    @TempDir
    Path folder;

    private byte[] compress(String program, byte[] content) throws IOException, InterruptedException {
        Path file = Files.write(folder.resolve("content"), content);
        Path result = folder.resolve("compressed");
        Process process = new ProcessBuilder(program, "-c", "-q", file.toString())
                .redirectOutput(result.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(process.waitFor()).isZero();
        return Files.readAllBytes(result);
    }

    private static byte[] decompress(byte[] archive) throws IOException {
        try (PlainArchive in = PlainArchive.of(new ByteArrayInputStream(archive))) {
            return in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "bzip2", "xz", "zstd", "pzstd", "cat"})
    void smallAndLargeArchivesInDockerdsFormatsAreRead(String program) throws Exception {
        byte[] large = new byte[3_000_000];
        new Random(1).nextBytes(large);
        for (byte[] content : new byte[][] {"small".getBytes(UTF_8), large}) {
            byte[] archive = program.equals("cat") ? content : compress(program, content);

            assertThat(decompress(archive)).isEqualTo(content);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "bzip2", "xz", "zstd"})
    void aTruncatedArchiveFailsInsteadOfEndingEarly(String program) throws Exception {
        byte[] archive = compress(program, "x".repeat(100_000).getBytes(UTF_8));

        assertThatThrownBy(() -> decompress(Arrays.copyOf(archive, archive.length - 5)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("the compressed archive is damaged or incomplete");
    }

    @Test
    void closingAfterAPartialReadLeaksNoProcess() throws Exception {
        byte[] large = new byte[3_000_000];
        new Random(1).nextBytes(large);
        try (PlainArchive in = PlainArchive.of(new ByteArrayInputStream(compress("xz", large)))) {
            assertThat(in.read()).isEqualTo(large[0] & 0xff);
        }

        assertThat(ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().command().orElse("").endsWith("/xz")))
                .isEmpty();
    }
}
