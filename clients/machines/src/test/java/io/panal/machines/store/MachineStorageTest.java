package io.panal.machines.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [MachineStorage] restricts the permissions of the directories with keys and disks.
class MachineStorageTest {
    @TempDir
    Path folder;

    @Test
    void keyAndDiskDirectoriesBecomePrivateEvenIfTheyWereWorldReadable() throws IOException {
        var storage = new MachineStorage(folder);
        var open = PosixFilePermissions.fromString("rwxr-xr-x");
        Files.setPosixFilePermissions(folder, open);
        for (var directory : new Path[] {storage.certificates(), folder.resolve("machines")}) {
            Files.setPosixFilePermissions(Files.createDirectory(directory), open);
        }

        storage.createDirectories();

        assertThat(Files.getPosixFilePermissions(storage.certificates()))
                .isEqualTo(Files.getPosixFilePermissions(folder.resolve("machines")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(open);
    }
}
