package io.panal.core.manager.dispatcher;

import io.panal.core.ClockJumps;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.fence.Fences;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.control.GuestControl;
import io.panal.core.manager.endpoints.Endpoints;
import io.panal.core.manager.endpoints.NetworkChanges;
import io.panal.core.manager.turn.CpuClock;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.manager.turn.TimeSlice;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Keeps the sessions of nodes: processes their heartbeats and reports, finds silent nodes, and sends each node
/// its orders.
public final class Dispatcher {
    /// The objects whose change may affect the nodes' orders.
    ///
    /// @param nodes each with those of its tasks whose orders may have changed
    /// @param volumes for some of these nodes, the volumes whose orders may have changed
    /// @param everyNode whether the change affects the orders of all nodes
    public record Invalidation(
            Map<Id<Node>, List<Id<Task>>> nodes,
            Map<Id<Network>, NetworkChanges> networks,
            Map<Id<Node>, Set<Id<Volume>>> volumes,
            boolean everyNode) {}

    private static final String HEARTBEAT_FAILURE_MESSAGE = "heartbeat failure";
    private static final String DAEMON_STOPPED_MESSAGE = "its daemon was stopped";

    /// A new leader allows this time for each node's TLS handshake and reports, because all nodes connect at
    /// once. It exceeds the default of three heartbeats from 500 nodes on.
    private static final Duration RECONNECT_TIME_PER_NODE = Duration.ofMillis(30);

    /// Factor by which the time to reconnect may grow while nodes are still connecting.
    private static final int RECONNECT_EXTENSION_FACTOR = 4;

    private static final Duration ORDERS_CPU_BUDGET = Duration.ofMillis(40);
    private static final Duration SPACING_PER_ORDER = Duration.ofNanos(100_000);
    private static final int SPACED_ORDERS_MAX = 3_000;

    private final Limits limits;
    private final Map<Id<Node>, AgentSession> sessions = new LinkedHashMap<>();
    private final OrderQueue queue = new OrderQueue();
    /// The nodes whose orders were due in the last call of [#dispatchOrders], which come first in the next.
    private final LinkedHashSet<Id<Node>> postponed = new LinkedHashSet<>();

    /// Nodes with tasks that stop when other nodes have acknowledged their orders.
    private final NavigableSet<Id<Node>> nodesWithDrainingTasks = new TreeSet<>();

    private final Map<Id<Node>, Instant> lastContact = new LinkedHashMap<>();
    /// Nodes whose hosts are dead, according to the last event about their kernels.
    private final NavigableSet<Id<Node>> dead = new TreeSet<>();
    /// Nodes whose kernels have missed some answers, and which have sent nothing since.
    private final NavigableSet<Id<Node>> suspected = new TreeSet<>();

    private final Inbox inbox = new Inbox();
    private final LeaseGrants leases;
    private final Liveness liveness;
    private final UnclaimedVolumes unclaimed = new UnclaimedVolumes();
    private final List<ManagerEffect> pendingSessionEnds = new ArrayList<>();
    private final Quarantine quarantine = new Quarantine();
    private final Endpoints endpoints = new Endpoints(quarantine);
    private final HostChecklists checklists = new HostChecklists(quarantine);
    private Instant lastStallCheck;
    private Instant activeSince;
    private Instant stallEndedAt = Instant.EPOCH;
    private Instant lastArrival = Instant.EPOCH;
    private ClockJumps jumps = ClockJumps.NONE;

    /// Whether planned stops had cost the swarm its leader before this term; empty until the first turn. Other
    /// nodes that stopped for the same work could then announce that to nobody.
    private Optional<Boolean> followsPlannedStop = Optional.empty();

    /// The version of the last state for which all affected nodes were marked.
    private long version = -1;
    /// Before this time no node can be overdue or orphaned, so there is no need to check.
    private Instant nextTimeoutCheck = Instant.EPOCH;

    /// @param termStart when this node became the leader; nodes count as silent from then on at the earliest
    public Dispatcher(Limits limits, Instant termStart) {
        this(limits, termStart, Liveness.none());
    }

