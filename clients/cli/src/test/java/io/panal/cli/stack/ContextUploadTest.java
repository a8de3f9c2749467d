package io.panal.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.Hashes;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.TarEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which files the client considers unchanged.
class ContextUploadTest {
    private static final ContextListing.Checksum OTHER_CONTENT = new ContextListing.Checksum(1, 2, 3, 4);

    @TempDir
    private Path directory;

    @BeforeEach
    void createFiles() throws Exception {
        // The loop ends at the file system's next clock tick, after which an edit gets another change time.
        run(
                "echo '*.log' >.dockerignore; mkdir deep; echo one >deep/page; until [ t.log -nt deep/page ]; do touch t.log; done");
    }

    @Test
    void settledFilesAreKeptWithoutBeingRead() throws IOException {
        ContextDelta delta = ContextUpload.compare(scan(Instant.MAX), store(scan(Instant.MAX)));

        assertThat(delta.parts()).startsWith(new ContextDelta.Kept(0, 3));
    }

    @Test
    void aFileThatHadJustChangedIsComparedByContentNextTime() throws IOException {
        ContextListing stored = store(
                scan(Files.getLastModifiedTime(directory.resolve("deep/page")).toInstant()));

        assertThat(ContextUpload.compare(scan(Instant.MAX), stored).listSent())
                .extracting(TarEntry::name)
                .contains("deep/page");
    }

    @Test
    void anEditThatKeepsSizeAndModificationTimeIsSent() throws Exception {
        ContextListing stored = store(scan(Instant.MAX));

        run("cp -p deep/page old.log; echo two >deep/page; touch -r old.log deep/page");

        assertThat(ContextUpload.compare(scan(Instant.MAX), stored).listSent())
                .extracting(TarEntry::name)
                .contains("deep/page")
                .doesNotContain(".dockerignore");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo two >page",
                "echo more >>page",
                ": >page",
                "rm page",
                "touch page2",
                "chmod +x page",
                "rm page; mkdir page",
                "ln -sf other page"
            })
    void aChangeAfterTheScanFailsBothKindsOfUpload(String change) throws Exception {
        BuildContext context = scan(Instant.MAX);
        ContextDelta delta = ContextUpload.compare(context, ContextListing.EMPTY);

        run("cd deep; " + change);

        assertThatThrownBy(() -> ContextUpload.write(context, delta, OutputStream.nullOutputStream()))
                .isInstanceOf(BuildContext.ChangedException.class)
                .hasMessageStartingWith("deep/page");
        assertThatThrownBy(() -> context.writeArchive(OutputStream.nullOutputStream()))
                .isInstanceOf(BuildContext.ChangedException.class);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aLargeFileIsReusedOnlyIfCrcAndChecksumMatch(boolean hasSameCrc, boolean hasSameChecksum) throws IOException {
        byte[] content = new byte[(int) ContextListing.CRC_BYTES_MIN];
        Files.write(directory.resolve("large"), content);
        var crc = new CRC32C();
        crc.update(content);
        MessageDigest digest = Hashes.sha256();
        digest.update(content);
        var stored = new ContextListing.ListedFile(
                1,
                content.length,
                hasSameChecksum ? ContextListing.Checksum.of(digest) : OTHER_CONTENT,
                hasSameCrc ? (int) crc.getValue() : 1);
        var wire = new ByteArrayOutputStream();
        new ContextListing("first", List.of(stored)).write(new DataOutputStream(wire));

        ContextDelta delta = ContextUpload.compare(
                scan(Instant.MAX),
                ContextListing.read(new DataInputStream(new ByteArrayInputStream(wire.toByteArray()))));

        assertThat(delta.sentBytes() < content.length).isEqualTo(hasSameCrc && hasSameChecksum);
    }

    private BuildContext scan(Instant now) throws IOException {
        return BuildContext.scan(
                new BuildContext.Source(directory, directory.resolve(".dockerignore"), Selection.ALL),
                new byte[1],
                now);
    }

    /// Returns the listing after a first upload, with checksums that match no file.
    private static ContextListing store(BuildContext context) throws IOException {
        return new ContextListing(
                "first",
                ContextUpload.compare(context, ContextListing.EMPTY).parts().stream()
                        .map(ContextDelta.Sent.class::cast)
                        .map(sent -> new ContextListing.ListedFile(
                                sent.stamp(), sent.entry().sizeBytes(), OTHER_CONTENT, 0))
                        .toList());
    }

    private void run(String script) throws Exception {
        assertThat(new ProcessBuilder("bash", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }
}
