package io.panal.containers.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.core.agent.NodeLeases;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that [LeaseWatcher] ends a fenced task with its lease. `./test cgroups` also runs this class under
/// cgroup v2.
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

    @ParameterizedTest(name = "paused: {0}")
    @ValueSource(booleans = {false, true})
    @Timeout(60)
    void anExpiredLeaseKillsTheTasksCgroup(boolean isPaused, @TempDir Path run) throws Exception {
        var group = Freezer.of("panal-test-" + run.getFileName());
        Files.createDirectory(group.directory());
        Process task = new ProcessBuilder("sleep", "1000").start();
        var watcher = new LeaseWatcher(run);
        var id = new Id<Task>("task");
        try {
            Files.writeString(group.directory().resolve("cgroup.procs"), Long.toString(task.pid()));
            if (isPaused) {
                group.freeze();
            }
            Duration end = watcher.now().plusSeconds(1);
            watcher.watch(id, new NodeLeases.Lease(1, end, true), List.of(group.directory()));
            watcher.ensureRunning();

            assertThat(task.waitFor()).isEqualTo(137);
            assertThat(watcher.now()).isGreaterThanOrEqualTo(end);
            assertThat(watcher.hasLapsed(id)).isTrue();
        } finally {
            watcher.stop();
            group.thaw();
            task.destroyForcibly().waitFor();
            Files.delete(group.directory());
        }
    }

    private static void renew(LeaseWatcher watcher, int seconds) throws IOException {
        watcher.watch(new Id<>("task"), new NodeLeases.Lease(1, Duration.ofSeconds(seconds), true), List.of());
    }
}
