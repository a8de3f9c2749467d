package io.panal.node.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.log.Submission;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Answer;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests when a leader says that a manager is demoted.
class DemotionTest {
    private static final Id<Node> SELF = new Id<>("self");
    private static final Id<Node> OTHER = new Id<>("other");

    private final ClusterState state = new ClusterState();
    /// So many more times the log says that it needs the other manager.
    private final AtomicInteger needed = new AtomicInteger();

    private final ManagerRuntime runtime = new ManagerRuntime(SELF, state, new SlowToRemove(), _ -> {});

    private final class SlowToRemove implements ManagerRuntime.Log {
        private long index = 1;

        @Override
        public Optional<String> shortage() {
            return Optional.empty();
        }

        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {
            state.apply(term, ++index, entry);
            outcome.accept(new Submission.Committed(index));
        }

        @Override
        public void removeMember(Id<Node> node) {}

        @Override
        public boolean needs(Id<Node> node) {
            return needed.getAndDecrement() > 0;
        }
    }

    @BeforeEach
    void lead() {
        List<Change> managers = List.of(
                new Change.Put(Node.admitted(SELF, Node.Role.MANAGER, "10.0.0.1")),
                new Change.Put(Node.admitted(OTHER, Node.Role.MANAGER, "10.0.0.2")));
        state.apply(1, 1, Codec.BINARY.write(new Batch(Instant.EPOCH, managers)));
        runtime.led(1);
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private Answer demote(Duration timeout) throws InterruptedException {
        Node other = state.view().nodes().require(OTHER);
        var command = new Command.UpdateNode(
                OTHER,
                other.meta().version().index(),
                other.inRole(Node.Role.WORKER).spec());
        return runtime.ask(command, timeout);
    }

    @Test
    void theAnswerComesWhenTheNodeHasLostItsVote() throws InterruptedException {
        needed.set(3);

        assertThat(demote(Duration.ofMinutes(1))).isInstanceOf(Answer.Done.class);
        assertThat(needed).hasValue(-1);
    }

    @Test
    void aNodeThatKeepsItsVoteMustKeepRunning() throws InterruptedException {
        needed.set(Integer.MAX_VALUE);

        assertThat(demote(Duration.ofSeconds(3)))
                .isInstanceOfSatisfying(
                        Answer.Unavailable.class, late -> assertThat(late.why()).contains("keep it running"));
    }
}
