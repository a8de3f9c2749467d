package io.panal.cli.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalArchivesTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"../outside", "report/../../outside", "outside", "report/link/outside"})
    void aTaskCannotWriteBesideWhatWasAskedFor(String name) throws IOException {
        Path target = Files.createDirectory(home.resolve("target"));
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        tar.add(TarEntry.directory("report", 0755, TarEntry.Owner.ROOT, Instant.EPOCH));
        tar.add(TarEntry.symbolicLink("report/link", TarEntry.Owner.ROOT, Instant.EPOCH, home.toString()));
        tar.add(
                TarEntry.file(name, 0644, TarEntry.Owner.ROOT, Instant.EPOCH, 1),
                new ByteArrayInputStream(new byte[1]));
        tar.finish();

        assertThatThrownBy(() -> unpack(bytes.toByteArray(), target)).isInstanceOf(IOException.class);

        assertThat(home.resolve("outside")).doesNotExist();
        assertThat(target.resolve("outside")).doesNotExist();
    }

    @Test
    void aBrokenCopyKeepsTheEarlierFile() throws IOException {
        var bytes = new ByteArrayOutputStream();
        LocalArchives.pack(Files.write(home.resolve("large"), new byte[100_000]), "report", new TarWriter(bytes));
        Path target = Files.createDirectory(home.resolve("target"));
        Path earlier = Files.writeString(target.resolve("report"), "earlier");

        assertThatThrownBy(() -> unpack(Arrays.copyOf(bytes.toByteArray(), 50_000), target))
                .isInstanceOf(IOException.class);

        assertThat(earlier).hasContent("earlier");
        assertThat(target.toFile().list()).containsExactly("report");
    }

    private static List<String> unpack(byte[] archive, Path target) throws IOException {
        return LocalArchives.unpack(new TarReader(new ByteArrayInputStream(archive)), "report", target);
    }
}
