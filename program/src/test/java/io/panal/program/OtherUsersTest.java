package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that other Unix users of the host cannot access the daemon's files or sockets.
class OtherUsersTest {
    @TempDir
    private Path place;

    @Test
    void aUserWhoKnowsEveryPathCanUseNoFileOrSocketOfTheDaemon() throws Exception {
        Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path elsewhere = place.resolve("api.sock");
        try (var daemon = new DaemonProcess(place, Map.of(), List.of(), List.of("-H", "unix://" + elsewhere))) {
            assertThat(DaemonProcess.awaitCondition(
                            () -> daemon.runCli(elsewhere, "info").contains("Swarm: inactive")))
                    .isTrue();
            daemon.runCli(elsewhere, "swarm", "init", "--advertise-addr", "127.0.0.1", "--availability", "drain");
            Path marker = Files.writeString(place.resolve("marker"), "everybody may read this");
            Files.setPosixFilePermissions(marker, PosixFilePermissions.fromString("rw-r--r--"));

            Process user = new ProcessBuilder("sh", "-c", """
                            find "$0/marker" "$0/api.sock" "$0/data" "$0/run" | tee "$0/paths" |
                            setpriv --reuid 65534 --regid 65534 --clear-groups sh -c '
                                while read -r path; do
                                    if [ -r "$path" ] || [ -w "$path" ] || [ -x "$path" ]; then echo "$path"; fi
                                done'
                            """, place.toString()).start();

            assertThat(user.inputReader().lines()).containsExactly(marker.toString());
            assertThat(place.resolve("paths")).content().contains("api.sock", "swarm-node.key", "containerd.sock");
        }
    }
}
