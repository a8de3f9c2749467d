package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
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

/// Simulates only the guarantees of Raft, with a single log that all managers share: one leader for each term, and
/// entries that a majority commits and all managers apply in order.
///
/// After a change of leader, the new leader may or may not commit the previous leader's last proposal, before
/// anything else.
final class SharedLog extends SimulatedLog {
    /// The interval at which the simulated log checks the leadership and replicates entries.
    private static final Duration TICK = Duration.ofMillis(100);
    /// The number of timer ticks between two reports of the voters' reachability to the leader.
    private static final int TICKS_PER_MEMBERSHIP_REPORT = 10;

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// Determines the reachability and delays between managers.
    private final SimulatedNetwork network;
    /// The managers that count towards the quorum.
    private final List<SimulatedManagerRole> voters = new ArrayList<>();
    /// The proposed batches that are neither committed nor lost yet.
    private final List<Proposal> pendingProposals = new ArrayList<>();
    /// The most recently elected manager, if any.
    private Optional<SimulatedManagerRole> leader = Optional.empty();
    /// The time of the next election; empty while a leader has a quorum.
    private Optional<Instant> nextElectionAt = Optional.empty();
    /// The current Raft term.
    private long term;
    /// Counts the timer ticks with a leader, to pace the membership reports.
    private long ticks;
    /// Disables random commit timeouts and random election winners.
    private boolean isFaultFree = true;

    /// A batch that a leader has proposed, and that is not yet committed or lost.
    ///
    /// @param incarnation the incarnation of the proposer's daemon
    /// @param number the proposer's sequence number, which the resulting event repeats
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

    /// Adds a manager to the voters at once.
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

    /// Restarts the log with a surviving manager as the only member, and discards the entries that the survivor
    /// has not applied.
    void forceNewCluster(SimulatedManagerRole survivor) {
        leader.ifPresent(SimulatedManagerRole::onLeadershipLost);
        leader = Optional.empty();
        pendingProposals.clear();
        voters.clear();
        voters.add(survivor);
        truncateTo(survivor.index(), survivor.view());
        reportMembershipToLeader();
    }

    /// Notifies the leader if the set of voters or the reachability of a voter has changed.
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
            // A proposal of an older term is dropped, because the new leader overwrites such entries.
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

    /// Returns whether a batch is an empty periodic commit that only renews the tasks' fencing leases
    /// (time-limited permissions to run).
    private boolean isLeaseRenewal(Batch batch) {
        return batch.changes().isEmpty() && !view().tasksFenced().isEmpty();
    }

    /// Commits a proposed batch to the simulated Raft log, retrying until the leader can reach a majority. With
    /// fault injection, the leader sometimes gets a timeout, whether or not the batch was committed.
    private void tryCommit(Proposal proposal) {
        boolean leads = leader.filter(proposal.proposer()::equals).isPresent() && proposal.term() == term;
        if (!pendingProposals.contains(proposal) || !leads) {
            return;
        }
        if (!hasMajority(proposal.proposer())) {
            // The proposer retries until deposed.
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

    /// Commits a batch, and marks the simulation as not idle, unless the batch is only a periodic lease renewal.
    private void commitAndMarkActivity(Batch changes) {
        commit(changes);
        if (!isLeaseRenewal(changes)) {
            world.markActivity();
        }
    }

    /// Makes each reachable follower apply the missing entries, after a network delay.
    private void replicate() {
        leader.ifPresent(from -> {
            for (SimulatedManagerRole manager : List.copyOf(voters)) {
                if (manager.index() < length()
                        && network.reaches(from.machine(), manager.machine())
                        && !network.losesMessage()) {
                    int upTo = length();
                    world.schedule(
                            network.randomDelay().multipliedBy(manager.machine().slowness()), () -> {
                                if (network.reaches(from.machine(), manager.machine())) {
                                    manager.applyUpTo(upTo);
                                }
                            });
                }
            }
        });
    }

    /// Returns whether the manager can reach more than half of the voters.
    private boolean hasMajority(SimulatedManagerRole manager) {
        long reached = voters.stream()
                .filter(other -> network.reaches(manager.machine(), other.machine()))
                .count();
        return reached * 2 > voters.size();
    }

    /// Deposes leaders without a quorum, replicates entries, and elects a leader after a random timeout if there
    /// is none.
    private void tick() {
        world.schedule(TICK, this::tick);
        for (SimulatedManagerRole manager : voters) {
            if (manager.isLeading() && !mayLead(manager)) {
                // A leader notices the loss of the quorum only after a timeout.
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

    /// Ends a manager's leadership if the manager has been replaced or lacks a quorum.
    private void stepDown(SimulatedManagerRole manager) {
        if (manager.isLeading() && !mayLead(manager)) {
            manager.onLeadershipLost();
        }
    }

    /// Returns whether the manager is the elected leader and reaches a quorum.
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

    /// Starts a new term, led by an eligible manager that reaches a quorum, if any. Pending proposals are
    /// committed or lost.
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
