package io.panal.simulator;

import io.panal.core.manager.ManagerEvent;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipChange;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A log of which each manager has its own copy. Leaders are elected by votes, and the classes around the real log
/// run here too.
final class Replicas extends Log {
    private static final Duration SOON = Duration.ofMillis(1);
    private static final Duration CHANGE_AGAIN = Duration.ofSeconds(2);
    private static final Duration NO_ANSWER = Duration.ofSeconds(70);

    private final World world;
    private final SimulatedNetwork network;
    private final Map<Id<Node>, Replica> replicas = new TreeMap<>();
    private int lives;

    Replicas(World world, SimulatedNetwork network) {
        this.world = world;
        this.network = network;
    }

    World world() {
        return world;
    }

    SimulatedNetwork network() {
        return network;
    }

    Optional<Replica> of(Id<Node> node) {
        return Optional.ofNullable(replicas.get(node));
    }

    private Replica of(SimulatedManagerRole manager) {
        return of(manager.machine().id())
                .orElseThrow(() -> new IllegalStateException("no manager: " + manager.machine()));
    }

    @Override
    void start() {
        // Each replica has its own clock.
    }

    @Override
    void calm(boolean isSo) {
        // Only hosts and network cause delays.
    }

    /// Of several leaders, the one with the newest term; the others do not know of it yet.
    @Override
    Optional<SimulatedManagerRole> leader() {
        return replicas.values().stream()
                .filter(Replica::isReady)
                .max((one, other) -> Long.compare(one.term(), other.term()))
                .map(Replica::manager);
    }

    @Override
    Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole asked) {
        return asked.isLeading()
                ? Optional.of(asked)
                : of(asked.machine().id())
                        .flatMap(Replica::leader)
                        .flatMap(this::of)
                        .map(Replica::manager);
    }

    @Override
    void transfer() {
        leader().ifPresent(manager -> of(manager).leaderState().handOver());
    }

    @Override
    NavigableSet<Id<Node>> members() {
        NavigableSet<Id<Node>> members = new TreeSet<>();
        leader().map(this::of)
                .or(() -> replicas.values().stream()
                        .max((one, other) -> Integer.compare(
                                one.copy().length(), other.copy().length())))
                .ifPresent(replica -> replica.members().forEach(member -> members.add(member.node())));
        return members;
    }

    /// The first manager begins alone; a leader adds the others.
    @Override
    void join(SimulatedManagerRole manager) {
        lives++;
        MemberId id = new MemberId(manager.machine().id(), Integer.toString(lives));
        Replica joining = new Replica(this, manager, id, replicas.isEmpty() ? List.of(id) : List.of());
        replicas.put(id.node(), joining);
        joining.rise();
        if (joining.members().isEmpty()) {
            Request request = () -> {
                leader().ifPresent(leading -> introduce(joining, of(leading)));
                return MembershipChange.adding(id);
            };
            change(request, () -> replicas.get(id.node()) == joining, () -> {});
        }
    }

    /// If a node is asked again, it may still know only what it learned at first.
    private void introduce(Replica joining, Replica leading) {
        joining.entrance().introduced(leading.members());
        if (joining.sealing().keys().equals(ManagerKeys.NONE) || world.happens(500)) {
            joining.sealing().learn(leading.sealing().keys());
        }
    }

    @Override
    void remove(Id<Node> node) {
        change(() -> MembershipChange.removing(node), () -> replicas.containsKey(node), () -> {});
    }

    /// Until the node joins again, its former copy continues with a certificate that is still valid. A joining
    /// daemon deletes its log only when it is a member.
    @Override
    void joinAnew(SimulatedManagerRole manager) {
        Id<Node> node = manager.machine().id();
        Optional<Replica> former = of(node);
        if (former.filter(copy -> !copy.members().contains(copy.id())).isPresent()) {
            return;
        }
        if (leader().map(this::of)
                .filter(leading -> leading.members().size() > 2)
                .isPresent()) {
            // With duplicate requests, it may have joined again in the meantime.
            BooleanSupplier isOut = () -> of(node).isEmpty() || of(node).equals(former);
            change(() -> MembershipChange.removing(node), isOut, () -> {
                Duration aWhile = world.between(100, 5_000);
                world.after(aWhile, () -> {
                    if (isOut.getAsBoolean()) {
                        manager.beginAnew();
                        join(manager);
                    }
                });
            });
        }
    }

    /// A change of the members.
    private interface Request {
        MembershipChange begun();
    }

    /// Asks the current leader repeatedly, as a joining node and the leader's core do.
    private void change(Request request, BooleanSupplier isWanted, Runnable done) {
        AtomicBoolean isAnswered = new AtomicBoolean();
        Consumer<MembershipChange.Event> heard = outcome -> {
            if (!isAnswered.compareAndSet(false, true)) {
                return;
            }
            if (outcome instanceof MembershipChange.Done) {
                done.run();
            } else {
                world.after(CHANGE_AGAIN, () -> {
                    if (isWanted.getAsBoolean()) {
                        change(request, isWanted, done);
                    }
                });
            }
        };
        // A leader that dies does not answer.
        world.after(NO_ANSWER, () -> heard.accept(new MembershipChange.Failed("no answer")));
        leader().map(this::of)
                .ifPresentOrElse(
                        replica -> replica.leaderState().replacement().make(request.begun(), heard),
                        () -> heard.accept(new MembershipChange.NotLeader(Optional.empty())));
    }

    /// The node is no longer a manager, and its copy of the log is deleted.
    void forget(Replica replica) {
        replicas.values().remove(replica);
        replica.manager().deposed();
    }

    @Override
    void beginAnew(SimulatedManagerRole survivor) {
        Replica alone = of(survivor);
        replicas.values().removeIf(replica -> replica != alone);
        forgetAfter(survivor.index(), survivor.view());
        alone.beginAnew();
    }

    @Override
    void propose(SimulatedManagerRole by, long inTerm, long number, Batch changes) {
        of(by.machine().id()).ifPresent(replica -> replica.leaderState().propose(inTerm, number, changes));
    }

    @Override
    void confirm(SimulatedManagerRole leader, Consumer<Boolean> answered) {
        of(leader.machine().id())
                .ifPresentOrElse(replica -> replica.leaderState().confirm(answered), () -> answered.accept(false));
    }

    @Override
    void daemonBegan(SimulatedManagerRole manager) {
        of(manager.machine().id()).ifPresent(Replica::rise);
    }

    /// When a process ends, its kernel closes its connections.
    @Override
    void daemonEnded(SimulatedManagerRole manager) {
        of(manager.machine().id()).ifPresent(Replica::die);
        for (Replica other : replicas.values()) {
            if (network.carries(manager.machine(), other.manager().machine())) {
                world.after(
                        network.delay(),
                        () -> other.standing().streamEnded(manager.machine().id()));
            }
        }
    }

    @Override
    List<String> open() {
        return replicas.values().stream()
                .filter(replica -> replica.members().contains(replica.id())
                        && !replica.sealing().isSettled())
                .map("old data keys can still open something: %s"::formatted)
                .toList();
    }

    void tellMembers(SimulatedManagerRole manager, List<MemberId> members) {
        NavigableSet<Id<Node>> nodes = new TreeSet<>();
        members.forEach(member -> nodes.add(member.node()));
        world.after(SOON, () -> {
            if (manager.machine().isUp()) {
                manager.hear(new ManagerEvent.MembersChanged(nodes));
            }
        });
    }

    @Override
    public String toString() {
        return replicas.values().toString();
    }
}
