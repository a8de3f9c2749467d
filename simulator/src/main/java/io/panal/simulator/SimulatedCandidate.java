package io.panal.simulator;

import io.panal.core.member.Candidacy;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Decides when a simulated manager stands for election: when [Candidacy] says so, or after the log's own timeout.
final class SimulatedCandidate {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(300);
    private static final Duration GREETS_AFTER = Duration.ofMillis(1_500);

    private final RaftGroup all;
    private final World world;
    private final Replica replica;
    private final List<Runnable> preVotes = new ArrayList<>();
    private Candidacy candidacy;
    private Instant looked = World.BEGINNING;
    private Duration timeout = Replica.LONGEST_SILENCE;
    private int rounds;
    private long wakings;

    /// Requests a vote, or asks whether it would be given.
    record VoteRequest(MemberId candidate, boolean isPreVote, long term, long lastTerm, int length) {}

    /// @param term the term of the answering member
    record Vote(long term, boolean isGranted) {}

    SimulatedCandidate(RaftGroup all, Replica replica) {
        this.all = all;
        this.world = all.world();
        this.replica = replica;
        this.candidacy = new Candidacy(replica.id().node());
    }

    void onDaemonStart() {
        candidacy = new Candidacy(replica.id().node());
        preVotes.clear();
        rounds++;
        onEvent(observeRaftState());
        replica.schedule(
                GREETS_AFTER,
                () -> replica.members().stream()
                        .filter(member -> !member.equals(replica.id()))
                        .forEach(member -> all.of(member.node())
                                .filter(other -> all.network()
                                        .reaches(
                                                replica.manager().machine(),
                                                other.manager().machine()))
                                .ifPresent(other -> world.schedule(
                                        all.network().randomDelay(),
                                        () -> other.candidate()
                                                .onGreeting(replica.id().node())))));
    }

    /// The log's timeout without a leader.
    Duration electionTimeout() {
        return timeout;
    }

    /// @param isOver whether the log's timeout has passed
    void tick(boolean isOver) {
        if (isOver) {
            startElection(false);
        } else if (!looked.plus(POLL_INTERVAL).isAfter(world.now())) {
            looked = world.now();
            replica.manager().reportVotersIfChanged();
            onEvent(observeRaftState());
        }
    }

    private Candidacy.RaftStatus observeRaftState() {
        return new Candidacy.RaftStatus(
                replica.role(),
                replica.leader(),
                replica.timeSinceLeaderContact(),
                replica.members().stream().map(MemberId::node).sorted().toList());
    }

    void onGreeting(Id<Node> by) {
        onEvent(new Candidacy.PeerStarted(by));
    }

    private void onVoteRequest(VoteRequest ballot, Consumer<Vote> reply) {
        Runnable response = () -> reply.accept(replica.onVoteRequest(ballot));
        if (ballot.isPreVote()) {
            preVotes.add(response);
            onEvent(new Candidacy.PreVoteRequested(ballot.candidate().node()));
        } else {
            onEvent(new Candidacy.VoteRequested(ballot.candidate().node()));
            response.run();
        }
    }

    void onLeaderStreamOpened(Id<Node> from) {
        onEvent(new Candidacy.StreamBegan(from));
    }

    void onStreamClosed(Id<Node> from) {
        onEvent(new Candidacy.StreamEnded(from));
    }

    private void onEvent(Candidacy.Event event) {
        if (!replica.isOpen()) {
            return;
        }
        candidacy.on(event, world.now()).forEach(this::perform);
        wakings++;
        long waking = wakings;
        candidacy.wakeAt().ifPresent(at -> {
            Duration left = Duration.between(world.now(), at);
            replica.schedule(left.isPositive() ? left : Duration.ofMillis(1), () -> {
                if (waking == wakings) {
                    onEvent(new Candidacy.Woken());
                }
            });
        });
    }

    private void perform(Candidacy.Effect effect) {
        switch (effect) {
            case Candidacy.QueryRaftStatus _ -> replica.schedule(Duration.ZERO, () -> onEvent(observeRaftState()));
            case Candidacy.ProbeLeader(Id<Node> node) -> probeLeader(node);
            case Candidacy.ForgetLeader(Id<Node> leader) -> replica.forgetLeader(leader);
            case Candidacy.RespondToPreVotes _ -> {
                preVotes.forEach(response -> replica.schedule(Duration.ZERO, response));
                preVotes.clear();
            }
            case Candidacy.StartElection _ ->
                replica.schedule(Duration.ZERO, () -> {
                    if (replica.leader().isEmpty()) {
                        startElection(false);
                    }
                });
        }
    }

