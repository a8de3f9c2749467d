package io.panal.volumes.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the script that connects a real rsync to the daemon's pipes.
class RsyncTest {
    /// Copies as `cat` does in uutils 0.8.0 (`src/uu/cat/src/splice.rs`), which Ubuntu 26.04 has.
    private static final String SPLICING_CAT = """
            #!/usr/bin/python3
            import os
            while os.splice(0, 1, 1 << 20): pass
            """;

    @Test
    void filesArriveOnAHostWhoseCatSplices(@TempDir Path directory) throws Exception {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("cat"), SPLICING_CAT),
                PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(Files.createDirectory(directory.resolve("from")).resolve("page"), "hello");

        // dd reads the pipe with blocking calls, as the daemon does.
        Process copy = new ProcessBuilder("timeout", "-s", "KILL", "60", "sh", "-c", """
                        mkfifo back
                        PATH=$PWD:$PATH sh -c "$0" sh -r from/ target:to/ <back | dd bs=1 status=none | rsync --server -re.iLsfxCIvu . to/ >back
                        """, Rsync.CLIENT_SCRIPT)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        assertThat(copy.waitFor()).isZero();
        assertThat(directory.resolve("to/page")).hasContent("hello");
    }
}
