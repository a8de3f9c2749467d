package io.panal.containers.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.panal.core.agent.NodeLeases;
import io.panal.core.model.Id;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [LeaseWatcher] can renew the lease of a fenced task on a full file system.
@RequiresRoot
class LeaseWatcherTest {
    @Test
    void aLeaseIsRenewedOnAFullFileSystem(@TempDir Path run) throws Exception {
        var mount = new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=256k", "none", run.toString());
        assertThat(mount.start().waitFor()).isZero();
        try {
            var watcher = new LeaseWatcher(run);
            renew(watcher, 1);
            renew(watcher, 2);
            for (int seconds = 3; seconds < 6; seconds++) {
                assertThatIOException().isThrownBy(() -> Files.write(run.resolve("ballast"), new byte[1 << 20]));

                renew(watcher, seconds);

                assertThat(run.resolve("task.lease")).hasContent(seconds + "00 1");
            }
            watcher.unwatch(new Id<>("task"));
            assertThat(run).isDirectoryNotContaining("glob:**/task.*");
        } finally {
            HostMounts.unmount(run);
        }
    }

    private static void renew(LeaseWatcher watcher, int seconds) throws IOException {
        watcher.watch(new Id<>("task"), new NodeLeases.Lease(1, Duration.ofSeconds(seconds), true), List.of());
    }
}
