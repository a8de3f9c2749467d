package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that [PauseGuard] thaws frozen cgroups only if the daemon stops responding.
class PauseGuardTest {
    @ParameterizedTest
    @CsvSource({"freezer.state, FROZEN, THAWED", "cgroup.freeze, 1, 0"})
    @Timeout(30)
    void aCgroupIsThawedOnlyIfTheDaemonIsUnresponsive(String file, String frozen, String thawed, @TempDir Path group)
            throws IOException {
        Path state = Files.writeString(group.resolve(file), frozen);

        try (var guard = new PauseGuard(List.of(group), PauseGuard.HEARTBEAT_TIMEOUT)) {
            assertThat(guard.dismiss()).isTrue();
            assertThat(state).hasContent(frozen);
        }
        try (var guard = new PauseGuard(List.of(group), Duration.ofMillis(50))) {
            while (Files.readString(state).equals(frozen)
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(10_000_000);
            }
            assertThat(guard.dismiss()).isFalse();
            assertThat(state).hasContent(thawed);
        }
    }
}
