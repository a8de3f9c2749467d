package io.panal.core.member;

import io.panal.core.Actor;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides when a member of the log stands for election, so that a swarm without a leader has a new one within a
/// second or two.
///
/// The Raft engine has its own election timeout, but that is long because heartbeats are rare; it is the last
/// resort. This class detects a dead leader earlier: the connections of a process close when it ends, and a host
/// without power does not answer.
///
/// **A member can never be sure that the leader is dead**, because the fault may be in its own network. So it only
/// stops following the leader, and asks the others whether they would vote for it (the pre-vote of Ongaro's thesis,
/// section 9.6). A member that is asked probes the leader itself before it answers. A new term therefore begins only
/// when a majority has lost the leader.
///
/// Members take turns in the order of their ids, so that they do not compete. Each round lasts twice as long as
/// the previous one, until votes arrive within a turn. Rounds become short again if votes arrive in time but are
/// refused, or if other members can be heard again.
public final class Candidacy implements Actor<Candidacy.Event, Candidacy.Effect> {
    /// The time between two members' turns in the first round.
    static final Duration FIRST_SLOT_LENGTH = Duration.ofMillis(800);
    static final Duration SLOT_LENGTH_MAX = Duration.ofSeconds(3);
    /// After this time without a heartbeat, the leader is suspected. It sends one every 2.5 s.
    static final Duration SILENCE_LIMIT = Duration.ofMillis(3_200);
    /// How many connection attempts to the leader's host may time out before it counts as dead. The first packet
    /// may have been lost.
    static final int PROBE_TIMEOUTS_MAX = 2;
    static final Duration FIRST_PROBE_PAUSE = Duration.ofMillis(100);
    static final Duration LONGEST_PROBE_PAUSE = Duration.ofSeconds(1);