    private void probeLeader(Id<Node> node) {
        Optional<SimulatedMachine> host =
                all.of(node).map(other -> other.manager().machine());
        SimulatedMachine machine = replica.manager().machine();
        boolean isCarried = host.filter(other ->
                        all.network().delivers(machine, other) && all.network().delivers(other, machine))
                .isPresent();
        Candidacy.ProbeResult response = !isCarried
                ? Candidacy.ProbeResult.SILENT
                : all.of(node).orElseThrow().isOpen() ? Candidacy.ProbeResult.LISTENS : Candidacy.ProbeResult.REFUSES;
        replica.schedule(
                isCarried ? all.network().randomDelay() : RESPONSE_TIMEOUT,
                () -> onEvent(new Candidacy.LeaderProbed(node, response)));
    }

    /// @param certain whether to request votes at once
    void startElection(boolean certain) {
        if (!replica.isOpen()
                || replica.role() != Role.FOLLOWER
                || !replica.members().contains(replica.id())) {
            return;
        }
        timeout = world.randomDuration(Replica.SHORTEST_SILENCE.toMillis(), Replica.LONGEST_SILENCE.toMillis());
        rounds++;
        requestVotes(!certain);
    }

    private void requestVotes(boolean isQuestion) {
        replica.becomeCandidate(!isQuestion);
        int round = rounds;
        VoteRequest ballot = new VoteRequest(
                replica.id(),
                isQuestion,
                replica.term(),
                replica.log().lastTerm(),
                replica.log().length());
        List<MemberId> members = replica.members();
        Set<MemberId> given = new TreeSet<>(Set.of(replica.id()));
        Set<MemberId> answered = new TreeSet<>(Set.of(replica.id()));
        if (members.size() == 1) {
            tallyVotes(round, ballot, given, answered);
        }
        for (MemberId member : members) {
            Optional<Replica> other =
                    all.of(member.node()).filter(found -> found.id().equals(member) && !found.equals(replica));
            if (other.isEmpty()) {
                answered.add(member);
            }
            other.ifPresent(asked -> all.network()
                    .<Vote>call(
                            replica.manager().machine(),
                            asked.manager().machine(),
                            reply -> asked.admission()
                                    .onCall(
                                            replica.id().node(),
                                            () -> asked.candidate().onVoteRequest(ballot, reply)),
                            vote -> {
                                answered.add(member);
                                if (vote.isGranted()) {
                                    given.add(member);
                                }
                                stepDownOnNewerTerm(round, ballot, vote);
                                tallyVotes(round, ballot, given, answered);
                            },
                            _ -> {
                                answered.add(member);
                                tallyVotes(round, ballot, given, answered);
                            }));
        }
        // The timeout for the votes of one round.
        replica.schedule(timeout, () -> {
            if (isRoundCurrent(round, ballot)) {
                replica.becomeFollower(replica.term(), Optional.empty());
            }
        });
    }

    private boolean isRoundCurrent(int round, VoteRequest ballot) {
        return round == rounds && replica.role() == Role.CANDIDATE && replica.term() == ballot.term();
    }

    private void stepDownOnNewerTerm(int round, VoteRequest ballot, Vote vote) {
        if (isRoundCurrent(round, ballot) && vote.term() > replica.term()) {
            replica.becomeFollower(vote.term(), Optional.empty());
        }
    }

    private void tallyVotes(int round, VoteRequest ballot, Set<MemberId> given, Set<MemberId> answered) {
        if (!isRoundCurrent(round, ballot)) {
            return;
        }
        if (replica.isMajority(given::contains)) {
            rounds++;
            if (ballot.isPreVote()) {
                requestVotes(false);
            } else {
                replica.becomeLeader();
            }
        } else if (!replica.isMajority(member -> given.contains(member) || !answered.contains(member))) {
            rounds++;
            replica.becomeFollower(replica.term(), Optional.empty());
        }
    }
}
