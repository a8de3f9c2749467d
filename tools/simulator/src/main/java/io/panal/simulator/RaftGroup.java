package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Simulates Raft with a separate copy of the log for each manager. Leaders are elected by votes, and the daemon's
/// own logic around the real log runs here too.
final class RaftGroup extends SimulatedLog {
    /// The delay that makes a membership operation run as a separate simulation event.
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(1);

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// Carries the Raft messages between members.
    private final SimulatedNetwork network;
    /// The simulated Raft member of each manager node.
    private final Map<Id<Node>, Replica> replicas = new TreeMap<>();
    /// The number of Raft members ever created, used to make member IDs unique.
    private int createdCount;
    /// The one-based log index of the newest committed membership entry.
    private int committedMembersIndex;
    /// The voters in the newest committed Raft membership.
    private List<MemberId> committedMembers = List.of();

    RaftGroup(World world, SimulatedNetwork network) {
        this.world = world;
        this.network = network;
    }

    /// Returns the simulation's virtual clock and event queue.
    World world() {
        return world;
    }

    SimulatedNetwork network() {
        return network;
    }

    /// Returns a node's Raft member, or empty if the node has no log.
    Optional<Replica> of(Id<Node> node) {
        return Optional.ofNullable(replicas.get(node));
    }

    /// Returns a manager's Raft member, which must exist.
    private Replica of(SimulatedManagerRole manager) {
        return of(manager.machine().id())
                .orElseThrow(() -> new IllegalStateException("no manager: " + manager.machine()));
    }

    @Override
    void start() {
        // Each replica has its own clock.
    }

    @Override
    void setFaultFree(boolean faultFree) {
        // Only hosts and network cause delays.
    }

    /// Returns the ready leader with the newest term. Leaders of older terms may not have noticed that term yet.
    @Override
    Optional<SimulatedManagerRole> leader() {
        return replicas.values().stream()
                .filter(Replica::isReady)
                .max((one, other) -> Long.compare(one.term(), other.term()))
                .map(Replica::manager);
    }

    @Override
    Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole observer) {
        return observer.isLeading()
                ? Optional.of(observer)
                : of(observer.machine().id())
                        .flatMap(Replica::leader)
                        .flatMap(this::of)
                        .map(Replica::manager);
    }

    @Override
    void transferLeadership() {
        leader().ifPresent(manager -> of(manager).leaderState().handOver(_ -> true));
    }

    @Override
    NavigableSet<Id<Node>> members() {
        NavigableSet<Id<Node>> members = new TreeSet<>();
        leader().map(this::of)
                .or(() -> replicas.values().stream()
                        .max((one, other) ->
                                Integer.compare(one.log().length(), other.log().length())))
                .ifPresent(replica -> replica.members().forEach(member -> members.add(member.node())));
        return members;
    }

    /// Creates a manager's Raft member with a new member ID, without starting the member. The very first member
    /// founds the group alone; a leader adds the others.
    Replica create(SimulatedManagerRole manager) {
        createdCount++;
        MemberId id = new MemberId(manager.machine().id(), Integer.toString(createdCount));
        Replica created = new Replica(this, manager, id, createdCount == 1 ? List.of(id) : List.of());
        replicas.put(id.node(), created);
        return created;
    }

    /// Records a membership that a member has applied, if newer than the last recorded membership.
    ///
    /// @param length the length of the log including the membership entry
    void onMembershipApplied(int length, RaftEntry.Content.Members membership) {
        if (length > committedMembersIndex) {
            committedMembersIndex = length;
            committedMembers = membership.all();
        }
    }

    /// Returns the voters in the newest committed Raft membership.
    List<MemberId> committedMembers() {
        return committedMembers;
    }

    /// Deletes the log of a member that has left the Raft group.
    ///
    /// @throws InvariantViolation if the member still has a vote, or has the last copy of a committed entry
    void erase(Replica replica) {
        if (committedMembers.contains(replica.id())) {
            throw new InvariantViolation("no log with a vote is erased: %s; the log is %s".formatted(replica, this));
        }
        drop(replica);
    }

    /// Discards a simulated member's Raft log, and checks that no committed entry is lost. Also accepts the
    /// damaged log of a member that is still a voter.
    ///
    /// @throws InvariantViolation if the log is the last copy of a committed entry
    void drop(Replica replica) {
        replicas.values().remove(replica);
        int length = replica.log().committed();
        if (replicas.values().stream()
                .map(Replica::log)
                .noneMatch(other -> other.length() >= length
                        && other.termOf(length) == replica.log().termOf(length))) {
            throw new InvariantViolation("no acknowledged entry loses its last copy: " + replica);
        }
    }

    @Override
    Voters voters(SimulatedManagerRole leader) {
        return of(leader).leaderState().voters();
    }

    @Override
    void executeMembershipEffect(SimulatedManagerRole leader, ManagerEffect.OfMembers order) {
        of(leader).schedule(SHORTEST_DELAY, () -> of(leader).leaderState().executeMembershipEffect(order));
    }

    @Override
    void propose(SimulatedManagerRole proposer, long inTerm, long number, Batch changes) {
        of(proposer.machine().id()).ifPresent(replica -> replica.leaderState().propose(inTerm, number, changes));
    }

    @Override
    void confirmLeadership(SimulatedManagerRole leader, Consumer<Boolean> callback) {
        of(leader.machine().id())
                .ifPresentOrElse(
                        replica -> replica.leaderState().confirmLeadership(callback), () -> callback.accept(false));
    }

    /// Stops a manager's Raft member. Reachable members notice the closed connections after a network delay.
    void close(SimulatedManagerRole manager) {
        of(manager.machine().id()).ifPresent(Replica::close);
        for (Replica other : replicas.values()) {
            if (network.isHostReachable(manager.machine(), other.manager().machine())) {
                world.schedule(
                        network.randomDelay(),
                        () -> other.candidate().onStreamClosed(manager.machine().id()));
            }
        }
    }

    @Override
    List<String> findDifferences() {
        return replicas.values().stream()
                .filter(replica -> replica.members().contains(replica.id())
                        && !replica.encryption().isRotationComplete())
                .map("old data keys can still open something: %s"::formatted)
                .toList();
    }

    @Override
    public String toString() {
        return replicas.values().toString();
    }
}
