package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.Candidacy;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Runs the Raft elections of a simulated manager. An election starts when [Candidacy] requests it, or after
/// Raft's own election timeout.
final class SimulatedCandidate {
    /// The interval at which the election logic gets the current Raft status.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// The time after which a probe of an unreachable leader fails.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(300);
    /// The time after the start at which a member notifies the other members that it is up.
    private static final Duration GREETING_DELAY = Duration.ofMillis(1_500);

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The Raft member for which elections are run.
    private final Replica replica;
    /// The responses to other members' Raft pre-vote requests that are being held back. The election logic in
    /// [Candidacy] decides when to send the responses.
    private final List<Runnable> pendingPreVoteResponses = new ArrayList<>();
    /// The production state machine that decides when to start an election.
    private Candidacy candidacy;
    /// The time at which the Raft status was last polled for the election logic.
    private Instant lastPollAt = World.BEGINNING;
    /// The randomized time without contact to a leader after which an election starts.
    private Duration electionTimeout = Replica.ELECTION_TIMEOUT_MAX;
    /// Numbers the voting rounds, so that late votes of earlier rounds are ignored.
    private int currentRound;
    /// Numbers the wake-up timers, so that only the newest timer fires.
    private long timerGeneration;

    /// A simulated Raft RequestVote message.
    ///
    /// @param isPreVote whether the candidate only asks if the vote would be granted
    /// @param lastTerm the term of the candidate's last log entry
    /// @param length the length of the candidate's log
    record VoteRequest(MemberId candidate, boolean isPreVote, long term, long lastTerm, int length) {}

    /// A member's response to a request for a vote or a pre-vote.
    ///
    /// @param term the term of the responding member
    record Vote(long term, boolean isGranted) {}

    SimulatedCandidate(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.world = replicas.world();
        this.replica = replica;
        this.candidacy = new Candidacy(replica.id().node());
    }

    /// Resets the election state, and schedules a notification of this member's start to the other members.
    void onDaemonStart() {
        candidacy = new Candidacy(replica.id().node());
        pendingPreVoteResponses.clear();
        currentRound++;
        onEvent(observeRaftState());
        replica.schedule(
                GREETING_DELAY,
                () -> replica.members().stream()
                        .filter(member -> !member.equals(replica.id()))
                        .forEach(member -> replicas.of(member.node())
                                .filter(other -> replicas.network()
                                        .reaches(
                                                replica.manager().machine(),
                                                other.manager().machine()))
                                .ifPresent(other -> world.schedule(
                                        replicas.network().randomDelay(),
                                        () -> other.candidate()
                                                .onGreeting(replica.id().node())))));
    }

    /// Returns the randomized time without contact to a leader after which Raft starts an election.
    Duration electionTimeout() {
        return electionTimeout;
    }

    /// Starts an election after a timeout, and otherwise passes the Raft state to [Candidacy] once a second.
    ///
    /// @param hasTimedOut whether the election timeout has passed
    void tick(boolean hasTimedOut) {
        if (hasTimedOut) {
            startElection(false);
        } else if (!lastPollAt.plus(POLL_INTERVAL).isAfter(world.now())) {
            lastPollAt = world.now();
            replica.manager().reportVotersIfChanged();
            onEvent(observeRaftState());
        }
    }

    /// Returns this member's Raft role, known leader and membership, as input for the election logic.
    private Candidacy.RaftStatus observeRaftState() {
        return new Candidacy.RaftStatus(
                replica.role(),
                replica.leader(),
                replica.timeSinceLeaderContact(),
                replica.members().stream().map(MemberId::node).sorted().toList());
    }

    /// Notifies the election logic that another Raft member has just started.
    void onGreeting(Id<Node> sender) {
        onEvent(new Candidacy.PeerStarted(sender));
    }

    /// Responds to a Raft vote request at once, or to a pre-vote when [Candidacy] allows.
    private void onVoteRequest(VoteRequest ballot, Consumer<Vote> reply) {
        Runnable response = () -> reply.accept(replica.onVoteRequest(ballot));
        if (ballot.isPreVote()) {
            pendingPreVoteResponses.add(response);
            onEvent(new Candidacy.PreVoteRequested(ballot.candidate().node()));
        } else {
            onEvent(new Candidacy.VoteRequested(ballot.candidate().node()));
            response.run();
        }
    }

    /// Notifies the election logic that a new leader has begun sending AppendEntries requests.
    void onLeaderStreamOpened(Id<Node> from) {
        onEvent(new Candidacy.StreamBegan(from));
    }

    /// Notifies the election logic that the Raft connection from another member has closed.
    void onStreamClosed(Id<Node> from) {
        onEvent(new Candidacy.StreamEnded(from));
    }

    /// Passes an event to the election state machine, executes the resulting actions, and schedules the next
    /// wake-up.
    private void onEvent(Candidacy.Event event) {
        if (!replica.isOpen()) {
            return;
        }
        candidacy.on(event, world.now()).forEach(this::perform);
        timerGeneration++;
        long generation = timerGeneration;
        candidacy.wakeAt().ifPresent(at -> {
            Duration left = Duration.between(world.now(), at);
            replica.schedule(left.isPositive() ? left : Duration.ofMillis(1), () -> {
                if (generation == timerGeneration) {
                    onEvent(new Candidacy.Woken());
                }
            });
        });
    }