    public Dispatcher(Limits limits, Instant termStart, Liveness liveness) {
        this.liveness = liveness;
        this.leases = new LeaseGrants(liveness);
        this.limits = limits;
        this.lastStallCheck = termStart;
        this.activeSince = termStart;
    }

    /// Callers must call this at least once in each heartbeat period. After a longer pause, for example because
    /// this process was suspended, nodes do not count as silent for the time of the pause.
    public void detectStall(View view, Instant now) {
        if (lastStallCheck.plus(Orders.heartbeatPeriod(view).multipliedBy(2)).isBefore(now)) {
            activeSince = now;
            stallEndedAt = now;
        }
        lastStallCheck = now;
    }

    /// Adjusts all times after a jump of the leader's time.
    ///
    /// @param recentJumps the last jumps
    public void onClockJumped(Duration offset, ClockJumps recentJumps) {
        lastStallCheck = lastStallCheck.plus(offset);
        activeSince = activeSince.plus(offset);
        stallEndedAt = stallEndedAt.plus(offset);
        lastArrival = lastArrival.plus(offset);
        lastContact.replaceAll((_, contact) -> contact.plus(offset));
        sessions.values().forEach(session -> session.onClockJumped(offset));
        leases.onClockJumped(offset);
        jumps = recentJumps;
        nextTimeoutCheck = Instant.EPOCH;
    }

    public void onSessionOpened(SessionOpened event, Instant now) {
        if (!lastContact.containsKey(event.node())) {
            lastArrival = now;
        }
        sessions.put(event.node(), new AgentSession(event));
        queue.put(event.node(), Optional.of(Instant.EPOCH));
        recordContact(event.node(), now);
        inbox.add(event);
    }

    private void recordContact(Id<Node> node, Instant now) {
        lastContact.put(node, now);
        dead.remove(node);
        suspected.remove(node);
    }

    /// @param sinceLastResponse how long ago the kernels of other nodes' hosts last answered
    public void onKernelsResponded(Map<Id<Node>, Duration> sinceLastResponse, View view) {
        dead.clear();
        dead.addAll(DeadHosts.findDead(sinceLastResponse, view, limits.kernelTimeout()));
        suspected.clear();
        suspected.addAll(DeadHosts.findSuspected(sinceLastResponse, limits.kernelTimeout()));
    }

    public void onSessionClosed(Id<Node> node, String session) {
        if (isCurrent(node, session)) {
            sessions.remove(node);
            queue.put(node, Optional.empty());
        }
    }

    /// A daemon that restarts on a busy host may be away longer than a silent node is allowed to be. Its
    /// containers continue meanwhile, so it gets twice the time.
    public void onNodePaused(Id<Node> node, String session, View view, Instant now) {
        if (isCurrent(node, session)) {
            lastContact.put(node, now.plus(heartbeatTimeout(view)));
        }
    }

    /// @return whether the session is the node's present one
    public boolean onHeartbeat(Id<Node> node, String session, Instant now) {
        boolean isCurrent = isCurrent(node, session);
        if (isCurrent) {
            recordContact(node, now);
        }
        return isCurrent;
    }

    /// Processes a node's acknowledgement of its network orders. Tasks that waited for it may stop now.
    public void onNetworkApplied(Id<Node> node, String session, long generation, View view, Instant now) {
        if (!isCurrent(node, session)) {
            return;
        }
        recordContact(node, now);
        Optional.ofNullable(sessions.get(node)).ifPresent(open -> open.onAcknowledged(generation));
        ConnectionDraining departures = new ConnectionDraining(view, endpoints, sessions, limits);
        nodesWithDrainingTasks.retainAll(sessions.keySet());
        for (Id<Node> drainingNode : nodesWithDrainingTasks) {
            Optional.ofNullable(sessions.get(drainingNode))
                    .filter(open -> open.undrainedTasks().stream()
                            .flatMap(task -> view.tasks().find(task).stream())
                            .anyMatch(departures::isDrained))
                    .ifPresent(open -> markOrdersStale(drainingNode, open));
        }
    }

