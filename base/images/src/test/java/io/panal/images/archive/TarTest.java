package io.panal.images.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies [TarWriter] and [TarReader]: round trips, compatibility with the system's `tar`, and malformed
/// archives.
class TarTest {
    private static final Instant MODIFIED_AT = Instant.parse("2026-01-02T03:04:05Z");
    private static final String LONG_NAME = "a/very/long/" + "name/".repeat(30) + "fiché";

    private static final List<TarEntry> ENTRIES = List.of(
            TarEntry.directory("dir/", 0755, TarEntry.Owner.ROOT, MODIFIED_AT),
            TarEntry.file("dir/file", 04711, new TarEntry.Owner(7, 3_000_000_000L), MODIFIED_AT, 5),
            TarEntry.file(LONG_NAME, 0644, TarEntry.Owner.ROOT, MODIFIED_AT, 5),
            TarEntry.symbolicLink("dir/link", TarEntry.Owner.ROOT, MODIFIED_AT, "../" + LONG_NAME));

    private static byte[] writeSampleArchive() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        for (TarEntry entry : ENTRIES) {
            tar.add(entry, new ByteArrayInputStream("hello".getBytes(UTF_8)));
        }
        tar.finish();
        return bytes.toByteArray();
    }

    private static List<TarEntry> read(InputStream in) throws IOException {
        var tar = new TarReader(in);
        List<TarEntry> entries = new ArrayList<>();
        for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
            entries.add(next.get());
            if (next.get().sizeBytes() > 0 && entries.size() % 2 == 0) {
                assertThat(tar.content().readAllBytes()).asString(UTF_8).isEqualTo("hello");
            }
        }
        return entries;
    }

    @Test
    void entriesSurviveARoundTrip() throws IOException {
        assertThat(read(new ByteArrayInputStream(writeSampleArchive()))).isEqualTo(ENTRIES);
    }

    @Test
    void capabilitiesOfAProgramMayHoldAnyBytes() throws IOException {
        TarEntry program = TarEntry.file("bin/ping", 0755, TarEntry.Owner.ROOT, MODIFIED_AT, 0)
                .withCapabilities(FileNames.text(new byte[] {1, 0, 0, 2, 0, 32, '\n', '=', (byte) 0xff, 0}));
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        tar.add(program);
        tar.finish();

        assertThat(read(new ByteArrayInputStream(bytes.toByteArray()))).containsExactly(program);
    }

    @Test
    void anArchiveMayEndRightAfterItsLastFilesContentButNotInIt() throws IOException {
        TarEntry file = TarEntry.file("Dockerfile", 0644, TarEntry.Owner.ROOT, Instant.ofEpochSecond(1), 5);
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        tar.add(file, new ByteArrayInputStream("hello".getBytes(UTF_8)));
        tar.finish();
        byte[] whole = Arrays.copyOf(bytes.toByteArray(), TarReader.BLOCK_BYTES + 5);
        byte[] cut = Arrays.copyOf(whole, TarReader.BLOCK_BYTES + 4);

        assertThat(read(new ByteArrayInputStream(whole))).containsExactly(file);
        assertThatThrownBy(() -> read(new ByteArrayInputStream(cut))).hasMessage("unexpected EOF");
    }

    @Test
    void shortGarbageIsNotReadAsAnEmptyArchive() throws IOException {
        assertThat(read(InputStream.nullInputStream())).isEmpty();
        assertThatThrownBy(() -> read(new ByteArrayInputStream(new byte[] {31, -117, 8, 0})))
                .hasMessage("unexpected EOF");
    }

    @Test
    @RequiresRoot
    void archivesAreCompatibleWithTheSystemsTarInBothDirections(@TempDir Path directory) throws Exception {
        Files.write(directory.resolve("ours.tar"), writeSampleArchive());
        Path tree = Files.createDirectory(directory.resolve("tree"));

        run(directory, "tar", "-xf", "ours.tar", "-C", "tree");
        assertThat(tree.resolve(LONG_NAME)).hasContent("hello");
        assertThat(Files.readSymbolicLink(tree.resolve("dir/link"))).hasToString("../" + LONG_NAME);
        Files.setLastModifiedTime(tree.resolve("dir"), FileTime.from(MODIFIED_AT));
        for (String form : List.of("gnu", "pax")) {
            run(directory, "tar", "-cf", form + ".tar", "--format=" + form, "-C", "tree", "dir", LONG_NAME);
            try (InputStream theirs = Files.newInputStream(directory.resolve(form + ".tar"))) {
                assertThat(read(theirs)).containsExactlyInAnyOrderElementsOf(ENTRIES);
            }
        }
    }

    private static void run(Path directory, String... words) throws Exception {
        assertThat(new ProcessBuilder(words)
                        .directory(directory.toFile())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void anInvalidHeaderIsRejected() {
        var noise = new ByteArrayInputStream("noise".repeat(300).getBytes(UTF_8));

        assertThatThrownBy(() -> new TarReader(noise).next()).hasMessageContaining("invalid tar header");
    }

    @Test
    void aPaxRecordWithOnlyALengthIsRejected() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        tar.add(
                TarEntry.directory("a".repeat(600) + "/", 0755, TarEntry.Owner.ROOT, MODIFIED_AT),
                InputStream.nullInputStream());
        tar.finish();
        byte[] archive = bytes.toByteArray();
        System.arraycopy("2 ".getBytes(UTF_8), 0, archive, TarReader.BLOCK_BYTES, 2);

        assertThatThrownBy(() -> read(new ByteArrayInputStream(archive))).hasMessageContaining("invalid tar header");
    }

    @Test
    void aTimeOutOfRangeBecomes1970(@TempDir Path directory) throws Exception {
        Files.createFile(directory.resolve("old"));
        run(directory, "tar", "-cf", "old.tar", "--format=gnu", "--mtime=@-5", "old");

        try (InputStream archive = Files.newInputStream(directory.resolve("old.tar"))) {
            assertThat(read(archive).getFirst().modified()).isEqualTo(Instant.EPOCH);
        }
    }

    @Test
    void anInvalidFileNameIsRejected() {
        for (String name : List.of("a\0", "\ud800", "\udcff\0")) {
            assertThatThrownBy(() -> FileNames.path(name)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void theHeadersBeforeOneFileShareOneLimit() throws IOException {
        var entry = TarEntry.directory("a".repeat(600_000) + "/", 0755, TarEntry.Owner.ROOT, MODIFIED_AT);
        var bytes = new ByteArrayOutputStream();
        var tar = new TarWriter(bytes);
        tar.add(entry, InputStream.nullInputStream());
        tar.add(entry, InputStream.nullInputStream());
        tar.finish();
        byte[] two = bytes.toByteArray();
        var first = new TarReader(new ByteArrayInputStream(two));
        assertThat(first.next()).contains(entry);
        var chained = new ByteArrayOutputStream();
        chained.write(two, 0, (int) first.position() - TarReader.BLOCK_BYTES);
        chained.writeBytes(two);

        assertThat(first.next()).contains(entry);
        assertThatThrownBy(() -> read(new ByteArrayInputStream(chained.toByteArray())))
                .hasMessageContaining("header field too long");
    }
}
