package io.panal.simulator;

import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The replicated log from its users' point of view: one leader for each term, entries committed by a majority, and
/// applied by all in order.
///
/// If a leader loses its leadership, the next one may or may not commit its last proposal, before anything else.
final class SharedLog extends SimulatedLog {
    private static final Duration PULSE = Duration.ofMillis(100);
    private static final int PULSES_PER_LOOK = 10;

    private final World world;
    private final SimulatedNetwork network;
    private final List<SimulatedManagerRole> voters = new ArrayList<>();
    private final List<Proposal> open = new ArrayList<>();
    private Optional<SimulatedManagerRole> leader = Optional.empty();
    private Optional<Instant> vacantFrom = Optional.empty();
    private long term;
    private long pulses;
    private boolean isCalm = true;

    private record Proposal(SimulatedManagerRole by, int life, long term, long number, Batch changes) {}

    SharedLog(World world, SimulatedNetwork network) {
        this.world = world;
        this.network = network;
    }

    @Override
    void start() {
        world.after(PULSE, this::pulse);
    }

    @Override
    void calm(boolean isSo) {
        isCalm = isSo;
    }

    @Override
    Optional<SimulatedManagerRole> leader() {
        return leader;
    }

    void join(SimulatedManagerRole manager) {
        voters.add(manager);
        tellMembers();
    }

    @Override
    Voters voters(SimulatedManagerRole asking) {
        Set<Id<Node>> answering = voters.stream()
                .map(SimulatedManagerRole::machine)
                .filter(other -> network.reaches(asking.machine(), other))
                .map(SimulatedMachine::id)
                .collect(Collectors.toSet());
        return new Voters(1, Voters.of(members()).members(), answering, true);
    }

    @Override
    void change(SimulatedManagerRole by, ManagerEffect.OfMembers order) {
        world.afterWork(network.delay(), () -> {
            switch (order) {
                case ManagerEffect.CallRoll _ -> {}
                case ManagerEffect.AddMember _ ->
                    throw new IllegalStateException("only nodes with their own logs ask for a vote");
                case ManagerEffect.RemoveMember(Id<Node> node) ->
                    voters.removeIf(manager -> manager.machine().id().equals(node));
                case ManagerEffect.HandOver(Id<Node> to) -> elect(to::equals);
            }
            by.observe();
            by.hear(
                    order instanceof ManagerEffect.CallRoll
                            ? new ManagerEvent.RollCalled(voters(by).answering())
                            : new ManagerEvent.ChangeEnded(true));
        });
    }

    /// Starts a new swarm with one member and that member's entries.
    void beginAnew(SimulatedManagerRole survivor) {
        leader.ifPresent(SimulatedManagerRole::deposed);
        leader = Optional.empty();
        open.clear();
        voters.clear();
        voters.add(survivor);
        forgetAfter(survivor.index(), survivor.view());
        tellMembers();
    }

    private void tellMembers() {
        leader.filter(SimulatedManagerRole::isLeading).ifPresent(SimulatedManagerRole::observe);
    }

    @Override
    NavigableSet<Id<Node>> members() {
        NavigableSet<Id<Node>> members = new TreeSet<>();
        voters.forEach(manager -> members.add(manager.machine().id()));
        return members;
    }

    @Override
    void propose(SimulatedManagerRole by, long inTerm, long number, Batch changes) {
        var proposal = new Proposal(by, by.machine().life(), inTerm, number, changes);
        if (inTerm == term) {
            // Entries of a former leader that does not know of the new one are overwritten.
            open.add(proposal);
        }
        Duration disk = Duration.ofMillis(2).multipliedBy(by.machine().slowness());
        // Leases are renewed for ever, like heartbeats.
        if (isRenewal(changes)) {
            world.after(network.delay().plus(disk), () -> decide(proposal));
        } else {
            world.afterWork(network.delay().plus(disk), () -> decide(proposal));
        }
    }

    private boolean isRenewal(Batch batch) {
        return batch.changes().isEmpty() && !view().tasksFenced().isEmpty();
    }

