package io.panal.machines.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies which host paths are bind-mounted into a machine or hidden, and which DNS servers a machine inherits.
class MachineMountsTest {
    private static final String ROOT = "27 1 254:0 / / rw - ext4 /dev/vda rw";

    @Test
    void aPathOnTheRootFileSystemNeedsNoBind() throws Exception {
        var mounts = MachineMounts.parse(List.of(ROOT));
        assertThat(mounts.pathsToBindMount(List.of(Path.of("/etc")), Path.of("/var/lib/panal-machines")))
                .isEmpty();
    }

    @Test
    void aPathThatIsHiddenOrFreshInAMachineIsBound() throws Exception {
        var file = Files.createTempFile("panal-mounts-", "");
        try {
            var bound = MachineMounts.parse(List.of(ROOT))
                    .pathsToBindMount(List.of(file), Path.of("/var/lib/panal-machines"));
            assertThat(bound).containsExactly(file.toRealPath());
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void mountedSystemDirectoriesAreBoundOnceAndRecursively() throws Exception {
        var mounts = MachineMounts.parse(List.of(
                ROOT,
                "28 27 254:1 / /usr rw - ext4 /dev/vdb rw",
                "29 28 254:2 / /usr/share rw - ext4 /dev/vdc rw",
                "30 27 254:3 / /opt/my\\040jdk rw - ext4 /dev/vdd rw",
                "31 27 254:4 / /home rw - ext4 /dev/vde rw"));
        assertThat(mounts.pathsToBindMount(List.of(), Path.of("/var/lib/panal-machines")))
                .containsExactly(Path.of("/opt/my jdk"), Path.of("/usr"));
    }

    @Test
    void theStorageDirectoryIsHiddenAtAnyLocation() throws Exception {
        assertThat(MachineMounts.hiddenDirectories(Path.of("/srv2/machines"))).contains("srv2/machines");
        assertThat(MachineMounts.hiddenDirectories(Path.of("/var/tmp/x")))
                .contains("var/tmp")
                .doesNotContain("var/tmp/x");
    }
}
