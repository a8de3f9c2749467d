package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that a leader confirms no read of a state that the other members may have left behind. Ratis 3.3.0
/// alone would in both cases; `design/consensus.md#what-panal-guards-against-in-ratis` lists the other guards.
class StaleReadsTest {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private Cluster cluster;
    private MemberUnderTest leader;
    private MemberUnderTest second;
    private MemberUnderTest third;

    @BeforeEach
    void writeAndReadOnThreeMembers() throws Exception {
        cluster = new Cluster(directory);
        leader = cluster.bootstrap("a");
        second = cluster.join("b");
        third = cluster.join("c");
        cluster.write("old");
        assertThat(leader.consensus.readBarrier(READ_TIMEOUT)).isTrue();
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    /// Ratis's read index asks nobody while no entry follows the last confirmed one. The leader cannot tell stopped
    /// members from a partition, behind which they would elect another leader and write.
    @Test
    void aLeaderThatIsCutOffConfirmsNoRead() throws Exception {
        cluster.stop(second);
        cluster.stop(third);

        assertThat(leader.consensus.readBarrier(READ_TIMEOUT)).isFalse();
    }

    /// Ratis takes a failed future for the entry's result, and lets the member lead on with another state.
    @Test
    void aLeaderThatFailsToApplyAnEntryNeitherSkipsItNorConfirmsARead() throws Exception {
        leader.beforeEntry = () -> {
            leader.beforeEntry = () -> {};
            throw new IllegalStateException("fails once");
        };

        Submission failed = leader.consensus.submit(leader.term, "new".getBytes(StandardCharsets.UTF_8));

        assertThat(failed).isNotInstanceOf(Submission.Committed.class);
        assertThat(leader.consensus.readBarrier(READ_TIMEOUT)).isFalse();

        leader.restartAfterClose();
        cluster.write("later");
        for (MemberUnderTest member : cluster.members.values()) {
            Cluster.await("the last entry", () -> member.state.all().contains("later"));
            assertThat(member.state.all()).startsWith("old", "new", "later");
        }
    }
}