    /// Executes an action of the election state machine, such as probing the leader or starting an election.
    private void perform(Candidacy.Effect effect) {
        switch (effect) {
            case Candidacy.QueryRaftStatus _ -> replica.schedule(Duration.ZERO, () -> onEvent(observeRaftState()));
            case Candidacy.ProbeLeader(Id<Node> node) -> probeLeader(node);
            case Candidacy.ForgetLeader(Id<Node> leader) -> replica.forgetLeader(leader);
            case Candidacy.RespondToPreVotes _ -> {
                pendingPreVoteResponses.forEach(response -> replica.schedule(Duration.ZERO, response));
                pendingPreVoteResponses.clear();
            }
            case Candidacy.StartElection _ ->
                replica.schedule(Duration.ZERO, () -> {
                    if (replica.leader().isEmpty()) {
                        startElection(false);
                    }
                });
        }
    }

    /// Simulates a connection attempt to the leader, and reports success, refusal or timeout to the election
    /// logic.
    private void probeLeader(Id<Node> node) {
        Optional<SimulatedMachine> host =
                replicas.of(node).map(other -> other.manager().machine());
        SimulatedMachine machine = replica.manager().machine();
        boolean isReachable = host.filter(other -> replicas.network().delivers(machine, other)
                        && replicas.network().delivers(other, machine))
                .isPresent();
        Candidacy.ProbeResult response = !isReachable
                ? Candidacy.ProbeResult.SILENT
                : replicas.of(node).orElseThrow().isOpen()
                        ? Candidacy.ProbeResult.LISTENS
                        : Candidacy.ProbeResult.REFUSES;
        replica.schedule(
                isReachable ? replicas.network().randomDelay() : RESPONSE_TIMEOUT,
                () -> onEvent(new Candidacy.LeaderProbed(node, response)));
    }

    /// Starts an election, if this member is a running follower with a vote.
    ///
    /// @param skipsPreVote whether to request real votes at once
    void startElection(boolean skipsPreVote) {
        if (!replica.isOpen()
                || replica.role() != Role.FOLLOWER
                || !replica.members().contains(replica.id())) {
            return;
        }
        electionTimeout =
                world.randomDuration(Replica.ELECTION_TIMEOUT_MIN.toMillis(), Replica.ELECTION_TIMEOUT_MAX.toMillis());
        currentRound++;
        requestVotes(!skipsPreVote);
    }

    /// Becomes a Raft candidate, and sends a vote or pre-vote request to every other member.
    private void requestVotes(boolean isPreVote) {
        replica.becomeCandidate(!isPreVote);
        int round = currentRound;
        VoteRequest ballot = new VoteRequest(
                replica.id(),
                isPreVote,
                replica.term(),
                replica.log().lastTerm(),
                replica.log().length());
        List<MemberId> members = replica.members();
        Set<MemberId> supporters = new TreeSet<>(Set.of(replica.id()));
        Set<MemberId> respondents = new TreeSet<>(Set.of(replica.id()));
        if (members.size() == 1) {
            tallyVotes(round, ballot, supporters, respondents);
        }
        for (MemberId member : members) {
            Optional<Replica> other =
                    replicas.of(member.node()).filter(found -> found.id().equals(member) && !found.equals(replica));
            if (other.isEmpty()) {
                respondents.add(member);
            }
            other.ifPresent(voter -> replicas.network()
                    .<Vote>call(
                            replica.manager().machine(),
                            voter.manager().machine(),
                            reply -> voter.admission()
                                    .onCall(
                                            replica.id().node(),
                                            () -> voter.candidate().onVoteRequest(ballot, reply)),
                            vote -> {
                                respondents.add(member);
                                if (vote.isGranted()) {
                                    supporters.add(member);
                                }
                                stepDownOnNewerTerm(round, ballot, vote);
                                tallyVotes(round, ballot, supporters, respondents);
                            },
                            _ -> {
                                respondents.add(member);
                                tallyVotes(round, ballot, supporters, respondents);
                            }));
        }
        // The timeout for the votes of one round.
        replica.schedule(electionTimeout, () -> {
            if (isRoundCurrent(round, ballot)) {
                replica.becomeFollower(replica.term(), Optional.empty());
            }
        });
    }

    /// Returns whether this member is still a candidate in the given voting round and term.
    private boolean isRoundCurrent(int round, VoteRequest ballot) {
        return round == currentRound && replica.role() == Role.CANDIDATE && replica.term() == ballot.term();
    }

    /// Makes this candidate a follower if a voter has responded with a newer Raft term.
    private void stepDownOnNewerTerm(int round, VoteRequest ballot, Vote vote) {
        if (isRoundCurrent(round, ballot) && vote.term() > replica.term()) {
            replica.becomeFollower(vote.term(), Optional.empty());
        }
    }

    /// Ends an election round once a majority is reached or impossible. A won pre-vote starts the real vote, and a
    /// won vote makes this member the leader.
    private void tallyVotes(int round, VoteRequest ballot, Set<MemberId> supporters, Set<MemberId> respondents) {
        if (!isRoundCurrent(round, ballot)) {
            return;
        }
        if (replica.isMajority(supporters::contains)) {
            currentRound++;
            if (ballot.isPreVote()) {
                requestVotes(false);
            } else {
                replica.becomeLeader();
            }
        } else if (!replica.isMajority(member -> supporters.contains(member) || !respondents.contains(member))) {
            currentRound++;
            replica.becomeFollower(replica.term(), Optional.empty());
        }
    }
}
