package io.panal.core.member;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.Actor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides when a Raft member starts an election, so that a swarm replaces a dead leader within a second or two.
///
/// The Raft engine has its own election timeout, which is long because heartbeats are rare, and serves as the last
/// resort. This class detects a dead leader earlier: the connections of a process close when the process exits,
/// and a host without power does not respond.
///
/// **A member can never be sure that the leader is dead**, because the fault may be in the member's own network.
/// So the member only stops following the leader, and requests pre-votes (Ongaro's thesis, section 9.6). The
/// receiver of a pre-vote request probes the leader before responding. A new term therefore begins only when a
/// majority has lost the leader.
///
/// To avoid split votes, each member has a time slot in each election round, in the order of the ids. Each round
/// lasts twice as long as the previous round, until votes arrive within a slot. Rounds become short again if votes
/// arrive in time but are refused, or if other members become reachable again.
public final class Candidacy implements Actor<Candidacy.Event, Candidacy.Effect> {
    /// The length of each member's time slot for starting an election, in the first round.
    static final Duration FIRST_SLOT_LENGTH = Duration.ofMillis(800);
    /// The maximum length of the time slot that each Raft member gets for an election attempt. The length doubles
    /// with each round of attempts.
    static final Duration SLOT_LENGTH_MAX = Duration.ofSeconds(3);
    /// The time without a heartbeat after which the leader is suspected to be dead. The leader sends a heartbeat
    /// every 2.5 s.
    static final Duration SILENCE_LIMIT = Duration.ofMillis(3_200);
    /// The number of consecutive connection timeouts after which the leader's host counts as dead. A single
    /// timeout may be just a lost packet.
    static final int PROBE_TIMEOUTS_MAX = 2;
    /// The initial delay between connection attempts to a leader that may be dead. The delay doubles while the
    /// leader accepts connections.
    static final Duration FIRST_PROBE_PAUSE = Duration.ofMillis(100);
    /// Caps the delay between connection attempts to a leader that may be dead.
    static final Duration LONGEST_PROBE_PAUSE = Duration.ofSeconds(1);