    private void decide(Proposal proposal) {
        boolean leads = leader.filter(proposal.by()::equals).isPresent() && proposal.term() == term;
        if (!open.contains(proposal) || !leads) {
            return;
        }
        if (!hasMajority(proposal.by())) {
            // It tries again until it learns that it is no longer the leader.
            world.after(PULSE, () -> decide(proposal));
            return;
        }
        open.remove(proposal);
        boolean isHeard = isCalm || !world.happens(10);
        if (isHeard || world.happens(500)) {
            commitAndStir(proposal.changes());
        }
        proposal.by().applyTo(length());
        proposal.by()
                .hear(
                        isHeard
                                ? new ManagerEvent.Committed(
                                        proposal.number(), proposal.by().view())
                                : new ManagerEvent.Abandoned(proposal.number(), "the log did not respond in time"));
        spread();
    }

    private void commitAndStir(Batch changes) {
        commit(changes);
        if (!isRenewal(changes)) {
            world.stir();
        }
    }

    /// Sends the followers their missing entries.
    private void spread() {
        leader.ifPresent(from -> {
            for (SimulatedManagerRole manager : List.copyOf(voters)) {
                if (manager.index() < length()
                        && network.reaches(from.machine(), manager.machine())
                        && !network.loses()) {
                    int upTo = length();
                    world.after(network.delay().multipliedBy(manager.machine().slowness()), () -> {
                        if (network.reaches(from.machine(), manager.machine())) {
                            manager.applyTo(upTo);
                        }
                    });
                }
            }
        });
    }

    private boolean hasMajority(SimulatedManagerRole manager) {
        long reached = voters.stream()
                .filter(other -> network.reaches(manager.machine(), other.machine()))
                .count();
        return reached * 2 > voters.size();
    }

    private void pulse() {
        world.after(PULSE, this::pulse);
        for (SimulatedManagerRole manager : voters) {
            if (manager.isLeading() && !mayLead(manager)) {
                // It notices this after its own timeout.
                world.after(world.between(200, 2_000), () -> stepDown(manager));
            }
        }
        boolean isVacant = leader.filter(
                        manager -> manager.machine().isUp() && manager.leads(term) && hasMajority(manager))
                .isEmpty();
        if (!isVacant) {
            vacantFrom = Optional.empty();
            if (++pulses % PULSES_PER_LOOK == 0) {
                tellMembers();
            }
            spread();
        } else if (vacantFrom.isEmpty()) {
            vacantFrom = Optional.of(world.now().plus(world.between(300, 1_500)));
        } else if (!vacantFrom.get().isAfter(world.now())) {
            elect(_ -> true);
        }
    }

    private void stepDown(SimulatedManagerRole manager) {
        if (manager.isLeading() && !mayLead(manager)) {
            manager.deposed();
        }
    }

    private boolean mayLead(SimulatedManagerRole manager) {
        return hasMajority(manager) && leader.filter(manager::equals).isPresent();
    }

    @Override
    Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole asked) {
        return asked.isLeading()
                ? Optional.of(asked)
                : voters.stream()
                        .filter(SimulatedManagerRole::isLeading)
                        .filter(other -> network.reaches(asked.machine(), other.machine()))
                        .findFirst();
    }

    @Override
    void confirm(SimulatedManagerRole manager, Consumer<Boolean> answered) {
        answered.accept(mayLead(manager));
    }

    @Override
    void transfer() {
        leader.ifPresent(manager -> {
            manager.deposed();
            elect(_ -> true);
        });
    }

    private void elect(Predicate<Id<Node>> isEligible) {
        List<SimulatedManagerRole> candidates = voters.stream()
                .filter(manager -> manager.machine().isUp()
                        && hasMajority(manager)
                        && isEligible.test(manager.machine().id()))
                .sorted((one, other) ->
                        one.machine().name().compareTo(other.machine().name()))
                .toList();
        if (candidates.isEmpty()) {
            return;
        }
        SimulatedManagerRole elected =
                candidates.get(isCalm ? 0 : world.chance().nextInt(candidates.size()));
        leader.filter(previous -> !previous.equals(elected) && network.reaches(previous.machine(), elected.machine()))
                .ifPresent(SimulatedManagerRole::deposed);
        term++;
        for (Proposal lost : List.copyOf(open)) {
            if (!isCalm && world.happens(500)) {
                commitAndStir(lost.changes());
            }
        }
        open.clear();
        leader = Optional.of(elected);
        vacantFrom = Optional.empty();
        elected.deposed();
        elected.applyTo(length());
        elected.led(term);
        spread();
    }
}
