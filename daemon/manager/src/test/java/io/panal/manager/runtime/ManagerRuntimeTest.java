package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Submission;
import io.panal.core.agent.Downward;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.turn.Limits;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests which messages a leader accepts from a node that an attacker controls.
@RequiresRoot
class ManagerRuntimeTest {
    private static final Id<Node> HOSTILE_NODE = new Id<>("loud");

    private final ClusterState state = new ClusterState();
    private final SilentLog log = new SilentLog();
    private final ManagerRuntime runtime = new ManagerRuntime(new Id<>("self"), state, log, _ -> {});
    private final RecordingSession session = new RecordingSession();

    /// A fake Raft log that commits a proposal only when the test completes the proposal's callback.
    private static final class SilentLog implements ManagerRuntime.Log {
        private final BlockingQueue<Consumer<Submission>> interimProposals = new LinkedBlockingQueue<>();
        private volatile Runnable onMemberLookup = () -> {};

        @Override
        public Optional<String> storageProblem() {
            return Optional.empty();
        }

        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {
            if (!Thread.currentThread().getName().equals(ManagerRuntime.ACTOR_WORKER)) {
                interimProposals.add(outcome);
            }
        }

        @Override
        public Optional<Consensus> member() {
            onMemberLookup.run();
            return Optional.empty();
        }
    }

    private static final class RecordingSession implements NodeSession {
        private final List<LeaseGrant> grants = Collections.synchronizedList(new ArrayList<>());
        private final List<String> closed = Collections.synchronizedList(new ArrayList<>());
        /// A lock that a test holds to block the leader's actor when the actor closes this session.
        private final ReentrantLock closing = new ReentrantLock();

        @Override
        public NodeName peer() {
            return new NodeName(HOSTILE_NODE.value(), NodeRole.WORKER, "cluster");
        }

        @Override
        public String remoteAddress() {
            return "192.168.0.2";
        }

        @Override
        public boolean send(byte[] message) {
            if (Codec.BINARY.read(message, Downward.class) instanceof Downward.OfLeases(LeaseGrant grant)) {
                grants.add(grant);
            }
            return closed.isEmpty();
        }

        @Override
        public ByteStream open(String kind, byte[] request) throws IOException {
            throw new IOException("nobody asks for streams here");
        }

        @Override
        public void close(String reason) {
            closing.lock();
            closed.add(reason);
            closing.unlock();
        }
    }