    /// The ID of the local node.
    private final Id<Node> self;
    /// The last reported role, leader and member list of the local Raft engine.
    private RaftStatus raftStatus = new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of());
    /// The state of probing a leader that may be dead; empty while no leader is suspected.
    private Optional<Suspicion> suspicion = Optional.empty();
    /// The election schedule while there is no leader; empty otherwise.
    private Optional<ElectionSchedule> vacancy = Optional.empty();
    /// The earliest time for this member's next election, after another member has requested a vote.
    private Instant electionDeferredUntil = Instant.MIN;
    /// The time of the last vote request or startup announcement from another member.
    private Instant lastPeerContact = Instant.MIN;
    /// Indicates that a pre-vote request is held back until the probe of the leader has a result.
    private boolean hasPendingPreVote;

    /// This member's role in the Raft engine.
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /// An input to the election logic: the Raft status, a message from a peer, a probe result or a timer.
    public sealed interface Event {}

    /// Reports the current state of the local Raft engine.
    ///
    /// @param leader the leader that this member follows, even if that leader has died since
    /// @param silence the time since the leader's last message; zero if there is no leader
    /// @param members the voting members, sorted by id
    public record RaftStatus(Role role, Optional<Id<Node>> leader, Duration silence, List<Id<Node>> members)
            implements Event {
        public RaftStatus {
            members = List.copyOf(members);
        }
    }

    /// Reports that another member has opened a stream of log entries and heartbeats to this member.
    public record StreamBegan(Id<Node> node) implements Event {}

    /// Reports that another member's stream of log entries has closed. That member has exited, or is opening a new
    /// stream, as after a membership change.
    public record StreamEnded(Id<Node> node) implements Event {}

    /// Reports the result of the connection attempt that [ProbeLeader] requested.
    public record LeaderProbed(Id<Node> node, ProbeResult response) implements Event {}

    /// The outcome of a connection attempt to a host's manager port.
    public enum ProbeResult {
        /// A process accepted the connection.
        LISTENS,
        /// The host's kernel refused the connection.
        REFUSES,
        /// The connection attempt timed out.
        SILENT
    }

    /// Reports that another member requests this member's vote.
    public record VoteRequested(Id<Node> by) implements Event {}

    /// Reports that another member requests a pre-vote. The Raft engine receives the request only after
    /// [RespondToPreVotes].
    public record PreVoteRequested(Id<Node> by) implements Event {}

    /// Reports the announcement that every member sends to the other members at startup.
    public record PeerStarted(Id<Node> by) implements Event {}

    /// Reports that the timer requested by [#wakeAt] has expired.
    public record Woken() implements Event {}

    /// An action that the election logic asks the runtime to perform on the Raft engine or the network.
    public sealed interface Effect {}

    /// Requests the state of the Raft engine, which arrives as a [RaftStatus] event.
    public record QueryRaftStatus() implements Effect {}

    /// Requests a connection attempt to the leader's address. The result arrives as a [LeaderProbed] event.
    public record ProbeLeader(Id<Node> node) implements Effect {}

    /// Makes the Raft engine stop following the leader until the leader's next message. The engine grants no
    /// pre-vote while following a leader.
    public record ForgetLeader(Id<Node> leader) implements Effect {}

    /// Lets the Raft engine respond to the pre-vote requests that this member has delayed. Runs after the
    /// preceding effects.
    public record RespondToPreVotes() implements Effect {}

    /// Requests pre-votes, and starts an election if a majority agrees. Does nothing if there is a leader.
    public record StartElection() implements Effect {}

    /// The state of probing a leader that may be dead.
    ///
    /// @param timeouts the number of consecutive connection attempts that have timed out
    /// @param pause the delay before the next attempt, if the last attempt got a response
    /// @param nextProbeAt the time of the next attempt; empty while an attempt is in progress
    private record Suspicion(
            Id<Node> node, Instant since, int timeouts, Duration pause, Optional<Instant> nextProbeAt) {
        /// Returns whether this member cannot tell yet if the leader is dead: a probe is in progress, or the
        /// last probe has timed out.
        boolean isUndecided() {
            return timeouts > 0 || nextProbeAt.isEmpty();
        }

        /// Returns a copy with no next probe scheduled, because a connection attempt to the leader is running.
        Suspicion withProbeInProgress() {
            return new Suspicion(node, since, timeouts, pause, Optional.empty());
        }

        /// Returns a copy which records that a liveness probe of the leader has timed out. The next probe is
        /// due immediately.
        Suspicion withProbeTimeout(Instant now) {
            return new Suspicion(node, since, timeouts + 1, pause, Optional.of(now));
        }

        /// Returns a copy that records that the host of a possibly dead leader has responded to a probe.
        /// Resets the timeout count, and schedules the next probe with exponential backoff.
        Suspicion withProbeSuccess(Instant now) {
            Duration twice = pause.multipliedBy(2);
            Duration next = twice.compareTo(LONGEST_PROBE_PAUSE) < 0 ? twice : LONGEST_PROBE_PAUSE;
            return new Suspicion(node, since, 0, next, Optional.of(now.plus(pause)));
        }
    }

    /// This member's schedule of election attempts while there is no leader.
    ///
    /// @param lostLeader the leader that seems dead, and so gets no time slot
    /// @param round the number of the election round, from 0
    /// @param slotAt the time at which this member starts an election if there is still no leader
    /// @param latestSlotAt the latest time to which other members can postpone the slot, because a member that can
    ///     never win may request votes again and again
    /// @param lastElectionAt the start of this member's last election; empty once the result is known
    private record ElectionSchedule(
            Optional<Id<Node>> lostLeader,
            int round,
            Instant slotAt,
            Instant latestSlotAt,
            Optional<Instant> lastElectionAt) {
        /// Returns a copy that delays this member's election attempt to `until`, but not beyond
        /// `latestSlotAt`.
        ElectionSchedule withSlotPostponed(Instant until) {
            return new ElectionSchedule(
                    lostLeader,
                    round,
                    later(slotAt, until.isBefore(latestSlotAt) ? until : latestSlotAt),
                    latestSlotAt,
                    lastElectionAt);
        }

        /// Returns when to check the result of this member's last election; empty if no result is pending.
        Optional<Instant> resultCheckAt() {
            return lastElectionAt.map(at -> at.plus(FIRST_SLOT_LENGTH));
        }
    }

    /// Creates the election logic for the local node `self`, which starts as a follower without a leader.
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

    /// Dispatches an event to the matching handler of the election logic, and returns the actions to perform.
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
                        suspicion.flatMap(Suspicion::nextProbeAt),
                        vacancy.map(ElectionSchedule::slotAt),
                        vacancy.flatMap(ElectionSchedule::resultCheckAt))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    /// Returns whether the local Raft engine last reported this node as the leader.
    private boolean isCurrentLeader(Id<Node> node) {
        return raftStatus.leader().filter(node::equals).isPresent();
    }

    /// Checks the leader's heartbeat if there is a leader, and otherwise schedules or starts an election.
    private List<Effect> onRaftStatus(RaftStatus status, Instant now) {
        raftStatus = status;
        Optional<Id<Node>> lostLeader = vacancy.flatMap(ElectionSchedule::lostLeader);
        if (status.role() == Role.LEADER || status.leader().isPresent()) {
            vacancy = Optional.empty();
            // The leader is back, or one of its last messages was late.
            boolean isBack = lostLeader.isPresent() && lostLeader.equals(status.leader());
            return isBack
                    ? suspectLeader(lostLeader.get(), now)
                    : checkLeaderHeartbeat(now.minus(status.silence()), now);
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

    /// Detects a possibly dead Raft leader, and starts probing the leader if the heartbeat is overdue. Stops
    /// suspecting the leader if a newer message has arrived.
    ///
    /// @param lastMessageAt the time of the leader's last message
    private List<Effect> checkLeaderHeartbeat(Instant lastMessageAt, Instant now) {
        suspicion = suspicion.filter(
                doubt -> isCurrentLeader(doubt.node()) && doubt.since().isAfter(lastMessageAt));
        boolean isSilent = raftStatus.role() != Role.LEADER
                && lastMessageAt.plus(SILENCE_LIMIT).isBefore(now);
        return isSilent ? suspectLeader(raftStatus.leader().orElseThrow(), now) : List.of();
    }

    /// Starts probing the leader, unless that leader is already suspected.
    private List<Effect> suspectLeader(Id<Node> node, Instant now) {
        if (suspicion.filter(doubt -> doubt.node().equals(node)).isPresent()) {
            return List.of();
        }
        suspicion = Optional.of(new Suspicion(node, now, 0, FIRST_PROBE_PAUSE, Optional.empty()));
        return List.of(new ProbeLeader(node));
    }

    /// Handles a Raft pre-vote request by first probing whether the current leader is alive. Delays the response,
    /// and postpones this member's own election.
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

    /// Handles a Raft member that has begun to stream log entries to this member. Stops suspecting that the sender
    /// is dead, and queries the Raft status.
    private List<Effect> onStreamBegan(Id<Node> node) {
        suspicion = suspicion.filter(doubt -> !doubt.node().equals(node));
        return List.of(new QueryRaftStatus());
    }

    /// Treats the leader as dead after a refused connection or repeated timeouts, and otherwise schedules the next
    /// probe.
    private List<Effect> onLeaderProbed(Id<Node> node, ProbeResult response, Instant now) {
        if (suspicion.filter(doubt -> doubt.node().equals(node)).isEmpty()) {
            return List.of();
        }
        Suspicion doubt = suspicion.get();
        if (response == ProbeResult.REFUSES
                || (response == ProbeResult.SILENT && doubt.timeouts() + 1 >= PROBE_TIMEOUTS_MAX)) {
            suspicion = Optional.empty();
            vacancy = Optional.of(firstRoundSchedule(Optional.of(node), now));
            return List.of(new ForgetLeader(node), new QueryRaftStatus());
        }
        // If a process listens, the leader is alive, or is just closing its connections one after the other.
        suspicion =
                Optional.of(response == ProbeResult.SILENT ? doubt.withProbeTimeout(now) : doubt.withProbeSuccess(now));
        return List.of();
    }

    /// Schedules this member's first election attempt, after the time slots of the members with lower ids.
    private ElectionSchedule firstRoundSchedule(Optional<Id<Node>> lostLeader, Instant now) {
        return scheduleSlotAt(
                later(now.plus(slotOffset(0, lostLeader)), electionDeferredUntil), lostLeader, 0, Optional.empty());
    }

    /// Schedules this member's next Raft election attempt at `slotAt`. Other members' vote requests may postpone
    /// the attempt. The longest postponement equals one member's time slot in the next round of attempts.
    private static ElectionSchedule scheduleSlotAt(
            Instant slotAt, Optional<Id<Node>> lostLeader, int round, Optional<Instant> lastElectionAt) {
        return new ElectionSchedule(lostLeader, round, slotAt, slotAt.plus(slotLength(round + 1)), lastElectionAt);
    }

    /// Plans this member's next Raft election attempt from the outcome of the last attempt. Changes nothing until
    /// that outcome is due.
    ///
    /// Resets the backoff if this member is already a follower again, which shows that votes arrive quickly
    /// enough.
    private ElectionSchedule applyElectionResult(ElectionSchedule schedule, Instant now) {
        if (schedule.resultCheckAt().filter(at -> !at.isAfter(now)).isEmpty()) {
            return schedule;
        }
        Instant lastElectionAt = schedule.lastElectionAt().orElseThrow();
        boolean isInTime = raftStatus.role() == Role.FOLLOWER
                && now.isBefore(lastElectionAt.plus(FIRST_SLOT_LENGTH.multipliedBy(2)));
        return isInTime
                ? scheduleSlotAt(
                        later(lastElectionAt.plus(delayUntilNextSlot(0, schedule.lostLeader())), electionDeferredUntil),
                        schedule.lostLeader(),
                        0,
                        Optional.empty())
                : new ElectionSchedule(
                        schedule.lostLeader(),
                        schedule.round(),
                        schedule.slotAt(),
                        schedule.latestSlotAt(),
                        Optional.empty());
    }

    /// Postpones this member's own election, because another member has requested a vote. The request may arrive
    /// before this member has detected the loss of the leader.
    private void deferElection(Id<Node> candidate, Instant now) {
        int round = vacancy.map(ElectionSchedule::round).orElse(0);
        // On a slow connection, requests arrive in every round. After a partition, the first one arrives after a
        // long silence.
        boolean isContactRestored =
                round > 0 && lastPeerContact.isBefore(now.minus(delayUntilNextSlot(round, Optional.empty())));
        if (isContactRestored) {
            resetElectionBackoff(now);
        }
        lastPeerContact = now;
        // All members receive this request at about the same time, so the slots stay in order.
        electionDeferredUntil =
                now.plus(slotLength(isContactRestored ? 1 : round + 1)).plus(slotOffset(0, Optional.of(candidate)));
        vacancy = vacancy.map(schedule -> schedule.withSlotPostponed(electionDeferredUntil));
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /// Resets the election backoff, unless the next election is already due sooner. A previously unreachable
    /// member can vote again, so a new election may succeed.
    private List<Effect> resetElectionBackoff(Instant now) {
        lastPeerContact = now;
        vacancy = vacancy.map(open -> {
            ElectionSchedule first = firstRoundSchedule(open.lostLeader(), now);
            return first.slotAt().isBefore(open.slotAt()) ? first : open;
        });
        return List.of();
    }

    /// Starts the scheduled checks for a dead leader: probes a suspected leader, and queries Raft's status when an
    /// election or its result is due.
    private List<Effect> onTimer(Instant now) {
        List<Effect> effects = new ArrayList<>();
        suspicion
                .filter(doubt ->
                        doubt.nextProbeAt().filter(at -> !at.isAfter(now)).isPresent())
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

    /// Starts a Raft election once this member's scheduled time has come, unless this member is already a
    /// candidate. Also schedules the next attempt.
    private List<Effect> startElectionIfDue(Instant now) {
        ElectionSchedule schedule = vacancy.orElseThrow();
        if (schedule.slotAt().isAfter(now)) {
            return List.of();
        }
        int next = schedule.round() + 1;
        // A candidate is still waiting for votes.
        boolean startsElection = raftStatus.role() == Role.FOLLOWER;
        vacancy = Optional.of(scheduleSlotAt(
                now.plus(delayUntilNextSlot(next, schedule.lostLeader())),
                schedule.lostLeader(),
                next,
                startsElection ? Optional.of(now) : schedule.lastElectionAt()));
        return startsElection ? List.of(new StartElection()) : List.of();
    }

    /// Returns the delay between two of this member's attempts to start a Raft election. Members take turns, so
    /// the delay includes one time slot for every member.
    private Duration delayUntilNextSlot(int round, Optional<Id<Node>> lostLeader) {
        return slotLength(round).multipliedBy(raftStatus.members().size()).plus(slotOffset(round, lostLeader));
    }

    /// Returns how long this member waits in an election round before requesting votes. Each member with a lower
    /// ID gets a time slot first, except the leader that seems dead.
    private Duration slotOffset(int round, Optional<Id<Node>> lostLeader) {
        long before = raftStatus.members().stream()
                .takeWhile(node -> !node.equals(self))
                .filter(node -> !lostLeader.equals(Optional.of(node)))
                .count();
        return slotLength(round).multipliedBy(before);
    }

    /// Returns the length of the time slot for one attempt at a Raft election. The length doubles with each round,
    /// up to a limit.
    private static Duration slotLength(int round) {
        Duration turn = FIRST_SLOT_LENGTH.multipliedBy(1L << Math.min(round, 10));
        return turn.compareTo(SLOT_LENGTH_MAX) < 0 ? turn : SLOT_LENGTH_MAX;
    }
}
