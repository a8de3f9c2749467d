package io.panal.simulator;

import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.member.Intent;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipAction;
import io.panal.core.member.MembershipAction.Step;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.member.NodeFacts;
import io.panal.core.member.NodeFacts.Member;
import io.panal.core.member.NodeReconciler;
import io.panal.core.member.StepBackoff;
import io.panal.core.model.Cluster;
import io.panal.core.model.Membership;
import io.panal.core.model.Membership.Phase;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// A machine's membership: its certificate and files, and the steps of [NodeReconciler] on them.
final class SimulatedMember {
    private static final Duration WAITING_INTERVAL = Duration.ofMillis(500);
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(5);

    private final RaftGroup all;
    private final World world;
    private final SimulatedMachine machine;
    private final SimulatedAgent agent;
    private final SimulatedManagerRole manager;
    private Consumer<Step> afterStep = _ -> {};

    private Node.Role certified;
    private boolean saysManager;
    private boolean isLocked;
    private boolean isDamaged;
    private boolean hasRoom = true;

    /// This and the following fields end with the daemon.
    private Optional<Membership.Orders> orders = Optional.empty();

    private StepBackoff pauses = new StepBackoff();
    private Member whileStopped = Member.CLOSED;
    private MembershipAction next = Wait.NOTHING;
    private long looks;

    SimulatedMember(RaftGroup all, SimulatedAgent agent, SimulatedManagerRole manager, Node.Role certified) {
        this.all = all;
        this.world = all.world();
        this.machine = agent.machine();
        this.agent = agent;
        this.manager = manager;
        this.certified = certified;
        agent.passOrdersTo(given -> {
            boolean isNew = !orders.equals(Optional.of(given));
            orders = Optional.of(given);
            if (isNew && !(next instanceof Step)) {
                scheduleReconcile(Duration.ZERO);
            }
        });
    }

    SimulatedMachine machine() {
        return machine;
    }

    MembershipAction next() {
        return next;
    }

    void afterEachStep(Consumer<Step> deed) {
        afterStep = deed;
    }

    private Optional<Replica> log() {
        return all.of(machine.id());
    }

    /// Whether it has an undamaged log that the committed members include.
    boolean hasVote() {
        return !isDamaged
                && log().map(Replica::id)
                        .filter(all.committedMembers()::contains)
                        .isPresent();
    }

    void onDaemonStart() {
        scheduleReconcile(Duration.ZERO);
    }

    void onDaemonExit() {
        closeLog(Member.CLOSED);
        orders = Optional.empty();
        pauses = new StepBackoff();
        looks++;
    }

    void fillDisk(boolean isFull) {
        hasRoom = !isFull;
        if (isFull && log().filter(Replica::isOpen).isPresent()) {
            closeLog(Member.FULL_DISK);
        }
    }

    /// The next start notices it.
    void damageLog() {
        isDamaged = log().isPresent();
    }

    /// Gives the node a certificate of 90 days from its issuer's present time.
    void issueCertificate(Instant issued) {
        machine.installCertificate(new NodeFacts.Validity(
                issued.minus(Duration.ofHours(1)), issued.plus(Duration.ofDays(60)), issued.plus(Duration.ofDays(90))));
    }

    private void closeLog(Member reason) {
        whileStopped = reason;
        if (log().filter(Replica::isOpen).isPresent()) {
            manager.onLeadershipLost();
            manager.onDaemonExit();
            all.close(manager);
        }
    }

    private NodeFacts facts() {
        Optional<Replica> open = log().filter(Replica::isOpen);
        Optional<Cluster> cluster = open.flatMap(_ -> manager.view().cluster());
        isLocked = cluster.map(stored -> stored.unlockKey().isPresent()).orElse(isLocked);
        return new NodeFacts(
                orders,
                0,
                agent.link().isPresent() ? NodeFacts.Session.OPEN : NodeFacts.Session.SEEKING,
                NodeFacts.Address.SAME,
                new NodeFacts.Keys(certified, machine.certificate(), false, false, isLocked, cluster.isPresent()),
                new NodeFacts.Disk(
                        saysManager,
                        false,
                        log().isPresent(),
                        log().map(replica -> new Membership.LogId(replica.id().toString(), 1)),
                        hasRoom),
                open.map(SimulatedMember::condition).orElse(whileStopped));
    }

