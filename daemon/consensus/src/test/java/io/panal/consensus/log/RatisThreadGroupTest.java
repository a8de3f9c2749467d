package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Daemon;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies how a member handles a Ratis thread that dies of an uncaught exception.
class RatisThreadGroupTest {
    @TempDir
    private Path directory;

    private static void crashRatisThread(RaftServer.Division division) throws InterruptedException {
        Thread thread = Daemon.newBuilder()
                .setName(division.getMemberId() + "-LeaderStateImpl")
                .setThreadGroup(division.getThreadGroup())
                .setRunnable(() -> {
                    throw new IllegalStateException("closed meanwhile");
                })
                .build();
        thread.start();
        thread.join();
    }

    @Test
    void aThreadCrashOfThePreviousLogDoesNotStopAForcedNewSwarm() throws Exception {
        try (var cluster = new Cluster(directory)) {
            MemberUnderTest one = cluster.bootstrap("a");
            RaftServer.Division previous = one.consensus.division().orElseThrow();
            one.consensus.removeOthers();
            one.restart();

            crashRatisThread(previous);
            assertThat(one.consensus.threads().failure()).isEmpty();

            crashRatisThread(one.consensus.division().orElseThrow());
            Cluster.await(
                    "the failure",
                    () -> one.events.stream().anyMatch(event -> event.matches("failed .*closed meanwhile")));
        }
    }
}
