package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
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
    /// The interval at which a simulated Raft member checks timers.
    static final Duration TICK = Duration.ofMillis(100);
    static final Duration ELECTION_TIMEOUT_MIN = Duration.ofSeconds(5);
    static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(7);
    /// The time for which a member must be missing from the Raft membership to count as removed.
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated manager that applies this Raft member's committed entries.
    private final SimulatedManagerRole manager;
    private final MemberId id;
    /// This member's copy of the Raft log.
    private final ReplicaLog log;
    /// Runs this member's Raft elections.
    private final SimulatedCandidate candidate;
    /// Holds this member's log encryption keys and snapshot.
    private final LogEncryption encryption;
    /// Decides which nodes may send Raft calls to this member.
    private final SimulatedLogAdmission admission;
    /// Appends and commits entries while this member is the Raft leader.
    private final LeaderState leaderState;

    /// This member's current Raft term.
    private long term;
    /// The candidate for which this member has voted in the current term, if any.
    private Optional<MemberId> vote = Optional.empty();
    /// This member's Raft role: follower, candidate or leader.
    private Role role = Role.FOLLOWER;
    /// The current Raft leader according to this member, if known.
    private Optional<Id<Node>> leader = Optional.empty();
    /// The time at which the election timer was last reset, usually by a message from the leader.
    private Instant lastLeaderContactAt = World.BEGINNING;
    /// Records whether this Raft member is running.
    private boolean isOpen;

    /// Counts how often this member was closed, so that timers from before a close are ignored.
    private int epoch;

    /// Records whether the Raft membership has listed this member at any time since the last start.
    private boolean wasMember;
    /// The time at which this member disappeared from the Raft membership; otherwise `Instant.MAX`.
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

    /// Returns the simulated manager that applies this Raft member's committed entries.
    SimulatedManagerRole manager() {
        return manager;
    }

    MemberId id() {
        return id;
    }

    /// Returns this member's copy of the Raft log.
    ReplicaLog log() {
        return log;
    }

    /// Returns the component that runs this member's Raft elections.
    SimulatedCandidate candidate() {
        return candidate;
    }

    /// Returns the component with this member's log encryption keys and snapshot.
    LogEncryption encryption() {
        return encryption;
    }

    /// Returns the filter that decides which nodes may send Raft calls to this member.
    SimulatedLogAdmission admission() {
        return admission;
    }

    /// Returns the component that appends and commits entries while this member leads.
    LeaderState leaderState() {
        return leaderState;
    }

    /// Returns whether this Raft member is a follower, a candidate or the leader.
    Role role() {
        return role;
    }

    /// Returns this member's current Raft term.
    long term() {
        return term;
    }

    /// Returns the simulation's virtual time.
    Instant now() {
        return world.now();
    }

    /// Returns the next number from the simulation's seeded generator.
    long randomLong() {
        return world.random().nextLong();
    }

    /// Returns whether this member is a running Raft leader that has applied all entries of previous leaders.
    boolean isReady() {
        return leaderState.isReady() && manager.machine().isUp();
    }

    /// Returns whether this member is still the Raft leader in the given term.
    boolean leads(long inTerm) {
        return role == Role.LEADER && term == inTerm;
    }

    /// Returns the Raft leader according to this member; empty if unknown or if the daemon is down.
    Optional<Id<Node>> leader() {
        return manager.machine().isUp() ? leader : Optional.empty();
    }

    /// Returns the time since the leader's last message; zero on the leader, or without a leader.
    Duration timeSinceLeaderContact() {
        return leader.isPresent() && role != Role.LEADER
                ? Duration.between(lastLeaderContactAt, world.now())
                : Duration.ZERO;
    }

    /// Returns all Raft members, including joining and leaving members.
    List<MemberId> members() {
        return log.members().all();
    }

    /// Returns whether the agreeing members form a quorum of the current Raft membership.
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

    /// Returns whether this Raft member is running.
    boolean isOpen() {
        return isOpen;
    }

    /// Returns whether this simulated member has been removed from the Raft group: the member was once in the
    /// member list, and has been missing for [#REMOVED_AFTER].
    boolean isRemoved() {
        return missingSince.isBefore(world.now().minus(REMOVED_AFTER));
    }

    /// Stops this Raft member and cancels all timers. The log, term and vote are kept.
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

    /// Runs the periodic Raft work: election timeout, heartbeats, snapshots, and detection of this member's
    /// removal.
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

    /// Clears this follower's known leader, if that leader is `lostLeader`.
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

    /// Makes this member the Raft leader after a won election.
    void becomeLeader() {
        role = Role.LEADER;
        leader = Optional.of(id.node());
        leaderState.beginTerm();
    }

    /// Grants or denies a Raft vote or pre-vote.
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

    /// Handles a leader's AppendEntries request. Rejects a stale term, or entries that do not continue the local
    /// log.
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
