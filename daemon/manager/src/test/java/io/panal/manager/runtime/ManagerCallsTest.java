package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Submission;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a manager's responses to other nodes, and the lookup of a caller's role in the cluster state.
class ManagerCallsTest {
    private static final byte[] VERSION_REQUEST = {ManagerCalls.VERSION_REQUEST};

    private final ClusterState state = new ClusterState();
    private final ManagerRuntime runtime = new ManagerRuntime(new Id<>("self"), state, new NoLog(), _ -> {});
    private boolean isLeader = true;
    private final ManagerCalls calls = new ManagerCalls(state, runtime, Optional::empty, new FakeLeadership());
    private long index;
    private int announcements;

    private final class FakeLeadership implements ManagerCalls.LeaderOperations {
        @Override
        public boolean verifyLeadership(Duration timeout) {
            return isLeader;
        }

        @Override
        public void announceCommits() {
            announcements++;
        }
    }

    private static final class NoLog implements ManagerRuntime.Log {
        @Override
        public Optional<String> storageProblem() {
            return Optional.empty();
        }

        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {
            outcome.accept(new Submission.NotLeader(Optional.empty()));
        }

        @Override
        public Optional<Consensus> member() {
            return Optional.empty();
        }
    }

    @BeforeEach
    void becomeLeader() {
        runtime.onLeadershipGained(1, Duration.ZERO);
        apply(new Change.Put(Node.create(new Id<>("other"), Node.Role.MANAGER, "10.0.0.2")));
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private void apply(Change change) {
        state.apply(1, ++index, Codec.BINARY.write(new Batch(Instant.EPOCH, List.of(change))));
    }

    @Test
    void aRequestForwardedByAManagerGetsAResponse() {
        assertThat(calls.onForwardedRequest(
                        new NodeName("other", NodeRole.MANAGER, "cluster"), VERSION_REQUEST, Duration.ofSeconds(5)))
                .isPresent();
        assertThat(announcements).as("the asker waits for the commits").isOne();
    }

    @Test
    void aManagerWithoutProofOfItsLeadershipDoesNotReturnItsVersion() {
        isLeader = false;

        assertThat(calls.onForwardedRequest(
                        new NodeName("other", NodeRole.MANAGER, "cluster"), VERSION_REQUEST, Duration.ofSeconds(5)))
                .isEmpty();
    }

    @Test
    void aNodesRoleComesFromTheState() {
        assertThat(calls.roleOf("other")).contains(NodeRole.MANAGER);

        apply(new Change.Put(Node.create(new Id<>("other"), Node.Role.WORKER, "10.0.0.2")));
        assertThat(calls.roleOf("other")).contains(NodeRole.WORKER);

        apply(new Change.Delete("node", "other"));
        assertThat(calls.roleOf("other")).isEmpty();
    }
}
