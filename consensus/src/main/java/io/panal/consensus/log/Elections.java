package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.actor.ActorLoop;
import io.panal.core.member.Candidacy;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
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
    private static final int PROBE_MILLIS = 300;
    /// Limits the delay of a pre-vote response while the leader is probed. Allows two probes on a busy host; the
    /// candidate waits for 3 s.
    private static final int PRE_VOTE_DELAY_MILLIS_MAX = 1500;

    private final Supplier<Optional<RaftServer.Division>> division;
    private final Function<String, Optional<String>> address;
    /// Executes the effects of [Candidacy] in order, so that the actor's thread never waits for Ratis's locks.
    private final ExecutorService effectExecutor = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("election-steps").daemon().factory());
    /// Blocks the pending pre-vote requests until this member may respond.
    private final AtomicReference<CountDownLatch> preVoteLatch = new AtomicReference<>(new CountDownLatch(1));

    private final ActorLoop<Candidacy.Event, Candidacy.Effect> loop;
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

    void start() {
        var _ = loop.start();
        pollState();
    }

    /// Reports Ratis's current role and leader to [Candidacy], which detects a silent or missing leader.
    void pollState() {
        loop.post(readState());
    }

    /// Polls Ratis's state on a new thread after a leader change, because Ratis calls this in the middle of the
    /// change.
    void onLeaderChanged() {
        Thread _ = Thread.ofVirtual().name("look").start(this::pollState);
    }

    void declineLeadership(boolean declines) {
        isDeclining = declines;
    }

    boolean isDeclining() {
        return isDeclining;
    }

    void onStreamStarted(String nodeId) {
        loop.post(new Candidacy.StreamBegan(new Id<>(nodeId)));
    }

    void onStreamEnded(String nodeId) {
        loop.post(new Candidacy.StreamEnded(new Id<>(nodeId)));
    }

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

    void onMemberAnnounced(String nodeId) {
        loop.post(new Candidacy.PeerStarted(new Id<>(nodeId)));
    }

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

    private Candidacy.RaftStatus readState() {
        return division.get().map(Elections::readState).orElseGet(Elections::emptyState);
    }

    private static Candidacy.RaftStatus emptyState() {
        return new Candidacy.RaftStatus(Candidacy.Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of());
    }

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

    private static Id<Node> node(RaftPeerId member) {
        return new Id<>(Member.nodeOf(member.toString()));
    }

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
