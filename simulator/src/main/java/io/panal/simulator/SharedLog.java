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
    private static final Duration TICK = Duration.ofMillis(100);
    private static final int TICKS_PER_MEMBERSHIP_REPORT = 10;

    private final World world;
    private final SimulatedNetwork network;
    private final List<SimulatedManagerRole> voters = new ArrayList<>();
    private final List<Proposal> pendingProposals = new ArrayList<>();
    private Optional<SimulatedManagerRole> leader = Optional.empty();
    private Optional<Instant> nextElectionAt = Optional.empty();
    private long term;
    private long ticks;
    private boolean isFaultFree = true;

    private record Proposal(SimulatedManagerRole proposer, int incarnation, long term, long number, Batch changes) {}

    SharedLog(World world, SimulatedNetwork network) {
        this.world = world;
        this.network = network;
    }

    @Override
    void start() {
        world.schedule(TICK, this::tick);
    }

    @Override
    void setFaultFree(boolean faultFree) {
        isFaultFree = faultFree;
    }

    @Override
    Optional<SimulatedManagerRole> leader() {
        return leader;
    }

    void join(SimulatedManagerRole manager) {
        voters.add(manager);
        reportMembershipToLeader();
    }

    @Override
    Voters voters(SimulatedManagerRole observer) {
        Set<Id<Node>> reachable = voters.stream()
                .map(SimulatedManagerRole::machine)
                .filter(other -> network.reaches(observer.machine(), other))
                .map(SimulatedMachine::id)
                .collect(Collectors.toSet());
        return new Voters(1, Voters.of(members()).members(), reachable, true);
    }

    @Override
    void executeMembershipEffect(SimulatedManagerRole by, ManagerEffect.OfMembers order) {
        world.scheduleWork(network.randomDelay(), () -> {
            switch (order) {
                case ManagerEffect.CallRoll _ -> {}
                case ManagerEffect.AddMember _ ->
                    throw new IllegalStateException("only nodes with their own logs ask for a vote");
                case ManagerEffect.RemoveMember(Id<Node> node) ->
                    voters.removeIf(manager -> manager.machine().id().equals(node));
                case ManagerEffect.HandOver(Id<Node> to) -> elect(to::equals);
            }
            by.reportVotersIfChanged();
            by.onEvent(
                    order instanceof ManagerEffect.CallRoll
                            ? new ManagerEvent.RollCalled(voters(by).answering())
                            : new ManagerEvent.ChangeEnded(true));
        });
    }

    /// Starts a new swarm with one member and that member's entries.
    void forceNewCluster(SimulatedManagerRole survivor) {
        leader.ifPresent(SimulatedManagerRole::onLeadershipLost);
        leader = Optional.empty();
        pendingProposals.clear();
        voters.clear();
        voters.add(survivor);
        truncateTo(survivor.index(), survivor.view());
        reportMembershipToLeader();
    }

    private void reportMembershipToLeader() {
        leader.filter(SimulatedManagerRole::isLeading).ifPresent(SimulatedManagerRole::reportVotersIfChanged);
    }

    @Override
    NavigableSet<Id<Node>> members() {
        NavigableSet<Id<Node>> members = new TreeSet<>();
        voters.forEach(manager -> members.add(manager.machine().id()));
        return members;
    }

    @Override
    void propose(SimulatedManagerRole proposer, long inTerm, long number, Batch changes) {
        var proposal = new Proposal(proposer, proposer.machine().incarnation(), inTerm, number, changes);
        if (inTerm == term) {
            // Entries of a former leader that does not know of the new one are overwritten.
            pendingProposals.add(proposal);
        }
        Duration disk = Duration.ofMillis(2).multipliedBy(proposer.machine().slowness());
        // Leases are renewed for ever, like heartbeats.
        if (isLeaseRenewal(changes)) {
            world.schedule(network.randomDelay().plus(disk), () -> tryCommit(proposal));
        } else {
            world.scheduleWork(network.randomDelay().plus(disk), () -> tryCommit(proposal));
        }
    }

    private boolean isLeaseRenewal(Batch batch) {
        return batch.changes().isEmpty() && !view().tasksFenced().isEmpty();
    }

    private void tryCommit(Proposal proposal) {
        boolean leads = leader.filter(proposal.proposer()::equals).isPresent() && proposal.term() == term;
        if (!pendingProposals.contains(proposal) || !leads) {
            return;
        }
        if (!hasMajority(proposal.proposer())) {
            // It tries again until it learns that it is no longer the leader.
            world.schedule(TICK, () -> tryCommit(proposal));
            return;
        }
        pendingProposals.remove(proposal);
        boolean isAcknowledged = isFaultFree || !world.happens(10);
        if (isAcknowledged || world.happens(500)) {
            commitAndMarkActivity(proposal.changes());
        }
        proposal.proposer().applyUpTo(length());
        proposal.proposer()
                .onEvent(
                        isAcknowledged
                                ? new ManagerEvent.Committed(
                                        proposal.number(), proposal.proposer().view())
                                : new ManagerEvent.Abandoned(proposal.number(), "the log did not respond in time"));
        replicate();
    }

    private void commitAndMarkActivity(Batch changes) {
        commit(changes);
        if (!isLeaseRenewal(changes)) {
            world.markActivity();
        }
    }

    /// Sends the followers their missing entries.
    private void replicate() {
        leader.ifPresent(from -> {
            for (SimulatedManagerRole manager : List.copyOf(voters)) {
                if (manager.index() < length()
                        && network.reaches(from.machine(), manager.machine())
                        && !network.losesMessage()) {
                    int upTo = length();
                    world.schedule(network.randomDelay().multipliedBy(manager.machine().slowness()), () -> {
                        if (network.reaches(from.machine(), manager.machine())) {
                            manager.applyUpTo(upTo);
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

    private void tick() {
        world.schedule(TICK, this::tick);
        for (SimulatedManagerRole manager : voters) {
            if (manager.isLeading() && !mayLead(manager)) {
                // It notices this after its own timeout.
                world.schedule(world.randomDuration(200, 2_000), () -> stepDown(manager));
            }
        }
        boolean isVacant = leader.filter(
                        manager -> manager.machine().isUp() && manager.leads(term) && hasMajority(manager))
                .isEmpty();
        if (!isVacant) {
            nextElectionAt = Optional.empty();
            if (++ticks % TICKS_PER_MEMBERSHIP_REPORT == 0) {
                reportMembershipToLeader();
            }
            replicate();
        } else if (nextElectionAt.isEmpty()) {
            nextElectionAt = Optional.of(world.now().plus(world.randomDuration(300, 1_500)));
        } else if (!nextElectionAt.get().isAfter(world.now())) {
            elect(_ -> true);
        }
    }

    private void stepDown(SimulatedManagerRole manager) {
        if (manager.isLeading() && !mayLead(manager)) {
            manager.onLeadershipLost();
        }
    }

    private boolean mayLead(SimulatedManagerRole manager) {
        return hasMajority(manager) && leader.filter(manager::equals).isPresent();
    }

    @Override
    Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole observer) {
        return observer.isLeading()
                ? Optional.of(observer)
                : voters.stream()
                        .filter(SimulatedManagerRole::isLeading)
                        .filter(other -> network.reaches(observer.machine(), other.machine()))
                        .findFirst();
    }

    @Override
    void confirmLeadership(SimulatedManagerRole manager, Consumer<Boolean> callback) {
        callback.accept(mayLead(manager));
    }

    @Override
    void transferLeadership() {
        leader.ifPresent(manager -> {
            manager.onLeadershipLost();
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
                candidates.get(isFaultFree ? 0 : world.random().nextInt(candidates.size()));
        leader.filter(previous -> !previous.equals(elected) && network.reaches(previous.machine(), elected.machine()))
                .ifPresent(SimulatedManagerRole::onLeadershipLost);
        term++;
        for (Proposal lost : List.copyOf(pendingProposals)) {
            if (!isFaultFree && world.happens(500)) {
                commitAndMarkActivity(lost.changes());
            }
        }
        pendingProposals.clear();
        leader = Optional.of(elected);
        nextElectionAt = Optional.empty();
        elected.onLeadershipLost();
        elected.applyUpTo(length());
        elected.onLeadershipGained(term);
        replicate();
    }
}