    public void onTasksReported(Reported event, Instant now) {
        if (!isCurrent(event.node(), event.session())) {
            return;
        }
        recordContact(event.node(), now);
        // Ends the session with the most reports instead of the latest one, so that one node cannot block the
        // others' reports.
        while (inbox.queuedWeight() >= limits.waitingReports()) {
            String reason = "%d reports are already waiting: connect again later".formatted(inbox.queuedWeight());
            inbox.dropLargestBacklog().ifPresent(busiest -> endSession(busiest, reason));
        }
        if (isCurrent(event.node(), event.session())) {
            inbox.add(event);
        }
    }

    public void onVolumesReported(ManagerEvent.VolumesReported event) {
        if (isCurrent(event.node(), event.session())) {
            unclaimed.recordVolumes(event.node(), event.reports().unclaimed());
            unclaimed.recordDockerVolumes(event.node(), event.reports().inDocker());
            event.reports().freeBytes().ifPresent(bytes -> unclaimed.recordFreeSpace(event.node(), bytes));
            inbox.add(event.node(), event.reports().reports());
        }
    }

    public void onMembershipReported(ManagerEvent.MembershipReported event) {
        Optional.ofNullable(sessions.get(event.node()))
                .filter(session -> session.sessionId().equals(event.session()))
                .ifPresent(session -> inbox.add(session.openedWith(event.report())));
    }

    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    public LeaseGrants leases() {
        return leases;
    }

    public Quarantine quarantine() {
        return quarantine;
    }

    /// Ends the session of a node whose message or orders have caused an exception. Its next one begins anew.
    public void endSessionAfterFailure(Id<Node> node, Throwable failure) {
        quarantine.recordFault("node=" + node, failure);
        inbox.drop(node);
        endSession(node, "the leader has failed on this node's data; its log says why");
    }

    /// Blames all nodes whose reports the failed turn has taken.
    ///
    /// @return whether there were any
    public boolean endSessionsOfFailedTurn(Throwable failure) {
        NavigableSet<Id<Node>> senders = inbox.dropUncommitted();
        senders.forEach(node -> endSessionAfterFailure(node, failure));
        return !senders.isEmpty();
    }

    private void endSession(Id<Node> node, String reason) {
        Optional.ofNullable(sessions.remove(node))
                .map(session -> new ManagerEffect.EndSession(node, session.sessionId(), reason))
                .ifPresent(pendingSessionEnds::add);
    }

    public boolean isCurrent(Id<Node> node, String session) {
        return Optional.ofNullable(sessions.get(node))
                .filter(known -> known.sessionId().equals(session))
                .isPresent();
    }

    public boolean isIdle() {
        return inbox.isEmpty() && dead.isEmpty();
    }

    /// Adds reports to the draft, and marks silent nodes as down.
    public void reconcile(Turn turn) {
        turn.recordStallEnd(stallEndedAt);
        turn.setReachableNodes(node -> sessions.containsKey(node) && !suspected.contains(node));
        if (followsPlannedStop.isEmpty()) {
            followsPlannedStop =
                    Optional.of(turn.draft().base().managers().stream().anyMatch(Node::isInPlannedStop));
        }
        inbox.reconcile(turn);
        turn.clearSuspect();
        leases.reconcile(turn);
        if (!dead.isEmpty() || !nextTimeoutCheck.isAfter(turn.now())) {
            lastContact
                    .keySet()
                    .removeIf(known -> !sessions.containsKey(known)
                            && turn.view().nodes().find(known).isEmpty());
            if (applyNodeTimeouts(turn)) {
                dead.clear();
            }
            nextTimeoutCheck = earliestTimeout(turn.view(), turn.now());
        }
    }