    private static Member condition(Replica open) {
        if (open.isRemoved()) {
            return Member.REMOVED;
        }
        return open.members().contains(open.id()) ? Member.LISTED : Member.UNLISTED;
    }

    private void scheduleReconcile(Duration delay) {
        long look = ++looks;
        world.schedule(delay, () -> {
            if (look == looks) {
                reconcile();
            }
        });
    }

    private void reconcile() {
        NodeFacts facts = facts();
        next = NodeReconciler.next(
                Intent.NONE, Optional.of(facts), pauses.pausedSteps(orders, world.now()), machine.clock());
        agent.reportMembership(facts.disk().log(), facts.member() == Member.CLOSED ? "" : manager.managerAddress());
        if (!(next instanceof Step step)) {
            scheduleReconcile(next == Wait.NOTHING && agent.link().isPresent() ? SETTLED_INTERVAL : WAITING_INTERVAL);
            return;
        }
        perform(step, isDone -> {
            if (isDone) {
                pauses.recordSuccess(step, world.now());
            } else {
                boolean _ = pauses.recordFailure(step, "", world.now());
            }
            scheduleReconcile(world.randomDuration(1, 50).multipliedBy(machine.slowness()));
            afterStep.accept(step);
        });
    }

    private void perform(Step step, Consumer<Boolean> ended) {
        switch (step) {
            case STORE_SEAT -> ended.accept(tryWrite(() -> saysManager = log().isPresent()));
            case UNLOCK_KEYS -> ended.accept(tryWrite(() -> isLocked = false));
            case ISSUE_CERTIFICATE -> ended.accept(tryWrite(() -> issueCertificate(machine.clock())));
            case OPEN_LOG -> ended.accept(tryOpenLog());
            case CLOSE_LOG -> {
                closeLog(Member.CLOSED);
                ended.accept(true);
            }
            case ERASE_LOG -> {
                removeLog(all::erase);
                ended.accept(true);
            }
            case CREATE_LOG ->
                requestIntroduction(
                        ended,
                        told -> ended.accept(tryWrite(() -> {
                            told.applyTo(all.create(manager));
                            tryOpenLog();
                        })));
            case REPLACE_LOG ->
                requestIntroduction(ended, _ -> {
                    removeLog(all::drop);
                    ended.accept(true);
                });
            case ASK_FOR_VOTE ->
                requestIntroduction(ended, told -> {
                    told.applyTo(log().orElseThrow());
                    requestMembership(log().orElseThrow(), ended);
                });
            case GET_MANAGER_CERTIFICATE -> requestCertificate(Node.Role.MANAGER, ended);
            case GET_WORKER_CERTIFICATE -> requestCertificate(Node.Role.WORKER, ended);
            case RENEW_CERTIFICATE -> requestCertificate(certified, ended);
            case ENTER,
                    LEAVE,
                    STAY_OUT,
                    REMOVE_OTHERS,
                    TAKE_OVER,
                    START_AGENT,
                    FOLLOW_ADDRESS,
                    KEEP_FORMER_LOG,
                    KEEP_DAMAGED_LOG,
                    TRUST_ROOTS -> throw new IllegalStateException("no simulated fact leads to " + step);
        }
    }

    private boolean tryWrite(Runnable change) {
        if (hasRoom) {
            change.run();
        }
        return hasRoom;
    }

    private boolean tryOpenLog() {
        closeLog(hasRoom ? Member.DAMAGED : Member.FULL_DISK);
        return log().isPresent() && !isDamaged && tryWrite(log().orElseThrow()::open);
    }

    private void removeLog(Consumer<Replica> removal) {
        closeLog(Member.CLOSED);
        removal.accept(log().orElseThrow());
        manager.resetState();
        isDamaged = false;
    }

