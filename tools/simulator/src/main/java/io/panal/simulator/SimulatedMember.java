package io.panal.simulator;

import io.panal.api.model.Cluster;
import io.panal.api.model.Membership;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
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
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Simulates the certificate and the files that give a machine its swarm role, and executes the steps of
/// [NodeReconciler] that change the role.
final class SimulatedMember {
    /// The time between checks of the node's role while a role change is waiting, or the leader is unreachable.
    private static final Duration WAITING_INTERVAL = Duration.ofMillis(500);
    /// The time between checks of the node's role while nothing needs to change.
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(5);

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated host that is promoted or demoted.
    private final SimulatedMachine machine;
    /// This node's agent, which holds the connection to the leader.
    private final SimulatedAgent agent;
    /// The manager side of this node's daemon, which is idle on a worker.
    private final SimulatedManagerRole manager;
    /// Runs after each step of a role change, so that a test can inject a crash.
    private Consumer<Step> afterStep = _ -> {};

    /// The role, manager or worker, in the node's current TLS certificate.
    private Node.Role certificateRole;
    /// Records whether the node's state file lists the node as a manager.
    private boolean isStoredAsManager;
    /// Records whether the node's keys on disk are encrypted by autolock.
    private boolean isLocked;
    /// Records whether the node's Raft log is corrupt.
    private boolean isDamaged;
    /// Records whether writes to the node's Raft log and certificate files succeed.
    private boolean hasDiskSpace = true;

    /// The leader's latest instructions about this node's role and Raft membership. This field and the following
    /// fields are lost when the daemon exits.
    private Optional<Membership.Orders> orders = Optional.empty();

    /// The retry backoff for the steps of a role change.
    private StepBackoff pauses = new StepBackoff();
    /// The reason why the Raft log is not open: a regular close, corruption or a full disk.
    private Member closedLogState = Member.CLOSED;
    /// The current step of the node's role change, or the reason for waiting.
    private MembershipAction next = Wait.NOTHING;
    /// Numbers the reconciliation timers, so that only the newest timer fires.
    private long timerGeneration;

    SimulatedMember(RaftGroup replicas, SimulatedAgent agent, SimulatedManagerRole manager, Node.Role certificateRole) {
        this.replicas = replicas;
        this.world = replicas.world();
        this.machine = agent.machine();
        this.agent = agent;
        this.manager = manager;
        this.certificateRole = certificateRole;
        agent.passOrdersTo(newOrders -> {
            boolean isNew = !orders.equals(Optional.of(newOrders));
            orders = Optional.of(newOrders);
            if (isNew && !(next instanceof Step)) {
                scheduleReconcile(Duration.ZERO);
            }
        });
    }

    SimulatedMachine machine() {
        return machine;
    }

    /// Returns the current step of the node's promotion or demotion, or the reason for waiting.
    MembershipAction next() {
        return next;
    }

    /// Sets the callback that runs after each step of a role change, so that a test can inject a crash.
    void afterEachStep(Consumer<Step> callback) {
        afterStep = callback;
    }

    /// Returns this node's Raft member, or empty if the node has no log.
    private Optional<Replica> log() {
        return replicas.of(machine.id());
    }

    /// Returns whether this node has an undamaged Raft log that is part of the committed membership.
    boolean hasVote() {
        return !isDamaged
                && log().map(Replica::id)
                        .filter(replicas.committedMembers()::contains)
                        .isPresent();
    }

    /// Starts reconciling the node's certificate and Raft log with the desired role.
    void onDaemonStart() {
        scheduleReconcile(Duration.ZERO);
    }

    /// Closes the Raft log, and discards the in-memory state of any role change.
    void onDaemonExit() {
        closeLog(Member.CLOSED);
        orders = Optional.empty();
        pauses = new StepBackoff();
        timerGeneration++;
    }

    /// Simulates a full disk, which closes the Raft log, or frees the space again.
    void fillDisk(boolean isFull) {
        hasDiskSpace = !isFull;
        if (isFull && log().filter(Replica::isOpen).isPresent()) {
            closeLog(Member.FULL_DISK);
        }
    }

    /// Marks this node's Raft log as corrupt, so that the next attempt to open the log fails.
    void damageLog() {
        isDamaged = log().isPresent();
    }

