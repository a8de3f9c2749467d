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
    record VoteRequest(MemberId candidate, boolean isQuestion, long term, long lastTerm, int length) {}

    /// @param term the term of the answering member
    record Vote(long term, boolean isGiven) {}

    SimulatedCandidate(RaftGroup all, Replica replica) {
        this.all = all;
        this.world = all.world();
        this.replica = replica;
        this.candidacy = new Candidacy(replica.id().node());
    }

    void begin() {
        candidacy = new Candidacy(replica.id().node());
        preVotes.clear();
        rounds++;
        hear(seen());
        replica.later(
                GREETS_AFTER,
                () -> replica.members().stream()
                        .filter(member -> !member.equals(replica.id()))
                        .forEach(member -> all.of(member.node())
                                .filter(other -> all.network()
                                        .reaches(
                                                replica.manager().machine(),
                                                other.manager().machine()))
                                .ifPresent(other -> world.after(
                                        all.network().delay(),
                                        () -> other.standing()
                                                .greeted(replica.id().node())))));
    }

    /// The log's timeout without a leader.
    Duration timeout() {
        return timeout;
    }

    /// @param isOver whether the log's timeout has passed
    void look(boolean isOver) {
        if (isOver) {
            stand(false);
        } else if (!looked.plus(POLL_INTERVAL).isAfter(world.now())) {
            looked = world.now();
            replica.manager().observe();
            hear(seen());
        }
    }

    private Candidacy.RaftStatus seen() {
        return new Candidacy.RaftStatus(
                replica.role(),
                replica.leader(),
                replica.silence(),
                replica.members().stream().map(MemberId::node).sorted().toList());
    }

    void greeted(Id<Node> by) {
        hear(new Candidacy.PeerStarted(by));
    }

    private void asked(VoteRequest ballot, Consumer<Vote> reply) {
        Runnable response = () -> reply.accept(replica.voted(ballot));
        if (ballot.isQuestion()) {
            preVotes.add(response);
            hear(new Candidacy.PreVoteRequested(ballot.candidate().node()));
        } else {
            hear(new Candidacy.VoteRequested(ballot.candidate().node()));
            response.run();
        }
    }

    void streamBegan(Id<Node> from) {
        hear(new Candidacy.StreamBegan(from));
    }

    void streamEnded(Id<Node> from) {
        hear(new Candidacy.StreamEnded(from));
    }

    private void hear(Candidacy.Event event) {
        if (!replica.isOpen()) {
            return;
        }
        candidacy.on(event, world.now()).forEach(this::perform);
        wakings++;
        long waking = wakings;
        candidacy.wakeAt().ifPresent(at -> {
            Duration left = Duration.between(world.now(), at);
            replica.later(left.isPositive() ? left : Duration.ofMillis(1), () -> {
                if (waking == wakings) {
                    hear(new Candidacy.Woken());
                }
            });
        });
    }

    private void perform(Candidacy.Effect effect) {
        switch (effect) {
            case Candidacy.QueryRaftStatus _ -> replica.later(Duration.ZERO, () -> hear(seen()));
            case Candidacy.ProbeLeader(Id<Node> node) -> probe(node);
            case Candidacy.ForgetLeader(Id<Node> leader) -> replica.forget(leader);
            case Candidacy.RespondToPreVotes _ -> {
                preVotes.forEach(response -> replica.later(Duration.ZERO, response));
                preVotes.clear();
            }
            case Candidacy.StartElection _ ->
                replica.later(Duration.ZERO, () -> {
                    if (replica.leader().isEmpty()) {
                        stand(false);
                    }
                });
        }
    }

    private void probe(Id<Node> node) {
        Optional<SimulatedMachine> host =
                all.of(node).map(other -> other.manager().machine());
        SimulatedMachine machine = replica.manager().machine();
        boolean isCarried = host.filter(other ->
                        all.network().delivers(machine, other) && all.network().delivers(other, machine))
                .isPresent();
        Candidacy.ProbeResult response = !isCarried
                ? Candidacy.ProbeResult.SILENT
                : all.of(node).orElseThrow().isOpen() ? Candidacy.ProbeResult.LISTENS : Candidacy.ProbeResult.REFUSES;
        replica.later(
                isCarried ? all.network().delay() : RESPONSE_TIMEOUT,
                () -> hear(new Candidacy.LeaderProbed(node, response)));
    }

    /// @param certain whether to request votes at once
    void stand(boolean certain) {
        if (!replica.isOpen()
                || replica.role() != Role.FOLLOWER
                || !replica.members().contains(replica.id())) {
            return;
        }
        timeout = world.between(Replica.SHORTEST_SILENCE.toMillis(), Replica.LONGEST_SILENCE.toMillis());
        rounds++;
        ask(!certain);
    }

    private void ask(boolean isQuestion) {
        replica.stand(!isQuestion);
        int round = rounds;
        VoteRequest ballot = new VoteRequest(
                replica.id(),
                isQuestion,
                replica.term(),
                replica.copy().lastTerm(),
                replica.copy().length());
        List<MemberId> members = replica.members();
        Set<MemberId> given = new TreeSet<>(Set.of(replica.id()));
        Set<MemberId> answered = new TreeSet<>(Set.of(replica.id()));
        if (members.size() == 1) {
            counted(round, ballot, given, answered);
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
                            reply -> asked.entrance()
                                    .called(
                                            replica.id().node(),
                                            () -> asked.standing().asked(ballot, reply)),
                            vote -> {
                                answered.add(member);
                                if (vote.isGiven()) {
                                    given.add(member);
                                }
                                heard(round, ballot, vote);
                                counted(round, ballot, given, answered);
                            },
                            _ -> {
                                answered.add(member);
                                counted(round, ballot, given, answered);
                            }));
        }
        // The timeout for the votes of one round.
        replica.later(timeout, () -> {
            if (isOpen(round, ballot)) {
                replica.follow(replica.term(), Optional.empty());
            }
        });
    }

    private boolean isOpen(int round, VoteRequest ballot) {
        return round == rounds && replica.role() == Role.CANDIDATE && replica.term() == ballot.term();
    }

    private void heard(int round, VoteRequest ballot, Vote vote) {
        if (isOpen(round, ballot) && vote.term() > replica.term()) {
            replica.follow(vote.term(), Optional.empty());
        }
    }

    private void counted(int round, VoteRequest ballot, Set<MemberId> given, Set<MemberId> answered) {
        if (!isOpen(round, ballot)) {
            return;
        }
        if (replica.isMajority(given::contains)) {
            rounds++;
            if (ballot.isQuestion()) {
                ask(false);
            } else {
                replica.elected();
            }
        } else if (!replica.isMajority(member -> given.contains(member) || !answered.contains(member))) {
            rounds++;
            replica.follow(replica.term(), Optional.empty());
        }
    }
}