    /// Has room for a batch of its own, because reports may fill every turn of a busy leader. What is left over is
    /// still overdue in the next turn.
    ///
    /// @return whether it has reached the last node
    private boolean applyNodeTimeouts(Turn turn) {
        View view = turn.view();
        Duration grace = heartbeatTimeout(view);
        int draftSizeMax = turn.draft().size() + turn.limits().batchChanges();
        for (Node node : view.nodes().all()) {
            if (turn.draft().size() >= draftSizeMax) {
                return false;
            }
            if (!plannedStopEnd(node).isAfter(turn.now())) {
                turn.put(node.withStopAnnouncedAt(Optional.empty()));
            } else if (node.status().hasReason(Node.Reason.SHUTTING_DOWN)) {
                if (!shutDownAt(node, grace).isAfter(turn.now())) {
                    turn.put(node.withState(Node.State.DOWN, node.status().message()));
                }
            } else if (node.isDown()) {
                orphanTasksIfDue(node, turn, draftSizeMax);
                recordCertificateExpiry(node, turn);
            } else if (dead.contains(node.id()) || !heartbeatDeadline(node, grace, view).isAfter(turn.now())) {
                if (creditQueuedHeartbeat(node.id(), grace, turn.now())) {
                    continue;
                }
                Node down = node.withState(Node.State.DOWN, node.isInPlannedStop() ? DAEMON_STOPPED_MESSAGE : HEARTBEAT_FAILURE_MESSAGE);
                boolean mayHaveStopped = followsPlannedStop.orElse(false)
                        && !lastContact.containsKey(node.id())
                        && !dead.contains(node.id());
                turn.put(
                        mayHaveStopped && !node.isInPlannedStop()
                                ? down.withStopAnnouncedAt(Optional.of(activeSince))
                                : down);
                // If the node is alive after all, it opens a new session.
                endSession(node.id(), HEARTBEAT_FAILURE_MESSAGE);
            }
        }
        return true;
    }

    /// Counts a heartbeat that still waits behind slow turns, and returns whether it shows that the node is alive.
    private boolean creditQueuedHeartbeat(Id<Node> node, Duration grace, Instant now) {
        Duration ageMax = dead.contains(node) ? limits.kernelTimeout() : grace;
        Optional<Duration> recent = liveness.heartbeatAge(node).filter(age -> age.compareTo(ageMax) < 0);
        recent.ifPresent(age -> lastContact.merge(node, now.minus(age), Dispatcher::later));
        return recent.isPresent();
    }

    /// A node with an expired certificate cannot connect to say so. The note goes if the leader's clock was wrong.
    private static void recordCertificateExpiry(Node node, Turn turn) {
        Optional<Instant> expiry = node.membership()
                .report()
                .flatMap(Membership.Report::certificateEnd)
                .filter(end -> end.isBefore(turn.wallTime()) && !node.actsAsManager());
        Node.Reason expired = Node.Reason.CERTIFICATE_EXPIRED;
        if (expiry.isPresent() != node.status().hasReason(expired)) {
            turn.put(expiry.map(end -> node.withState(Node.State.DOWN, expired, "its certificate expired at " + end))
                    .orElseGet(() -> node.withState(Node.State.DOWN, HEARTBEAT_FAILURE_MESSAGE)));
        }
    }

    /// The last turn's batch was committed, so its reports are in the state.
    public void onReportsCommitted() {
        inbox.onCommitted();
    }

    /// The last turn's batch may not have been committed, so the next turn processes its reports again.
    public void requeueReports() {
        inbox.requeueUncommitted();
        nextTimeoutCheck = Instant.EPOCH;
    }

    /// The last turn's reports are too large for an entry of the log. Ends the sessions of the nodes that sent
    /// them.
    public void rejectOversizedReports() {
        inbox.dropUncommitted().forEach(node -> endSession(node, "this node's reports are too large for the log"));
    }

    private Duration heartbeatTimeout(View view) {
        return Orders.heartbeatPeriod(view).multipliedBy(limits.beatsMissed());
    }