    /// Gives the node a certificate that is valid for 90 days.
    ///
    /// @param issued the current time on the issuer's clock
    void issueCertificate(Instant issued) {
        machine.installCertificate(new NodeFacts.Validity(
                issued.minus(Duration.ofHours(1)), issued.plus(Duration.ofDays(60)), issued.plus(Duration.ofDays(90))));
    }

    /// Stops this node's Raft member and manager, and records the reason.
    private void closeLog(Member reason) {
        closedLogState = reason;
        if (log().filter(Replica::isOpen).isPresent()) {
            manager.onLeadershipLost();
            manager.onDaemonExit();
            replicas.close(manager);
        }
    }

    /// Collects the state of the node's session, certificate, disk and Raft log, from which [NodeReconciler]
    /// chooses the next step.
    private NodeFacts facts() {
        Optional<Replica> open = log().filter(Replica::isOpen);
        Optional<Cluster> cluster = open.flatMap(_ -> manager.view().cluster());
        isLocked = cluster.map(stored -> stored.unlockKey().isPresent()).orElse(isLocked);
        return new NodeFacts(
                orders,
                0,
                agent.link().isPresent() ? NodeFacts.Session.OPEN : NodeFacts.Session.SEEKING,
                NodeFacts.Address.SAME,
                new NodeFacts.Keys(certificateRole, machine.certificate(), false, false, isLocked, cluster.isPresent()),
                new NodeFacts.Disk(
                        isStoredAsManager,
                        false,
                        log().isPresent(),
                        log().map(replica -> new Membership.LogId(replica.id().toString(), 1)),
                        hasDiskSpace),
                open.map(SimulatedMember::condition).orElse(closedLogState));
    }

    /// Returns whether a running Raft member is listed in the membership, is not listed, or has been removed.
    private static Member condition(Replica open) {
        if (open.isRemoved()) {
            return Member.REMOVED;
        }
        return open.members().contains(open.id()) ? Member.LISTED : Member.UNLISTED;
    }

    /// Schedules the next check of the node's role, replacing any pending check.
    private void scheduleReconcile(Duration delay) {
        long generation = ++timerGeneration;
        world.schedule(delay, () -> {
            if (generation == timerGeneration) {
                reconcile();
            }
        });
    }

    /// Executes the next step towards the node's desired role, if any, and schedules the next check.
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