    @BeforeEach
    void openSession() throws Exception {
        Change admitted = new Change.Put(Node.create(HOSTILE_NODE, Node.Role.WORKER, "192.168.0.2"));
        state.apply(1, 1, Codec.BINARY.write(new Batch(Instant.EPOCH, List.of(admitted))));
        runtime.onLeadershipGained(1, Duration.ZERO);
        sendToLeader(new Upward.Hello(Managers.description(), "", ""));
        assertThat(session.closed).isEmpty();
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private void sendToLeader(Upward message) {
        runtime.sessions().onNodeMessage(session, Codec.BINARY.write(message));
    }

    /// Verifies that `isLeading` stays false until the actor has been notified of the election. `swarm init` sends
    /// a command as soon as the manager leads, and does not retry.
    @Test
    void aManagerReportsLeadershipOnlyAfterItsActorWasNotified() {
        runtime.onLeadershipLost();
        Thread elected = Thread.currentThread();
        List<Boolean> meanwhile = new ArrayList<>();
        log.onMemberLookup = () -> {
            if (Thread.currentThread().equals(elected)) {
                meanwhile.add(runtime.isLeading());
            }
        };

        runtime.onLeadershipGained(2, Duration.ZERO);

        assertThat(meanwhile).containsOnly(false);
        assertThat(runtime.isLeading()).isTrue();
    }

    @Test
    @Timeout(120)
    void aFloodingNodeGetsBackpressureAndLosesNoMessage() throws InterruptedException {
        int beats = 50_000;
        Thread flood = Thread.ofPlatform().unstarted(() -> {
            for (int i = 0; i < beats; i++) {
                sendToLeader(new Upward.Heartbeat());
            }
        });
        session.closing.lock();
        try {
            // The session is unknown in the next term, so the leader closes the session on each heartbeat.
            runtime.onLeadershipGained(2, Duration.ZERO);
            flood.start();
            while (flood.isAlive() && flood.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
            assertThat(flood.isAlive()).isTrue();
        } finally {
            session.closing.unlock();
        }

        flood.join();
        while (session.closed.size() < beats) {
            Thread.sleep(10);
        }
        assertThat(session.closed).hasSize(beats).containsOnly("this manager does not know the session");
    }

    @Test
    @Timeout(120)
    void aFullMailboxDelaysNoLeaseAndOnlyACommitRenewsIt() throws InterruptedException {
        var origin = new Task.Origin(new Id<>("db"), 1, new Id<>("revision"), 0);
        Task task = Task.create(new Id<>("task"), origin, TaskState.RUNNING, Instant.EPOCH)
                .assignedTo(HOSTILE_NODE, Instant.EPOCH)
                .withFence(Optional.of(new Task.Fence("db", 1, true)));
        var request = new Upward.OfLeases(
                new LeaseRequest(Duration.ZERO, List.of(new LeaseRequest.Holder(task.id(), 1)), false));
        session.closing.lock();
        try {
            runtime.onLeadershipGained(2, Duration.ZERO);
            state.apply(2, 2, Codec.BINARY.write(new Batch(Instant.EPOCH, List.of(new Change.Put(task)))));
            for (int i = 0; i < 50_000; i++) {
                sendToLeader(new Upward.Heartbeat());
            }

            sendToLeader(request);
            log.interimProposals.take().accept(new Submission.NotLeader(Optional.empty()));
            assertThat(session.grants).isEmpty();
            sendToLeader(request);
            log.interimProposals.take().accept(new Submission.Committed(3));

            assertThat(session.grants).flatExtracting(LeaseGrant::renewed).containsExactly(task.id());
            assertThat(session.closed).isEmpty();
        } finally {
            session.closing.unlock();
        }
        while (!session.closed.contains("the leader has dropped messages while it was behind")) {
            sendToLeader(new Upward.Heartbeat());
            Thread.sleep(10);
        }
    }

    /// Verifies that a message with very many tiny values is rejected. Decoded into objects, 8 MB of such values
    /// would not fit into the heap of a small leader.
    @Test
    void aMessageOfVeryManyTinyValuesIsNotRead() {
        sendToLeader(new Upward.Drops(Collections.nCopies(400_000, new Id<>("a"))));

        assertThat(session.closed).singleElement().asString().contains("cannot be read");
    }

    /// Verifies that messages wait undecoded while the leader is busy. Each message is short, but when decoded
    /// takes more than half of the memory budget for the messages of all nodes.
    @Test
    @Timeout(120)
    void messagesOfAllNodesWaitUndecodedWhileTheLeaderIsBehind() throws InterruptedException {
        var report = new Report(new Id<>("task"), TaskStatus.of(Instant.EPOCH, TaskState.RUNNING, ""));
        byte[] one = Codec.BINARY.write(new Upward.Reports(List.of(report)));
        int count = Codec.MEMORY_BYTES_MAX * 9 / 10 / (Codec.BINARY.measure(one).memoryBytes() - 300);
        var large = new Upward.Reports(Collections.nCopies(count, report));
        List<Thread> senders = new ArrayList<>();
        session.closing.lock();
        try {
            runtime.onLeadershipGained(2, Duration.ZERO);
            sendToLeader(new Upward.Heartbeat());
            for (int i = 0; i < 6; i++) {
                senders.add(Thread.ofPlatform().start(() -> sendToLeader(large)));
            }
            while (senders.stream().anyMatch(sender -> sender.getState() != Thread.State.TIMED_WAITING)) {
                Thread.yield();
            }

            assertThat(senders)
                    .filteredOn(sender -> Arrays.stream(sender.getStackTrace())
                            .anyMatch(call -> call.getMethodName().equals("offer")))
                    .hasSize(1);
        } finally {
            session.closing.unlock();
        }
        for (Thread sender : senders) {
            sender.join();
        }
    }

    @Test
    void aMessageAboutImagesWithoutContentIsNotRead() {
        runtime.sessions().onNodeMessage(session, Codec.BINARY.write(Map.of("OfImages", Map.of())));

        assertThat(session.closed).singleElement().asString().contains("cannot be read");
    }

    /// Verifies that the names that a node reports are truncated and stripped of control characters, and that an
    /// overlong address is rejected. The leader copies these strings for each event and each task.
    @Test
    void aNodesNamesAndAddressAreLimitedAndSanitized() {
        String name = "\u001b" + "a".repeat(10_000);
        Map<String, Object> description = Map.of(
                "Hostname", name,
                "Platform", Map.of("Architecture", name, "OS", name),
                "Engine", Map.of("EngineVersion", name));

        Node.Description read = Codec.BINARY.readLimited(Codec.BINARY.write(description), Node.Description.class);

        assertThat(List.of(
                        read.hostname(),
                        read.platform().architecture(),
                        read.platform().os(),
                        read.engine().engineVersion()))
                .containsOnly(" " + "a".repeat(254) + "...");
        assertThat(NodeSessions.isValidNodeAddress("fe80::1%1")).isTrue();
        assertThat(NodeSessions.isValidNodeAddress("fe80::1%" + "0".repeat(10_000)))
                .isFalse();
    }

    /// Verifies that a worker cannot fill the leader's request queue with hello messages that claim a manager
    /// address. The leader's first batch is never committed in this test, so the queue would keep each request.
    @Test
    void aWorkersHellosWithAManagerAddressDoNotFillTheLeadersQueue() throws Exception {
        byte[] hello = Codec.BINARY.write(new Upward.Hello(Managers.description(), "", "192.168.0.2:2377"));
        for (int i = 0; i <= Limits.DEFAULT.waitingRequests(); i++) {
            var next = new RecordingSession();
            runtime.sessions().onNodeMessage(next, hello);
            runtime.sessions().onSessionClosed(next);
        }

        assertThat(runtime.execute(new Command.PartNode(HOSTILE_NODE), Duration.ofSeconds(1)))
                .isEqualTo(new Response.Unavailable("context deadline exceeded"));
    }

    @Test
    void aMessageWithAVeryLongTextIsNotRead() {
        sendToLeader(new Upward.Drops(List.of(new Id<>("a".repeat(2 << 20)))));

        assertThat(session.closed).singleElement().asString().contains("cannot be read");
    }

    /// Verifies that the leader does not queue a request with thousands of short names. Such a request is short on
    /// the wire, but takes 300 KB while queued.
    @Test
    void requestsWithThousandsOfShortNamesAreNotQueued() {
        for (int i = 0; i <= 200; i++) {
            sendToLeader(new Upward.Hosts(
                    new Id<>("guest"), "container", "open", Collections.nCopies(5000, "a"), "", false));
        }
        for (int i = 0; i < 200; i++) {
            sendToLeader(new Upward.Drops(List.of()));
        }

        assertThat(session.closed).isEmpty();
    }

    @Test
    void aNodeCanNeitherFloodNorForgeLogLines() {
        List<String> lines = new ArrayList<>();
        Logger logger = Logger.getLogger(ManagerRuntime.class.getName());
        logger.setFilter(line -> !lines.add(line.getMessage()));
        try {
            for (int i = 0; i < 3; i++) {
                runtime.sessions()
                        .onNodeMessage(session, Codec.BINARY.write(Map.of("marker\n".repeat(5000) + i, Map.of())));
            }
        } finally {
            logger.setFilter(null);
        }

        assertThat(lines).singleElement().asString().hasSizeLessThan(600).contains("marker?marker");
    }

    @Test
    void oneNodesRequestsCannotBlockThoseOfOthers() {
        for (int i = 0; i < 200; i++) {
            sendToLeader(new Upward.Drops(List.of()));
        }
        assertThat(session.closed).isEmpty();

        sendToLeader(new Upward.Drops(List.of()));

        assertThat(session.closed).containsExactly("200 requests of this node are waiting already: try again later");
    }
}
