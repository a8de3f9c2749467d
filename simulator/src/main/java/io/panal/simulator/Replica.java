package io.panal.simulator;

import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/// Simulates a manager's Raft member with the behaviour of Apache Ratis 3.3.0: a term, a vote, and entries from a
/// leader.
///
/// Uses the daemon's timeouts (`RatisSettings`). [SimulatedCandidate] decides when the member starts an election.
final class Replica {
    static final Duration TICK = Duration.ofMillis(100);
    static final Duration ELECTION_TIMEOUT_MIN = Duration.ofSeconds(5);
    static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(7);
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);

    private final RaftGroup replicas;
    private final World world;
    private final SimulatedManagerRole manager;
    private final MemberId id;
    private final ReplicaLog log;
    private final SimulatedCandidate candidate;
    private final LogEncryption encryption;
    private final SimulatedLogAdmission admission;
    private final LeaderState leaderState;

    private long term;
    private Optional<MemberId> vote = Optional.empty();
    private Role role = Role.FOLLOWER;
    private Optional<Id<Node>> leader = Optional.empty();
    private Instant lastLeaderContactAt = World.BEGINNING;
    private boolean isOpen;

    /// Counts how often this member was closed, so that timers from before a close are ignored.
    private int epoch;

    private boolean wasMember;
    private Instant missingSince = Instant.MAX;

    Replica(RaftGroup replicas, SimulatedManagerRole manager, MemberId id, List<MemberId> founders) {
        this.replicas = replicas;
        this.world = replicas.world();
        this.manager = manager;
        this.id = id;
        this.log = new ReplicaLog(replicas, this);
        this.candidate = new SimulatedCandidate(replicas, this);
        this.encryption = new LogEncryption(this);
        this.admission = new SimulatedLogAdmission(replicas, this);
        this.leaderState = new LeaderState(replicas, this);
        if (!founders.isEmpty()) {
            encryption.addKeys(ManagerKeys.first(randomLong()));
            log.bootstrap(founders);
        }
    }

    SimulatedManagerRole manager() {
        return manager;
    }

    MemberId id() {
        return id;
    }

    ReplicaLog log() {
        return log;
    }

    SimulatedCandidate candidate() {
        return candidate;
    }

    LogEncryption encryption() {
        return encryption;
    }

    SimulatedLogAdmission admission() {
        return admission;
    }

    LeaderState leaderState() {
        return leaderState;
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    Instant now() {
        return world.now();
    }

    long randomLong() {
        return world.random().nextLong();
    }

    boolean isReady() {
        return leaderState.isReady() && manager.machine().isUp();
    }

    boolean leads(long inTerm) {
        return role == Role.LEADER && term == inTerm;
    }

    Optional<Id<Node>> leader() {
        return manager.machine().isUp() ? leader : Optional.empty();
    }

    Duration timeSinceLeaderContact() {
        return leader.isPresent() && role != Role.LEADER
                ? Duration.between(lastLeaderContactAt, world.now())
                : Duration.ZERO;
    }

    /// Returns all Raft members, including joining and leaving members.
    List<MemberId> members() {
        return log.members().all();
    }

    boolean isMajority(Predicate<MemberId> agrees) {
        return log.members().isMajority(agrees);
    }

    /// Starts this member as a follower from the state on disk, as at the daemon's start.
    void open() {
        isOpen = true;
        wasMember = false;
        missingSince = Instant.MAX;
        role = Role.FOLLOWER;
        leader = Optional.empty();
        lastLeaderContactAt = world.now();
        candidate.onDaemonStart();
        encryption.onDaemonStart();
        schedule(TICK, this::tick);
    }

    boolean isOpen() {
        return isOpen;
    }

    /// Returns whether this member was once listed in its own log, and has been missing from the membership for
    /// [#REMOVED_AFTER].
    boolean isRemoved() {
        return missingSince.isBefore(world.now().minus(REMOVED_AFTER));
    }

    void close() {
        isOpen = false;
        epoch++;
        role = Role.FOLLOWER;
        leader = Optional.empty();
        leaderState.clear();
        admission.reset();
    }

    /// Runs an action after a delay, unless this member is closed in the meantime.
    void schedule(Duration delay, Runnable action) {
        int scheduledEpoch = epoch;
        world.schedule(delay, () -> {
            if (isOpen && epoch == scheduledEpoch) {
                action.run();
            }
        });
    }

    /// Runs an action once the simulated disk has written all data so far.
    void afterFsync(Runnable action) {
        schedule(Duration.ofMillis(2).multipliedBy(manager.machine().slowness()), action);
    }

    private void tick() {
        schedule(TICK, this::tick);
        candidate.tick(role == Role.FOLLOWER
                && !lastLeaderContactAt.plus(candidate.electionTimeout()).isAfter(world.now()));
        if (role == Role.LEADER && !leaderState.maintainLeadership()) {
            becomeFollower(term, Optional.empty());
        }
        if (!encryption.keys().equals(ManagerKeys.NONE)) {
            encryption.tick(log.applied(), log.batches());
        }
        boolean isMember = log.members().members().contains(id);
        wasMember |= isMember;
        boolean isMissing = wasMember && !isMember;
        missingSince = isMissing ? (missingSince.equals(Instant.MAX) ? world.now() : missingSince) : Instant.MAX;
    }

    /// Makes this member a follower and resets the election timer, for a newer term or for a leader of the current
    /// term.
    void becomeFollower(long newTerm, Optional<Id<Node>> newLeader) {
        if (newTerm > term) {
            term = newTerm;
            vote = Optional.empty();
        }
        if (role == Role.LEADER) {
            leaderState.stepDown(newLeader);
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        lastLeaderContactAt = world.now();
    }

    void forgetLeader(Id<Node> lostLeader) {
        leader = leader.filter(node -> role == Role.LEADER || !node.equals(lostLeader));
    }

    /// Makes this member a candidate for election.
    ///
    /// @param startsTerm whether to begin a new term and vote for itself; false for the pre-vote, which only asks
    ///     whether the member would be elected
    void becomeCandidate(boolean startsTerm) {
        role = Role.CANDIDATE;
        leader = Optional.empty();
        if (startsTerm) {
            term++;
            vote = Optional.of(id);
        }
    }

    void becomeLeader() {
        role = Role.LEADER;
        leader = Optional.of(id.node());
        leaderState.beginTerm();
    }

    SimulatedCandidate.Vote onVoteRequest(SimulatedCandidate.VoteRequest ballot) {
        boolean isGranted = decideVote(ballot);
        return new SimulatedCandidate.Vote(term, isGranted);
    }

    /// Decides on a request for a vote or a pre-vote, and records the term and the vote of a real election.
    ///
    /// @return whether this member grants the vote, or would do so
    private boolean decideVote(SimulatedCandidate.VoteRequest ballot) {
        boolean isMember = members().contains(ballot.candidate());
        boolean isPreVote = ballot.isPreVote();
        boolean hasVoted = ballot.term() == term
                && vote.filter(votedFor -> !votedFor.equals(ballot.candidate())).isPresent();
        boolean hasLiveLeader = role == Role.LEADER
                || (leader.isPresent()
                        && !leader.get().equals(ballot.candidate().node())
                        && timeSinceLeaderContact().compareTo(ELECTION_TIMEOUT_MIN) < 0);
        if (!isMember
                || (!isPreVote && (ballot.term() < term || hasVoted))
                || ((isPreVote || ballot.term() == term) && hasLiveLeader)) {
            return false;
        }
        boolean isBehind = ballot.lastTerm() < log.lastTerm()
                || (ballot.lastTerm() == log.lastTerm() && ballot.length() < log.length());
        if (!isPreVote) {
            becomeFollower(ballot.term(), Optional.empty());
            vote = isBehind ? vote : Optional.of(ballot.candidate());
        }
        return !isBehind;
    }

    AppendRequest.Response onAppendRequest(Id<Node> from, AppendRequest request) {
        if (request.term() < term) {
            return new AppendRequest.Response(term, false, 0, log.committed());
        }
        boolean isNew = !leader.equals(Optional.of(from));
        becomeFollower(request.term(), Optional.of(from));
        if (isNew) {
            candidate.onLeaderStreamOpened(from);
        }
        OptionalInt matchedLength = log.appendFromLeader(request);
        if (matchedLength.isEmpty()) {
            return new AppendRequest.Response(
                    term, false, Math.min(log.length(), request.backtrackIndex()), log.committed());
        }
        afterFsync(log::applyCommitted);
        return new AppendRequest.Response(term, true, matchedLength.getAsInt(), log.committed());
    }

    @Override
    public String toString() {
        return "%s %s term=%d leader=%s members=%s entries=%d committed=%d %s"
                .formatted(
                        manager.machine(),
                        isOpen ? role : "DOWN",
                        term,
                        leader.flatMap(replicas::of)
                                .map(other -> other.manager.machine().name())
                                .orElse("none"),
                        members().stream()
                                .map(member -> replicas.of(member.node())
                                        .map(other ->
                                                other.manager.machine().name().replaceAll(".*-", "") + "."
                                                        + member.life())
                                        .orElse("gone"))
                                .toList(),
                        log.length(),
                        log.committed(),
                        encryption);
    }
}
