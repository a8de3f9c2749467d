package io.panal.machines.host;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.LoopFileSystem;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the safety check that limits a simulated power failure to the machine's own loop device.
///
/// No test here may call `shutDown`: with a broken check, the call would stop this host.
@RequiresRoot
class DiskImageTest {
    @TempDir
    static Path root;

    @BeforeAll
    static void mountDisks() throws IOException {
        shell("""
                for disk in machine neighbour; do
                    mkdir $disk; truncate -s 4M $disk.img; mkfs.ext4 -q $disk.img; mount -o loop $disk.img $disk
                done
                mkdir host machine/data machine/covered
                mount --bind host machine/covered
                ln -s /host machine/link
                """);
    }

    @AfterAll
    static void unmountDisks() throws IOException {
        shell("umount -l machine neighbour");
    }

    private static void shell(String script) throws IOException {
        HostCommand.script("the script failed", List.of("/bin/sh", "-e"), "cd %s\n%s\n".formatted(root, script));
    }

    private static void open(String directory) throws IOException {
        new DiskImage(root.resolve("machine.img"))
                .openFileSystem(root, directory)
                .close();
    }

    @Test
    void aDirectoryOfTheMachinesDiskIsAccepted() {
        assertThatCode(() -> open("machine/data")).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"host", "neighbour", "machine/covered", "machine/link"})
    void aDirectoryOfAnotherDiskIsRefused(String directory) {
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("is not the expected loop device");
    }

    @Test
    void aDeviceThatIsNoLoopDeviceIsRefusedEvenIfItIsExpected() throws IOException {
        String device = HostCommand.run(List.of("mountpoint", "-d", "/proc"), "")
                .output()
                .strip();
        try (FileHandle directory = FileHandle.resolveInRoot(Path.of("/"), "proc")) {
            assertThatThrownBy(() -> LoopFileSystem.open(directory, List.of(device)))
                    .hasMessage("device %1$s is not the expected loop device [%1$s]".formatted(device));
        }
    }
}
