package io.panal.containers.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.system.FileCapabilities;
import io.panal.kernel.system.PrivateRoot;
import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [FileArchive] preserves file capabilities and links in tar archives, also under a private root
/// directory.
@RequiresRoot
class FileArchiveTest {
    /// The extended attribute that `setcap cap_net_raw+ep` writes, as the kernel stores the value
    /// (linux/capability.h, revision 2).
    private static final byte[] NET_RAW = {1, 0, 0, 2, 0, 32, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};

    @Test
    void fileCapabilitiesSurviveArchivingAndExtraction(@TempDir Path directory) throws IOException {
        Path program = Files.createFile(directory.resolve("ping"));
        FileCapabilities.write(bytes(program), NET_RAW);
        var archive = new ByteArrayOutputStream();
        var tar = new TarWriter(archive);
        FileArchive.write(tar, program, "copy");
        tar.finish();

        FileArchive.unpack(
                new TarReader(new ByteArrayInputStream(archive.toByteArray())), directory, false, Optional.empty());

        assertThat(FileCapabilities.read(bytes(directory.resolve("copy")))).isEqualTo(NET_RAW);
        assertThat(FileCapabilities.read(bytes(directory))).isEmpty();
    }

    /// Verifies that archiving under a private root works in a new JVM, which has loaded no class yet and has no
    /// temporary directory.
    @Test
    void theFirstArchiveUnderAPrivateRootNeedsNoTemporaryDirectory(@TempDir Path root) throws Exception {
        Path program =
                Files.writeString(Files.createDirectory(root.resolve("bin")).resolve("ping"), "content");
        FileCapabilities.write(bytes(program), NET_RAW);
        Files.createLink(root.resolve("bin/twin"), program);
        Files.createSymbolicLink(root.resolve("bin/link"), Path.of("ping"));

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Djava.io.tmpdir=" + root.resolve("missing"),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        FirstCopy.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .start();
        String output = process.inputReader().readAllAsString();

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(root.resolve("copy/link")).hasContent("content");
        assertThat(FileCapabilities.read(bytes(root.resolve("copy/twin")))).isEqualTo(NET_RAW);
    }

    /// The main class of the child JVM, which copies `/bin` through a tar archive under the root directory in the
    /// first argument.
    static final class FirstCopy {
        public static void main(String[] arguments) throws IOException {
            FileArchive.loadClasses();
            PrivateRoot.run(Path.of(arguments[0]), List.of(), () -> {
                var archive = new ByteArrayOutputStream();
                var tar = new TarWriter(archive);
                FileArchive.writeWithHardLinks(tar, Path.of("/bin"), "copy");
                tar.finish();
                var reader = new TarReader(new ByteArrayInputStream(archive.toByteArray()));
                FileArchive.unpack(reader, Path.of("/"), true, Optional.of(TarEntry.Owner.ROOT));
                return true;
            });
        }
    }

    private static byte[] bytes(Path file) {
        return file.toString().getBytes(UTF_8);
    }
}