    private final Id<Node> self;
    private RaftStatus raftStatus = new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of());
    private Optional<Suspicion> suspicion = Optional.empty();
    private Optional<ElectionSchedule> vacancy = Optional.empty();
    /// This member does not stand before this time, because another one has asked for its vote.
    private Instant electionDeferredUntil = Instant.MIN;
    /// When another member last asked for a vote or announced its start.
    private Instant lastPeerContact = Instant.MIN;
    /// Whether a pre-vote waits for this member's opinion of the leader.
    private boolean hasPendingPreVote;

    /// This member's role in the Raft engine.
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    public sealed interface Event {}

    /// The state of the Raft engine.
    ///
    /// @param leader the leader that this member follows, even if it has died since
    /// @param silence time since the leader's last message; zero if there is no leader
    /// @param members the members with a vote, in the order of their ids
    public record RaftStatus(Role role, Optional<Id<Node>> leader, Duration silence, List<Id<Node>> members)
            implements Event {
        public RaftStatus {
            members = List.copyOf(members);
        }
    }

    /// Another member has opened its stream of entries and heartbeats to this member.
    public record StreamBegan(Id<Node> node) implements Event {}

    /// The stream has ended: the other process ended, or it opens a new stream, as after a change of members.
    public record StreamEnded(Id<Node> node) implements Event {}

    /// The result of [ProbeLeader].
    public record LeaderProbed(Id<Node> node, ProbeResult response) implements Event {}

    /// How a host answers a connection attempt to its managers' port.
    public enum ProbeResult {
        /// A process accepted the connection.
        LISTENS,
        /// The host's kernel refused the connection.
        REFUSES,
        /// There was no answer in time.
        SILENT
    }

    /// Another member asks for this member's vote.
    public record VoteRequested(Id<Node> by) implements Event {}

    /// Another member asks whether this member would vote for it. The Raft engine gets the question after
    /// [RespondToPreVotes].
    public record PreVoteRequested(Id<Node> by) implements Event {}

    /// Another member announces its start, as every member does.
    public record PeerStarted(Id<Node> by) implements Event {}

    /// The time of [#wakeAt] has come.
    public record Woken() implements Event {}

    public sealed interface Effect {}

    /// Ask the Raft engine for its state; [RaftStatus] is the answer.
    public record QueryRaftStatus() implements Effect {}

    /// Try to connect to the member's address; [LeaderProbed] is the answer.
    public record ProbeLeader(Id<Node> node) implements Effect {}

    /// Stop following this leader until its next message. The Raft engine grants no pre-vote while it follows one.
    public record ForgetLeader(Id<Node> leader) implements Effect {}

    /// Pass all waiting pre-votes to the Raft engine, after the effects before this one.
    public record RespondToPreVotes() implements Effect {}

    /// Ask for pre-votes, and stand for election if a majority grants them. Does nothing if there is a leader.
    public record StartElection() implements Effect {}

    /// A leader that may be dead.
    ///
    /// @param timeouts how many connection attempts in a row have timed out
    /// @param pause before the next attempt, if the last one was answered
    /// @param nextProbeAt time of the next attempt; empty while one is in progress
    private record Suspicion(Id<Node> node, Instant since, int timeouts, Duration pause, Optional<Instant> nextProbeAt) {
        boolean isUndecided() {
            return timeouts > 0 || nextProbeAt.isEmpty();
        }

        Suspicion withProbeInProgress() {
            return new Suspicion(node, since, timeouts, pause, Optional.empty());
        }

        Suspicion withProbeTimeout(Instant now) {
            return new Suspicion(node, since, timeouts + 1, pause, Optional.of(now));
        }

        Suspicion withProbeSuccess(Instant now) {
            Duration twice = pause.multipliedBy(2);
            Duration next = twice.compareTo(LONGEST_PROBE_PAUSE) < 0 ? twice : LONGEST_PROBE_PAUSE;
            return new Suspicion(node, since, 0, next, Optional.of(now.plus(pause)));
        }
    }

    /// A time without a leader.
    ///
    /// @param lostLeader the leader that seems dead, and so has no turn
    /// @param round the round's number, from 0
    /// @param slotAt when this member stands if there is still no leader
    /// @param latestSlotAt the latest time to which others can postpone this turn, because a member that can never
    ///     win may ask again and again
    /// @param lastElectionAt when this member last stood; empty once the result is known
    private record ElectionSchedule(Optional<Id<Node>> lostLeader, int round, Instant slotAt, Instant latestSlotAt, Optional<Instant> lastElectionAt) {
        ElectionSchedule withSlotPostponed(Instant until) {
            return new ElectionSchedule(lostLeader, round, later(slotAt, until.isBefore(latestSlotAt) ? until : latestSlotAt), latestSlotAt, lastElectionAt);
        }

        Optional<Instant> resultCheckAt() {
            return lastElectionAt.map(at -> at.plus(FIRST_SLOT_LENGTH));
        }
    }

    public Candidacy(Id<Node> self) {
        this.self = self;
    }

    @Override
    public List<Effect> on(Event event, Instant now) {
        List<Effect> effects = new ArrayList<>(handle(event, now));
        if (hasPendingPreVote && suspicion.filter(Suspicion::isUndecided).isEmpty()) {
            hasPendingPreVote = false;
            effects.add(new RespondToPreVotes());
        }
        return effects;
    }

    private List<Effect> handle(Event event, Instant now) {
        return switch (event) {
            case RaftStatus status -> onRaftStatus(status, now);
            case StreamBegan(Id<Node> node) -> onStreamBegan(node);
            case StreamEnded(Id<Node> node) -> isCurrentLeader(node) ? suspectLeader(node, now) : List.of();
            case LeaderProbed(Id<Node> node, ProbeResult response) -> onLeaderProbed(node, response, now);
            case VoteRequested(Id<Node> by) -> {
                deferElection(by, now);
                yield List.of();
            }
            case PreVoteRequested(Id<Node> by) -> onPreVoteRequested(by, now);
            case PeerStarted _ -> resetElectionBackoff(now);
            case Woken _ -> onTimer(now);
        };
    }

    @Override
    public Optional<Instant> wakeAt() {
        return Stream.of(
                        suspicion.flatMap(Suspicion::nextProbeAt), vacancy.map(ElectionSchedule::slotAt), vacancy.flatMap(ElectionSchedule::resultCheckAt))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    private boolean isCurrentLeader(Id<Node> node) {
        return raftStatus.leader().filter(node::equals).isPresent();
    }

    private List<Effect> onRaftStatus(RaftStatus status, Instant now) {
        raftStatus = status;
        Optional<Id<Node>> lostLeader = vacancy.flatMap(ElectionSchedule::lostLeader);
        if (status.role() == Role.LEADER || status.leader().isPresent()) {
            vacancy = Optional.empty();
            // The leader is back, or one of its last messages was late.
            boolean isBack = lostLeader.isPresent() && lostLeader.equals(status.leader());
            return isBack ? suspectLeader(lostLeader.get(), now) : checkLeaderHeartbeat(now.minus(status.silence()), now);
        }
        suspicion = Optional.empty();
        if (!status.members().contains(self)) {
            vacancy = Optional.empty();
            return List.of();
        }
        if (vacancy.isEmpty()) {
            vacancy = Optional.of(firstRoundSchedule(Optional.empty(), now));
        }
        vacancy = vacancy.map(schedule -> applyElectionResult(schedule, now));
        return startElectionIfDue(now);
    }

    /// @param lastMessageAt time of the leader's last message
    private List<Effect> checkLeaderHeartbeat(Instant lastMessageAt, Instant now) {
        suspicion = suspicion.filter(
                doubt -> isCurrentLeader(doubt.node()) && doubt.since().isAfter(lastMessageAt));
        boolean isSilent =
                raftStatus.role() != Role.LEADER && lastMessageAt.plus(SILENCE_LIMIT).isBefore(now);
        return isSilent ? suspectLeader(raftStatus.leader().orElseThrow(), now) : List.of();
    }

    private List<Effect> suspectLeader(Id<Node> node, Instant now) {
        if (suspicion.filter(doubt -> doubt.node().equals(node)).isPresent()) {
            return List.of();
        }
        suspicion = Optional.of(new Suspicion(node, now, 0, FIRST_PROBE_PAUSE, Optional.empty()));
        return List.of(new ProbeLeader(node));
    }

    private List<Effect> onPreVoteRequested(Id<Node> candidate, Instant now) {
        hasPendingPreVote = true;
        deferElection(candidate, now);
        Optional<Id<Node>> leader = raftStatus.leader().filter(node -> !node.equals(self) && vacancy.isEmpty());
        if (leader.isEmpty() || suspicion.filter(Suspicion::isUndecided).isPresent()) {
            return List.of();
        }
        suspicion = Optional.empty();
        return suspectLeader(leader.get(), now);
    }

    private List<Effect> onStreamBegan(Id<Node> node) {
        suspicion = suspicion.filter(doubt -> !doubt.node().equals(node));
        return List.of(new QueryRaftStatus());
    }

    private List<Effect> onLeaderProbed(Id<Node> node, ProbeResult response, Instant now) {
        if (suspicion.filter(doubt -> doubt.node().equals(node)).isEmpty()) {
            return List.of();
        }
        Suspicion doubt = suspicion.get();
        if (response == ProbeResult.REFUSES || (response == ProbeResult.SILENT && doubt.timeouts() + 1 >= PROBE_TIMEOUTS_MAX)) {
            suspicion = Optional.empty();
            vacancy = Optional.of(firstRoundSchedule(Optional.of(node), now));
            return List.of(new ForgetLeader(node), new QueryRaftStatus());
        }
        // If a process listens, the leader is alive, or is just closing its connections one after the other.
        suspicion = Optional.of(response == ProbeResult.SILENT ? doubt.withProbeTimeout(now) : doubt.withProbeSuccess(now));
        return List.of();
    }

    private ElectionSchedule firstRoundSchedule(Optional<Id<Node>> lostLeader, Instant now) {
        return scheduleSlotAt(later(now.plus(slotOffset(0, lostLeader)), electionDeferredUntil), lostLeader, 0, Optional.empty());
    }

    private static ElectionSchedule scheduleSlotAt(Instant slotAt, Optional<Id<Node>> lostLeader, int round, Optional<Instant> lastElectionAt) {
        return new ElectionSchedule(lostLeader, round, slotAt, slotAt.plus(slotLength(round + 1)), lastElectionAt);
    }

    /// If this member has stood and is already a follower again, votes arrive within a turn, so rounds can be
    /// short again.
    private ElectionSchedule applyElectionResult(ElectionSchedule schedule, Instant now) {
        if (schedule.resultCheckAt().filter(at -> !at.isAfter(now)).isEmpty()) {
            return schedule;
        }
        Instant lastElectionAt = schedule.lastElectionAt().orElseThrow();
        boolean isInTime = raftStatus.role() == Role.FOLLOWER && now.isBefore(lastElectionAt.plus(FIRST_SLOT_LENGTH.multipliedBy(2)));
        return isInTime
                ? scheduleSlotAt(later(lastElectionAt.plus(delayUntilNextSlot(0, schedule.lostLeader())), electionDeferredUntil), schedule.lostLeader(), 0, Optional.empty())
                : new ElectionSchedule(schedule.lostLeader(), schedule.round(), schedule.slotAt(), schedule.latestSlotAt(), Optional.empty());
    }

    /// Another member may ask for a vote before this one knows that there is no leader.
    private void deferElection(Id<Node> candidate, Instant now) {
        int round = vacancy.map(ElectionSchedule::round).orElse(0);
        // On a slow connection, requests arrive in every round. After a partition, the first one arrives after a
        // long silence.
        boolean isContactRestored = round > 0 && lastPeerContact.isBefore(now.minus(delayUntilNextSlot(round, Optional.empty())));
        if (isContactRestored) {
            resetElectionBackoff(now);
        }
        lastPeerContact = now;
        // All members receive this request at about the same time, so their turns keep their order.
        electionDeferredUntil = now.plus(slotLength(isContactRestored ? 1 : round + 1)).plus(slotOffset(0, Optional.of(candidate)));
        vacancy = vacancy.map(schedule -> schedule.withSlotPostponed(electionDeferredUntil));
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /// A member that was unreachable can vote now, so a new election may succeed.
    private List<Effect> resetElectionBackoff(Instant now) {
        lastPeerContact = now;
        vacancy = vacancy.map(open -> {
            ElectionSchedule first = firstRoundSchedule(open.lostLeader(), now);
            return first.slotAt().isBefore(open.slotAt()) ? first : open;
        });
        return List.of();
    }

    private List<Effect> onTimer(Instant now) {
        List<Effect> effects = new ArrayList<>();
        suspicion
                .filter(doubt -> doubt.nextProbeAt().filter(at -> !at.isAfter(now)).isPresent())
                .ifPresent(doubt -> {
                    suspicion = Optional.of(doubt.withProbeInProgress());
                    effects.add(new ProbeLeader(doubt.node()));
                });
        if (vacancy.filter(open -> !open.slotAt().isAfter(now)
                        || open.resultCheckAt().filter(at -> !at.isAfter(now)).isPresent())
                .isPresent()) {
            effects.add(new QueryRaftStatus());
        }
        return effects;
    }

    private List<Effect> startElectionIfDue(Instant now) {
        ElectionSchedule schedule = vacancy.orElseThrow();
        if (schedule.slotAt().isAfter(now)) {
            return List.of();
        }
        int next = schedule.round() + 1;
        // A candidate is still waiting for votes.
        boolean startsElection = raftStatus.role() == Role.FOLLOWER;
        vacancy = Optional.of(scheduleSlotAt(
                now.plus(delayUntilNextSlot(next, schedule.lostLeader())), schedule.lostLeader(), next, startsElection ? Optional.of(now) : schedule.lastElectionAt()));
        return startsElection ? List.of(new StartElection()) : List.of();
    }

    /// The time from this member's turn to its next one, with a turn for each member.
    private Duration delayUntilNextSlot(int round, Optional<Id<Node>> lostLeader) {
        return slotLength(round).multipliedBy(raftStatus.members().size()).plus(slotOffset(round, lostLeader));
    }

    /// The time for the turns of the members before this one.
    private Duration slotOffset(int round, Optional<Id<Node>> lostLeader) {
        long before = raftStatus.members().stream()
                .takeWhile(node -> !node.equals(self))
                .filter(node -> !lostLeader.equals(Optional.of(node)))
                .count();
        return slotLength(round).multipliedBy(before);
    }

    private static Duration slotLength(int round) {
        Duration turn = FIRST_SLOT_LENGTH.multipliedBy(1L << Math.min(round, 10));
        return turn.compareTo(SLOT_LENGTH_MAX) < 0 ? turn : SLOT_LENGTH_MAX;
    }
}
