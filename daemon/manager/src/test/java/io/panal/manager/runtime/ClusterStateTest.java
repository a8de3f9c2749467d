package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that the leader has the same cluster state as a follower, although the leader may skip decoding
/// self-proposed batches.
class ClusterStateTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05.000000006Z");

    private final ClusterState leader = new ClusterState();
    private final ClusterState follower = new ClusterState();

    private static Batch batch(Stored<?> object) {
        return new Batch(NOW, List.of(new Change.Put(object)));
    }

    private static Task task(String id) {
        return Task.create(new Id<>(id), new Task.Origin(new Id<>("s"), 1, new Id<>("r"), 0), TaskState.RUNNING, NOW);
    }

    private void commit(byte[] entry) {
        leader.apply(1, 1, entry);
        follower.apply(1, 1, entry);
    }

    @Test
    void tasksAreTheSameOnAllManagers() {
        commit(leader.encodeProposal(
                batch(task("one").withAllocation(List.of(), NOW).assignedTo(new Id<>("n"), NOW))));

        assertThat(leader.view().tasks().all())
                .hasSize(1)
                .containsExactlyElementsOf(follower.view().tasks().all());
    }

    @Test
    void aTextThatTheEncodingChangesIsTheSameOnAllManagers() {
        commit(leader.encodeProposal(batch(Node.create(new Id<>("n"), Node.Role.WORKER, "half of a pair: \uD83D"))));

        assertThat(leader.view().nodes().all())
                .containsExactlyElementsOf(follower.view().nodes().all());
    }

    @Test
    void anotherLeadersEntryIsAppliedInsteadOfTheProposedOne() {
        byte[] _ = leader.encodeProposal(batch(task("lost")));

        commit(follower.encodeProposal(batch(task("kept"))));

        assertThat(leader.view().tasks().all()).extracting(Task::id).containsExactly(new Id<>("kept"));
    }
}
