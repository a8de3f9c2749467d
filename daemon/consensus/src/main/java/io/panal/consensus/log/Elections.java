package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.actor.ActorLoop;
import io.panal.core.member.Candidacy;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/// Executes the election decisions of [Candidacy]: reads Ratis's state, probes the leader's host, and starts Raft
/// elections.
final class Elections implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Elections.class.getName());
    /// The timeout of the TCP connection that tests whether the leader is alive.
    private static final int PROBE_MILLIS = 300;
    /// The longest time for which this member withholds a Raft pre-vote response while checking whether the leader
    /// is alive. The time suffices for two probes on a busy host, and is below the candidate's timeout of 3 s.
    private static final int PRE_VOTE_DELAY_MILLIS_MAX = 1500;

    /// Supplies Ratis's state for the swarm's Raft group; empty if the log is not open.
    private final Supplier<Optional<RaftServer.Division>> division;
    /// Looks up a node's `host:port` by node ID.
    private final Function<String, Optional<String>> address;
    /// Executes the election actions that [Candidacy] requests, in order. Uses a separate thread, so that the
    /// election logic never waits for Ratis's locks.
    private final ExecutorService effectExecutor = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("election-steps").daemon().factory());
    /// Blocks the pending pre-vote requests until this member may respond.
    private final AtomicReference<CountDownLatch> preVoteLatch = new AtomicReference<>(new CountDownLatch(1));

    /// Runs the [Candidacy] actor, which decides when to start an election.
    private final ActorLoop<Candidacy.Event, Candidacy.Effect> loop;
    /// Indicates that this member avoids leadership, and so starts no early elections.
    private volatile boolean isDeclining;

    /// Creates the election actor of a member, without starting the actor.
    ///
    /// @param address the lookup of a node's `host:port`
    /// @param onFailure the callback for the reason why elections can no longer be started
    Elections(
            String nodeId,
            Supplier<Optional<RaftServer.Division>> division,
            Function<String, Optional<String>> address,
            Consumer<String> onFailure) {
        this.division = division;
        this.address = address;
        var candidacy = new Candidacy(new Id<>(nodeId));
        loop = new ActorLoop<>(
                "elections",
                candidacy,
                Candidacy.Woken::new,
                effect -> effectExecutor.execute(() -> perform(effect)),
                onFailure);
    }

    /// Starts the election actor, and sends the actor the initial Raft state.
    void start() {
        var _ = loop.start();
        pollState();
    }

    /// Reports Ratis's current role and leader to [Candidacy], which detects a silent or missing leader.
    void pollState() {
        loop.post(readState());
    }

    /// Notifies the election logic that the Raft leader has changed. Reads Ratis's state on a new thread, because
    /// Ratis calls this method in the middle of the change.
    void onLeaderChanged() {
        Thread _ = Thread.ofVirtual().name("look").start(this::pollState);
    }

    /// Sets whether this member avoids leadership, and so starts no early elections.
    void declineLeadership(boolean declines) {
        isDeclining = declines;
    }

    /// Returns whether this member currently avoids becoming the Raft leader.
    boolean isDeclining() {
        return isDeclining;
    }

    /// Notifies the election actor that a leader has opened a replication stream to this member.
    void onStreamStarted(String nodeId) {
        loop.post(new Candidacy.StreamBegan(new Id<>(nodeId)));
    }

    /// Notifies the election actor that a replication stream has closed, which may mean that the leader has
    /// failed.
    void onStreamEnded(String nodeId) {
        loop.post(new Candidacy.StreamEnded(new Id<>(nodeId)));
    }

    /// Notifies the election actor that another candidate has asked for this member's vote.
    void onVoteRequested(String nodeId) {
        loop.post(new Candidacy.VoteRequested(new Id<>(nodeId)));
    }

    /// Blocks a pre-vote request until this member has probed the leader, so that Ratis's response reflects the
    /// probe's result.
    void onPreVoteRequested(String nodeId) {
        CountDownLatch decided = preVoteLatch.get();
        loop.post(new Candidacy.PreVoteRequested(new Id<>(nodeId)));
        Interrupts.runOrReturn(() -> decided.await(PRE_VOTE_DELAY_MILLIS_MAX, TimeUnit.MILLISECONDS));
    }

    /// Notifies the election actor that another Raft member has started.
    void onMemberAnnounced(String nodeId) {
        loop.post(new Candidacy.PeerStarted(new Id<>(nodeId)));
    }

    /// Executes one decision of the election actor, such as probing the leader or starting an election.
    private void perform(Candidacy.Effect effect) {
        switch (effect) {
            case Candidacy.QueryRaftStatus _ -> pollState();
            case Candidacy.ProbeLeader(Id<Node> node) ->
                Thread.ofVirtual().name("probe").start(() -> loop.post(new Candidacy.LeaderProbed(node, probe(node))));
            case Candidacy.ForgetLeader(Id<Node> leader) ->
                division.get().ifPresent(server -> RatisInternals.forgetLeader(server, leader.value()));
            case Candidacy.RespondToPreVotes _ ->
                preVoteLatch.getAndSet(new CountDownLatch(1)).countDown();
            case Candidacy.StartElection _ -> {
                if (!isDeclining) {
                    division.get().ifPresent(RatisInternals::startElection);
                }
            }
        }
    }

    /// Returns the local Raft role, the leader, the time since the leader's last message, and the members.
    private Candidacy.RaftStatus readState() {
        return division.get().map(Elections::readState).orElseGet(Elections::emptyState);
    }

    /// Returns the status of a follower without leader or members, for when Ratis is not running.
    private static Candidacy.RaftStatus emptyState() {
        return new Candidacy.RaftStatus(Candidacy.Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of());
    }

    /// Reads the role, the leader, the time since the leader's last message, and the members from Ratis.
    private static Candidacy.RaftStatus readState(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        if (!info.getLifeCycleState().isRunning()) {
            return emptyState();
        }
        Optional<Id<Node>> leader = Optional.ofNullable(info.getLeaderId()).map(Elections::node);
        long silence = info.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
        return new Candidacy.RaftStatus(
                role(info),
                leader,
                leader.isPresent() ? Duration.ofMillis(silence) : Duration.ZERO,
                MemberChanges.members(division.getRaftConf()).stream()
                        .map(member -> new Id<Node>(member.nodeId()))
                        .sorted()
                        .toList());
    }

    /// Extracts the node ID from a Raft member ID.
    private static Id<Node> node(RaftPeerId member) {
        return new Id<>(Member.nodeOf(member.toString()));
    }

    /// Returns whether Ratis is currently leader, candidate or follower.
    private static Candidacy.Role role(DivisionInfo info) {
        return info.isLeader()
                ? Candidacy.Role.LEADER
                : info.isCandidate() ? Candidacy.Role.CANDIDATE : Candidacy.Role.FOLLOWER;
    }

    /// Tests whether a node is alive by opening a TCP connection. The node's kernel responds even if the process
    /// is busy.
    private Candidacy.ProbeResult probe(Id<Node> node) {
        Optional<String> place = address.apply(node.value());
        if (place.isEmpty()) {
            return Candidacy.ProbeResult.SILENT;
        }
        try (Socket probe = new Socket()) {
            probe.connect(MemberNames.socketAddress(place.get()), PROBE_MILLIS);
            return Candidacy.ProbeResult.LISTENS;
        } catch (ConnectException refused) {
            LOG.log(INFO, () -> "leader refuses connections node=%s reason=%s".formatted(node, refused.getMessage()));
            return Candidacy.ProbeResult.REFUSES;
        } catch (IOException silent) {
            LOG.log(INFO, () -> "leader silent node=%s reason=%s".formatted(node, silent.getMessage()));
            return Candidacy.ProbeResult.SILENT;
        }
    }

    @Override
    public void close() {
        loop.close();
        effectExecutor.shutdown();
    }
}