    /// Calls the manager of the agent's session, which may have been deposed without knowing it.
    private <A> void callLeader(
            BiConsumer<SimulatedManagerRole, Consumer<Optional<A>>> serving,
            Consumer<Boolean> ended,
            Consumer<A> answered) {
        if (agent.link().isEmpty()) {
            ended.accept(false);
            return;
        }
        SimulatedManagerRole leader = agent.link().get().manager();
        all.network()
                .<Optional<A>>call(
                        machine,
                        leader.machine(),
                        reply -> {
                            if (leader.isLeading()) {
                                serving.accept(leader, reply);
                            } else {
                                reply.accept(Optional.empty());
                            }
                        },
                        response -> response.ifPresentOrElse(answered, () -> ended.accept(false)),
                        _ -> ended.accept(false));
    }

    private Node.Role roleAccordingTo(SimulatedManagerRole leader) {
        return leader.view()
                        .nodes()
                        .find(machine.id())
                        .filter(Node::actsAsManager)
                        .isPresent()
                ? Node.Role.MANAGER
                : Node.Role.WORKER;
    }

    private record Introduction(List<MemberId> members, ManagerKeys keys) {
        void applyTo(Replica joining) {
            joining.admission().introduceMembers(members);
            joining.encryption().addKeys(keys);
        }
    }

    private void requestIntroduction(Consumer<Boolean> ended, Consumer<Introduction> told) {
        callLeader(
                (leader, reply) -> all.confirmLeadership(leader, leads -> {
                    Optional<Replica> found = all.of(leader.machine().id());
                    boolean isAdmitted = found.isPresent() && leads && roleAccordingTo(leader) == Node.Role.MANAGER;
                    reply.accept(
                            isAdmitted
                                    ? found.map(replica -> new Introduction(
                                            replica.members(), replica.encryption().keys()))
                                    : Optional.empty());
                }),
                ended,
                told);
    }

    private void requestMembership(Replica joiner, Consumer<Boolean> ended) {
        var offer = new ManagerEvent.MemberOffered(
                machine.id(), joiner.id().toString(), joiner.encryption().keys().newest());
        callLeader(
                (leader, reply) -> {
                    if (leader.view()
                            .nodes()
                            .require(machine.id())
                            .managerAddress()
                            .isEmpty()) {
                        leader.submit(new Command.EnlistMember(machine.id(), manager.managerAddress()), _ -> {});
                    }
                    leader.onEvent(offer);
                    reply.accept(Optional.of(true));
                },
                ended,
                ended);
    }

    private void requestCertificate(Node.Role role, Consumer<Boolean> ended) {
        this.<Instant>callLeader(
                (leader, reply) -> reply.accept(
                        roleAccordingTo(leader) == role ? Optional.of(leader.machine().clock()) : Optional.empty()),
                ended,
                issued -> ended.accept(issued.isBefore(machine.clock().plus(Duration.ofHours(1)))
                        && tryWrite(() -> {
                            certified = role;
                            issueCertificate(issued);
                        })));
    }

    /// Compares the six places of the node's role: spec, members, certificate, seat, directory and memory.
    Optional<String> findRoleMismatch(View view) {
        Node node = view.nodes().require(machine.id());
        NodeFacts facts = facts();
        boolean manages = node.isManager();
        boolean agrees =
                all.committedMembers().stream().anyMatch(member -> member.node().equals(node.id())) == manages
                        && hasVote() == manages
                        && certified == node.spec().role()
                        && machine.certificate().includes(world.now())
                        && saysManager == manages
                        && log().isPresent() == manages
                        && facts.member() == (manages ? Member.LISTED : Member.CLOSED)
                        && (manages || !isLocked)
                        && node.membership().phase() == (manages ? Phase.VOTER : Phase.WORKER)
                        && node.membership().reachable() == manages;
        return agrees
                ? Optional.empty()
                : Optional.of("%s should be a %s: %s, %s, next %s"
                        .formatted(machine, node.spec().role(), node.membership(), facts, next));
    }
}