    /// Simulates one step of a role change, and passes to `completion` whether the step succeeded.
    private void perform(Step step, Consumer<Boolean> completion) {
        switch (step) {
            case STORE_SEAT -> completion.accept(tryWrite(() -> isStoredAsManager = log().isPresent()));
            case UNLOCK_KEYS -> completion.accept(tryWrite(() -> isLocked = false));
            case ISSUE_CERTIFICATE -> completion.accept(tryWrite(() -> issueCertificate(machine.clock())));
            case OPEN_LOG -> completion.accept(tryOpenLog());
            case CLOSE_LOG -> {
                closeLog(Member.CLOSED);
                completion.accept(true);
            }
            case ERASE_LOG -> {
                removeLog(replicas::erase);
                completion.accept(true);
            }
            case CREATE_LOG ->
                requestIntroduction(
                        completion,
                        introduction -> completion.accept(tryWrite(() -> {
                            introduction.applyTo(replicas.create(manager));
                            tryOpenLog();
                        })));
            case REPLACE_LOG ->
                requestIntroduction(completion, _ -> {
                    removeLog(replicas::drop);
                    completion.accept(true);
                });
            case ASK_FOR_VOTE ->
                requestIntroduction(completion, introduction -> {
                    introduction.applyTo(log().orElseThrow());
                    requestMembership(log().orElseThrow(), completion);
                });
            case GET_MANAGER_CERTIFICATE -> requestCertificate(Node.Role.MANAGER, completion);
            case GET_WORKER_CERTIFICATE -> requestCertificate(Node.Role.WORKER, completion);
            case RENEW_CERTIFICATE -> requestCertificate(certificateRole, completion);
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

    /// Applies a change to the node's files, or returns false if the disk is full.
    private boolean tryWrite(Runnable change) {
        if (hasDiskSpace) {
            change.run();
        }
        return hasDiskSpace;
    }

    /// Starts this node's Raft member. Returns false if the log is missing or corrupt, or the disk is full.
    private boolean tryOpenLog() {
        closeLog(hasDiskSpace ? Member.DAMAGED : Member.FULL_DISK);
        return log().isPresent() && !isDamaged && tryWrite(log().orElseThrow()::open);
    }

    /// Closes the Raft log, discards the log through `removal`, and clears this node's copy of the cluster state.
    private void removeLog(Consumer<Replica> removal) {
        closeLog(Member.CLOSED);
        removal.accept(log().orElseThrow());
        manager.resetState();
        isDamaged = false;
    }

    /// Makes a remote call to the manager of the agent's session, which may have lost the leadership without
    /// noticing.
    ///
    /// @param handler the code that runs on that manager; an empty reply rejects the call
    /// @param completion the callback that receives false if the call fails
    /// @param onResponse the callback for a successful response
    private <A> void callLeader(
            BiConsumer<SimulatedManagerRole, Consumer<Optional<A>>> handler,
            Consumer<Boolean> completion,
            Consumer<A> onResponse) {
        if (agent.link().isEmpty()) {
            completion.accept(false);
            return;
        }
        SimulatedManagerRole leader = agent.link().get().manager();
        replicas.network()
                .<Optional<A>>call(
                        machine,
                        leader.machine(),
                        reply -> {
                            if (leader.isLeading()) {
                                handler.accept(leader, reply);
                            } else {
                                reply.accept(Optional.empty());
                            }
                        },
                        response -> response.ifPresentOrElse(onResponse, () -> completion.accept(false)),
                        _ -> completion.accept(false));
    }

    /// Returns whether this node is a manager or a worker in the given leader's cluster state.
    private Node.Role roleAccordingTo(SimulatedManagerRole leader) {
        return leader.view()
                        .nodes()
                        .find(machine.id())
                        .filter(Node::actsAsManager)
                        .isPresent()
                ? Node.Role.MANAGER
                : Node.Role.WORKER;
    }

    /// The Raft members and the log's data keys, which the leader sends to a joining manager.
    private record Introduction(List<MemberId> members, ManagerKeys keys) {
        /// Gives a joining Raft member the list of allowed peers and the log's encryption keys.
        void applyTo(Replica joining) {
            joining.admission().introduceMembers(members);
            joining.encryption().addKeys(keys);
        }
    }

    /// Fetches the Raft members and the log's encryption keys from the leader. `completion` receives false if the
    /// call fails.
    private void requestIntroduction(Consumer<Boolean> completion, Consumer<Introduction> onIntroduction) {
        callLeader(
                (leader, reply) -> replicas.confirmLeadership(leader, leads -> {
                    Optional<Replica> found = replicas.of(leader.machine().id());
                    boolean isAdmitted = found.isPresent() && leads && roleAccordingTo(leader) == Node.Role.MANAGER;
                    reply.accept(
                            isAdmitted
                                    ? found.map(replica -> new Introduction(
                                            replica.members(),
                                            replica.encryption().keys()))
                                    : Optional.empty());
                }),
                completion,
                onIntroduction);
    }

    /// Asks the leader to add this node to the Raft group. `completion` receives whether the call succeeded.
    private void requestMembership(Replica joiner, Consumer<Boolean> completion) {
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
                completion,
                completion);
    }

    /// Obtains a TLS certificate for the role from the leader. `completion` receives whether the certificate was
    /// installed.
    private void requestCertificate(Node.Role role, Consumer<Boolean> completion) {
        this.<Instant>callLeader(
                (leader, reply) -> reply.accept(
                        roleAccordingTo(leader) == role
                                ? Optional.of(leader.machine().clock())
                                : Optional.empty()),
                completion,
                issued -> completion.accept(issued.isBefore(machine.clock().plus(Duration.ofHours(1)))
                        && tryWrite(() -> {
                            certificateRole = role;
                            issueCertificate(issued);
                        })));
    }

    /// Compares the six records of the node's role: the spec, the Raft membership, the certificate, the stored
    /// role (seat), the log directory and the daemon's memory.
    ///
    /// @return a message if the records disagree
    Optional<String> findRoleMismatch(View view) {
        Node node = view.nodes().require(machine.id());
        NodeFacts facts = facts();
        boolean manages = node.isManager();
        boolean agrees = replicas.committedMembers().stream()
                                .anyMatch(member -> member.node().equals(node.id()))
                        == manages
                && hasVote() == manages
                && certificateRole == node.spec().role()
                && machine.certificate().includes(world.now())
                && isStoredAsManager == manages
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