    private Instant heartbeatDeadline(Node node, Duration grace, View view) {
        Instant contact = lastContact.get(node.id());
        Instant since = later(activeSince, jumps.toCurrentClock(node.meta().createdAt()));
        if (contact != null) {
            return later(contact, since).plus(grace);
        }
        // A leader whose daemon restarts has told only itself (see #paused). A dead manager's kernel is silent sooner.
        Duration first = node.isManager() ? grace.multipliedBy(2) : grace;
        Duration allowed = RECONNECT_TIME_PER_NODE.multipliedBy(view.nodes().size());
        Instant whileOthersArrive =
                earlier(lastArrival.plus(grace), activeSince.plus(allowed.multipliedBy(RECONNECT_EXTENSION_FACTOR)));
        return later(since.plus(first), later(activeSince.plus(allowed), whileOthersArrive));
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /// The tasks of a host that shuts down keep their connections as long as those of a silent daemon.
    private Instant shutDownAt(Node node, Duration grace) {
        return jumps.toCurrentClock(node.meta().updatedAt()).plus(grace);
    }

    /// Returns the end of a node's grace period. A new leader starts it again, because no node can return to a
    /// swarm without a leader.
    private Instant plannedStopEnd(Node node) {
        return node.status()
                .stopAnnouncedAt()
                .map(at -> later(jumps.toCurrentClock(at), activeSince).plus(Fences.PLANNED_STOP_GRACE))
                .orElse(Instant.MAX);
    }

    private Instant orphanedAt(Node node) {
        return jumps.toCurrentClock(node.meta().updatedAt()).plus(limits.orphanedAfter());
    }

    /// @param draftSizeMax changes that the draft may have afterwards, not counting guests
    private void orphanTasksIfDue(Node node, Turn turn, int draftSizeMax) {
        if (orphanedAt(node).isAfter(turn.now())) {
            return;
        }
        for (Task task : List.copyOf(turn.view().tasksOn(node.id()))) {
            if (mayBeOrphaned(task) && turn.draft().size() < draftSizeMax) {
                turn.put(task.withReportedStatus(TaskStatus.of(
                        turn.now(), TaskState.ORPHANED, "task belonged to a node that was down too long")));
            }
        }
        GuestControl.detachAll(node.id(), turn);
    }

    private static boolean mayBeOrphaned(Task task) {
        return task.isAssigned() && !task.isEnded() && !task.isLeased();
    }

    /// When the next node may be overdue or orphaned, or when to call [#detectStall] again.
    public Instant overdueAt(View view) {
        Instant nextStallCheck = lastStallCheck.plus(Orders.heartbeatPeriod(view));
        return nextTimeoutCheck.isBefore(nextStallCheck) ? nextTimeoutCheck : nextStallCheck;
    }

    /// The earliest time at which a node can be overdue or orphaned, unless it is heard again.
    private Instant earliestTimeout(View view, Instant now) {
        Duration grace = heartbeatTimeout(view);
        Instant first = now.plus(grace);
        for (Node node : view.nodes().all()) {
            first = earlier(first, plannedStopEnd(node));
            boolean isDown = node.status().state() == Node.State.DOWN;
            boolean isEmpty = isDown
                    && view.guestsOn(node.id()).isEmpty()
                    && view.tasksOn(node.id()).stream().noneMatch(Dispatcher::mayBeOrphaned);
            if (node.status().hasReason(Node.Reason.SHUTTING_DOWN)) {
                first = earlier(first, shutDownAt(node, grace));
            } else if (!isEmpty) {
                Instant at = isDown ? orphanedAt(node) : heartbeatDeadline(node, grace, view);
                first = at.isBefore(first) ? at : first;
            }
        }
        return first;
    }

    /// When to send orders that were delayed.
    public Optional<Instant> ordersAt() {
        return queue.earliestDueAt();
    }

    /// Marks the nodes whose orders may have changed.
    public void invalidateOrders(Invalidation invalidation, View view) {
        markOrdersStale(endpoints.applyChanges(invalidation.networks(), view));
        invalidation.nodes()
                .forEach((node, tasks) -> Optional.ofNullable(sessions.get(node))
                        .ifPresent(session -> {
                            session.tasks().invalidate(tasks);
                            session.volumes().invalidate(invalidation.volumes().getOrDefault(node, Set.of()));
                            markOrdersStale(node, session);
                        }));
        if (invalidation.everyNode()) {
            endpoints.invalidateShared();
            checklists.invalidate();
            sessions.forEach(this::markOrdersStale);
        }
        version = view.version();
    }

    private void markOrdersStale(List<Id<Node>> nodes) {
        for (Id<Node> node : nodes) {
            Optional.ofNullable(sessions.get(node)).ifPresent(session -> markOrdersStale(node, session));
        }
    }

    private void markOrdersStale(Id<Node> node, AgentSession session) {
        session.markStale(version);
        queue.put(node, session.dueAt());
    }

    /// Marks all nodes, because it is unknown what has changed.
    public void invalidateAllOrders() {
        endpoints.invalidateAll();
        sessions.values().forEach(session -> session.volumes().invalidateAll());
        checklists.invalidate();
        sessions.values().forEach(session -> session.tasks().invalidateAll());
        sessions.forEach(this::markOrdersStale);
    }

    /// Sends new orders to the nodes whose orders have changed in a committed state.
    ///
    /// After a node whose orders were costly, the other nodes get theirs at the next call.
    public List<ManagerEffect> dispatchOrders(View view, Instant now, CpuClock clock) {
        List<ManagerEffect> effects = new ArrayList<>(pendingSessionEnds);
        pendingSessionEnds.clear();
        if (queue.earliestDueAt().filter(at -> !at.isAfter(now)).isEmpty()) {
            return effects;
        }
        ConnectionDraining departures = new ConnectionDraining(view, endpoints, sessions, limits);
        Orders.SharedInputs common = Orders.SharedInputs.of(view, quarantine);
        Set<Id<Node>> due = queue.takeDue(now);
        postponed.retainAll(due);
        postponed.addAll(due);
        Duration cost = Duration.ZERO;
        while (!postponed.isEmpty() && cost.compareTo(TimeSlice.LENGTH) < 0) {
            Id<Node> id = postponed.removeFirst();
            Duration begin = clock.read();
            AgentSession session = sessions.get(id);
            if (session != null) {
                try {
                    dispatchTo(id, session, departures, new Moment(now, jumps), common, clock)
                            .ifPresent(effects::add);
                } catch (RuntimeException | StackOverflowError failure) {
                    endSessionAfterFailure(id, failure);
                }
                queue.put(id, Optional.ofNullable(sessions.get(id)).flatMap(AgentSession::dueAt));
            }
            cost = clock.read().minus(begin);
        }
        postponed.forEach(id -> queue.put(id, Optional.of(now)));
        return effects;
    }

    private Optional<ManagerEffect> dispatchTo(
            Id<Node> id,
            AgentSession session,
            ConnectionDraining departures,
            Moment moment,
            Orders.SharedInputs common,
            CpuClock clock) {
        View view = common.view();
        Optional<Node> node = view.nodes().find(id);
        if (node.isEmpty()) {
            sessions.remove(id);
            return Optional.of(
                    new ManagerEffect.EndSession(id, session.sessionId(), "node %s is not in this swarm".formatted(id)));
        }
        // The node's registration is not committed yet. The commit marks the node again.
        if (node.get().status().state() != Node.State.READY) {
            session.awaitRegistration();
            return Optional.empty();
        }
        Duration end = clock.read().plus(ORDERS_CPU_BUDGET);
        // Each part of the orders is kept, so after a costly part the rest can wait for the next event.
        BooleanSupplier mustPause = () -> clock.read().compareTo(end) >= 0 && session.tryPostpone();
        List<VolumeOrder> volumes = session.volumes().update(common);
        if (mustPause.getAsBoolean()) {
            return Optional.empty();
        }
        session.tasks().update(common, moment.now(), task -> departures.stopTime(task, session, moment));
        if (session.tasks().drainingTasks().isEmpty()) {
            nodesWithDrainingTasks.remove(id);
        } else {
            nodesWithDrainingTasks.add(id);
        }
        if (mustPause.getAsBoolean()) {
            return Optional.empty();
        }
        Assignments desired =
                Orders.of(node.get(), common, endpoints, session.tasks(), volumes, checklists.checklistFor(node.get(), view));
        if (mustPause.getAsBoolean()) {
            return Optional.empty();
        }
        Optional<Assignments> next = session.nextOrders(desired, view.version());
        next.ifPresent(orders -> session.throttleUntil(queue.recordSend(moment.now(), spacingAfter(orders), sessions.size())));
        return next.map(orders -> new ManagerEffect.Assign(id, session.sessionId(), orders));
    }

    /// Returns the pause before a node's next orders. A node goes through all of its orders at each change, and its
    /// leases would wait behind a backlog.
    private Duration spacingAfter(Assignments orders) {
        long count = Math.min(
                SPACED_ORDERS_MAX, orders.tasks().size() + orders.volumes().size());
        return Collections.max(List.of(limits.orderSpacing(), SPACING_PER_ORDER.multipliedBy(count)));
    }
}
