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

/// One manager's copy of the log, with the behaviour of Apache Ratis 3.3.0: a term, a vote, and entries from a
/// leader.
///
/// It uses the daemon's timeouts (`RatisSettings`). [SimulatedCandidate] decides when it stands for election.
final class Replica {
    static final Duration TICK = Duration.ofMillis(100);
    static final Duration SHORTEST_SILENCE = Duration.ofSeconds(5);
    static final Duration LONGEST_SILENCE = Duration.ofSeconds(7);
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);

    private final RaftGroup all;
    private final World world;
    private final SimulatedManagerRole manager;
    private final MemberId id;
    private final ReplicaLog copy;
    private final SimulatedCandidate standing;
    private final LogEncryption sealing;
    private final SimulatedLogAdmission entrance;
    private final LeaderState leaderState;

    private long term;
    private Optional<MemberId> vote = Optional.empty();
    private Role role = Role.FOLLOWER;
    private Optional<Id<Node>> leader = Optional.empty();
    private Instant heard = World.BEGINNING;
    private boolean isOpen;

    /// Counts how often it was closed.
    private int epoch;

    private boolean wasMember;
    private Instant missingSince = Instant.MAX;

    Replica(RaftGroup all, SimulatedManagerRole manager, MemberId id, List<MemberId> founders) {
        this.all = all;
        this.world = all.world();
        this.manager = manager;
        this.id = id;
        this.copy = new ReplicaLog(all, this);
        this.standing = new SimulatedCandidate(all, this);
        this.sealing = new LogEncryption(this);
        this.entrance = new SimulatedLogAdmission(all, this);
        this.leaderState = new LeaderState(all, this);
        if (!founders.isEmpty()) {
            sealing.addKeys(ManagerKeys.first(randomLong()));
            copy.bootstrap(founders);
        }
    }

    SimulatedManagerRole manager() {
        return manager;
    }

    MemberId id() {
        return id;
    }

    ReplicaLog log() {
        return copy;
    }

    SimulatedCandidate candidate() {
        return standing;
    }

    LogEncryption encryption() {
        return sealing;
    }

    SimulatedLogAdmission admission() {
        return entrance;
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
        return leader.isPresent() && role != Role.LEADER ? Duration.between(heard, world.now()) : Duration.ZERO;
    }

    /// All members, including those that are joining or leaving.
    List<MemberId> members() {
        return copy.members().all();
    }

    boolean isMajority(Predicate<MemberId> agrees) {
        return copy.members().isMajority(agrees);
    }

    /// The daemon starts with what is on its disk.
    void open() {
        isOpen = true;
        wasMember = false;
        missingSince = Instant.MAX;
        role = Role.FOLLOWER;
        leader = Optional.empty();
        heard = world.now();
        standing.onDaemonStart();
        sealing.onDaemonStart();
        schedule(TICK, this::tick);
    }

    boolean isOpen() {
        return isOpen;
    }

    /// Whether its log has not listed it for a while.
    boolean isRemoved() {
        return missingSince.isBefore(world.now().minus(REMOVED_AFTER));
    }

    void close() {
        isOpen = false;
        epoch++;
        role = Role.FOLLOWER;
        leader = Optional.empty();
        leaderState.clear();
        entrance.reset();
    }

    /// Runs only until this member is closed.
    void schedule(Duration delay, Runnable deed) {
        int began = epoch;
        world.schedule(delay, () -> {
            if (isOpen && epoch == began) {
                deed.run();
            }
        });
    }

    /// Runs when the disk has written everything so far.
    void afterFsync(Runnable deed) {
        schedule(Duration.ofMillis(2).multipliedBy(manager.machine().slowness()), deed);
    }

    private void tick() {
        schedule(TICK, this::tick);
        standing.tick(role == Role.FOLLOWER && !heard.plus(standing.electionTimeout()).isAfter(world.now()));
        if (role == Role.LEADER && !leaderState.maintainLeadership()) {
            becomeFollower(term, Optional.empty());
        }
        if (!sealing.keys().equals(ManagerKeys.NONE)) {
            sealing.tick(copy.applied(), copy.batches());
        }
        boolean isMember = copy.members().members().contains(id);
        wasMember |= isMember;
        boolean isMissing = wasMember && !isMember;
        missingSince = isMissing ? (missingSince.equals(Instant.MAX) ? world.now() : missingSince) : Instant.MAX;
    }

    /// A new term, or a new leader in this term.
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
        heard = world.now();
    }

    void forgetLeader(Id<Node> gone) {
        leader = leader.filter(node -> role == Role.LEADER || !node.equals(gone));
    }

    /// Stands for election: first asks whether it would be elected, unless it has already begun another term.
    void becomeCandidate(boolean certain) {
        role = Role.CANDIDATE;
        leader = Optional.empty();
        if (certain) {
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
        boolean isGiven = decideVote(ballot);
        return new SimulatedCandidate.Vote(term, isGiven);
    }

    /// @return whether this member gives its vote, or would give it
    private boolean decideVote(SimulatedCandidate.VoteRequest ballot) {
        boolean isMember = members().contains(ballot.candidate());
        boolean isAsking = ballot.isPreVote();
        boolean hasVoted = ballot.term() == term
                && vote.filter(given -> !given.equals(ballot.candidate())).isPresent();
        boolean isLed = role == Role.LEADER
                || (leader.isPresent()
                        && !leader.get().equals(ballot.candidate().node())
                        && timeSinceLeaderContact().compareTo(SHORTEST_SILENCE) < 0);
        if (!isMember
                || (!isAsking && (ballot.term() < term || hasVoted))
                || ((isAsking || ballot.term() == term) && isLed)) {
            return false;
        }
        boolean isBehind = ballot.lastTerm() < copy.lastTerm()
                || (ballot.lastTerm() == copy.lastTerm() && ballot.length() < copy.length());
        if (!isAsking) {
            becomeFollower(ballot.term(), Optional.empty());
            vote = isBehind ? vote : Optional.of(ballot.candidate());
        }
        return !isBehind;
    }

    AppendRequest.Response onAppendRequest(Id<Node> from, AppendRequest sent) {
        if (sent.term() < term) {
            return new AppendRequest.Response(term, false, 0, copy.committed());
        }
        boolean isNew = !leader.equals(Optional.of(from));
        becomeFollower(sent.term(), Optional.of(from));
        if (isNew) {
            standing.onLeaderStreamOpened(from);
        }
        OptionalInt taken = copy.appendFromLeader(sent);
        if (taken.isEmpty()) {
            return new AppendRequest.Response(term, false, Math.min(copy.length(), sent.backtrackIndex()), copy.committed());
        }
        afterFsync(copy::applyCommitted);
        return new AppendRequest.Response(term, true, taken.getAsInt(), copy.committed());
    }

    @Override
    public String toString() {
        return "%s %s term=%d leader=%s members=%s entries=%d committed=%d %s"
                .formatted(
                        manager.machine(),
                        isOpen ? role : "DOWN",
                        term,
                        leader.flatMap(all::of)
                                .map(other -> other.manager.machine().name())
                                .orElse("none"),
                        members().stream()
                                .map(member -> all.of(member.node())
                                        .map(other ->
                                                other.manager.machine().name().replaceAll(".*-", "") + "."
                                                        + member.life())
                                        .orElse("gone"))
                                .toList(),
                        copy.length(),
                        copy.committed(),
                        sealing);
    }
}
