package io.panal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.SocketGroup;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the daemon restricts the permissions of its directories, but never of a shared directory such as
/// `/tmp`.
class DaemonDirectoriesTest {
    @TempDir
    Path folder;

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    @RequiresRoot
    void otherUsersLoseAccessToTheDaemonsDirectory() throws IOException {
        Path before =
                Files.createDirectories(folder.resolve("before/volumes/web")).getParent();
        Files.setPosixFilePermissions(before.getParent(), PosixFilePermissions.fromString("rwxr-xr-x"));

        DaemonDirectories.createDataRoot(before.getParent());
        DaemonDirectories.createExecRoot(folder.resolve("run"), SocketGroup.find());

        assertThat(mode(before.getParent())).isEqualTo("rwx--x---");
        assertThat(mode(folder.resolve("run"))).isEqualTo("rwx--x---");
        assertThat(Files.readAttributes(folder.resolve("run"), PosixFileAttributes.class)
                        .group())
                .as("who may use the socket passes to it")
                .isEqualTo(SocketGroup.find());
    }

    @Test
    void aDirectoryThatAllUsersNeedStaysUnchanged() throws IOException {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        Files.setAttribute(shared, "unix:mode", 01777);

        assertThatThrownBy(() -> DaemonDirectories.createExecRoot(shared, SocketGroup.find()))
                .hasMessageContaining("--exec-root " + shared.resolve("panal"));
        assertThatThrownBy(() -> DaemonDirectories.createDataRoot(Path.of("/run")))
                .hasMessageContaining("--data-root /run/panal");
        assertThat(mode(shared)).isEqualTo("rwxrwxrwx");
    }
}
