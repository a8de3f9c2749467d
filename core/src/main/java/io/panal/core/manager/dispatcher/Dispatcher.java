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

/// Manages the nodes' sessions on the leader: processes heartbeats and reports, marks unresponsive nodes as down,
/// and sends orders (the desired state) to each node.
public final class Dispatcher {
    /// The parts of the nodes' orders that must be recomputed after a state change.
    ///
    /// @param nodes the affected nodes, each with the tasks whose orders may have changed
    /// @param volumes the volumes whose orders may have changed, for some of these nodes
    /// @param everyNode whether the change affects the orders of all nodes
    public record Invalidation(
            Map<Id<Node>, List<Id<Task>>> nodes,
            Map<Id<Network>, NetworkChanges> networks,
            Map<Id<Node>, Set<Id<Volume>>> volumes,
            boolean everyNode) {}

    private static final String HEARTBEAT_FAILURE_MESSAGE = "heartbeat failure";
    private static final String DAEMON_STOPPED_MESSAGE = "its daemon was stopped";

    /// The time that a new leader allows for each node's TLS handshake and reports, because all nodes connect at
    /// once. From 500 nodes on, the total exceeds the default timeout of three heartbeats.
    private static final Duration RECONNECT_TIME_PER_NODE = Duration.ofMillis(30);

    /// The factor by which a new leader may extend the reconnect timeout while nodes are still connecting.
    private static final int RECONNECT_EXTENSION_FACTOR = 4;

    /// The CPU time after which computing one node's orders is interrupted until the next event.
    private static final Duration ORDERS_CPU_BUDGET = Duration.ofMillis(40);
    /// The delay before a node's next orders, per task or volume in the last orders.
    private static final Duration SPACING_PER_ORDER = Duration.ofNanos(100_000);
    /// Caps the number of tasks and volumes that count towards the delay between a node's orders.
    private static final int SPACED_ORDERS_MAX = 3_000;

    private final Limits limits;
    private final Map<Id<Node>, AgentSession> sessions = new LinkedHashMap<>();
    private final OrderQueue queue = new OrderQueue();
    /// The nodes whose due orders were left over by the last dispatch, and which come first in the next dispatch.
    private final LinkedHashSet<Id<Node>> postponed = new LinkedHashSet<>();

    /// The nodes with tasks that may stop only after other nodes have acknowledged new network orders.
    private final NavigableSet<Id<Node>> nodesWithDrainingTasks = new TreeSet<>();

    private final Map<Id<Node>, Instant> lastContact = new LinkedHashMap<>();
    /// The nodes whose hosts count as dead, according to the last probe of the kernels.
    private final NavigableSet<Id<Node>> dead = new TreeSet<>();
    /// The nodes whose kernels have missed some probes, and which have sent no message since.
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
    /// The start of the term, or the end of the leader's last stall. Heartbeat timeouts count from this time at
    /// the earliest.
    private Instant activeSince;
    private Instant stallEndedAt = Instant.EPOCH;
    /// The last time at which a node connected for the first time in this term.
    private Instant lastArrival = Instant.EPOCH;
    private ClockJumps jumps = ClockJumps.NONE;

    /// Is true if planned stops of managers left the swarm without a leader before this term; empty until the
    /// first turn. Other nodes that stopped for the same maintenance had no leader to notify.
    private Optional<Boolean> followsPlannedStop = Optional.empty();

    /// The version of the last cluster state for which the affected nodes' orders were invalidated.
    private long version = -1;
    /// The earliest time at which a node can time out or have tasks orphaned. No check is needed before.
    private Instant nextTimeoutCheck = Instant.EPOCH;

    /// Creates a dispatcher that receives heartbeats only as events.
    ///
    /// @param termStart the time at which this node became the leader; heartbeat timeouts count from then at the
    ///     earliest
    public Dispatcher(Limits limits, Instant termStart) {
        this(limits, termStart, Liveness.none());
    }

    /// Creates the dispatcher for one term as leader.
    ///
    /// @param termStart the time at which this node became the leader
    /// @param liveness the source of heartbeats and leases that bypass the manager's mailbox
    public Dispatcher(Limits limits, Instant termStart, Liveness liveness) {
        this.liveness = liveness;
        this.leases = new LeaseGrants(liveness);
        this.limits = limits;
        this.lastStallCheck = termStart;
        this.activeSince = termStart;
    }

    /// Detects a stall of the leader, such as a suspended process, so that the stall does not count towards the
    /// nodes' heartbeat timeouts. Must be called at least once per heartbeat period.
    public void detectStall(View view, Instant now) {
        if (lastStallCheck.plus(Orders.heartbeatPeriod(view).multipliedBy(2)).isBefore(now)) {
            activeSince = now;
            stallEndedAt = now;
        }
        lastStallCheck = now;
    }

    /// Shifts all stored times after a jump of the leader's clock.
    ///
    /// @param recentJumps the latest clock jumps, for interpreting timestamps in the cluster state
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

    /// Starts a node's session, replacing any previous session, and queues the node's registration and first
    /// orders.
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

    /// Updates which hosts count as dead or suspected, from the probes of the nodes' kernels.
    ///
    /// @param sinceLastResponse the time since each other node's kernel last responded
    public void onKernelsResponded(Map<Id<Node>, Duration> sinceLastResponse, View view) {
        dead.clear();
        dead.addAll(DeadHosts.findDead(sinceLastResponse, view, limits.kernelTimeout()));
        suspected.clear();
        suspected.addAll(DeadHosts.findSuspected(sinceLastResponse, limits.kernelTimeout()));
    }

    /// Removes a node's session, without marking the node as down. Ignores a stale session.
    public void onSessionClosed(Id<Node> node, String session) {
        if (isCurrent(node, session)) {
            sessions.remove(node);
            queue.put(node, Optional.empty());
        }
    }

    /// Doubles the heartbeat timeout of a node whose daemon is stopping.
    ///
    /// A daemon restart on a busy host may take longer than the normal timeout, and the containers keep running
    /// meanwhile.
    public void onNodePaused(Id<Node> node, String session, View view, Instant now) {
        if (isCurrent(node, session)) {
            lastContact.put(node, now.plus(heartbeatTimeout(view)));
        }
    }

    /// Records a node's heartbeat.
    ///
    /// @return whether the session is the node's current session; otherwise the heartbeat is ignored
    public boolean onHeartbeat(Id<Node> node, String session, Instant now) {
        boolean isCurrent = isCurrent(node, session);
        if (isCurrent) {
            recordContact(node, now);
        }
        return isCurrent;
    }

    /// Records that a node has applied the network orders of a generation. Draining tasks that waited for this
    /// acknowledgement may now stop.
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

    /// Queues a node's task status reports for the next turn. If the queue is full, ends the session of the node
    /// with the most queued reports.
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

    /// Records a node's unclaimed volumes and free disk space, and queues the node's volume reports for the next
    /// turn. Ignores a stale session.
    public void onVolumesReported(ManagerEvent.VolumesReported event) {
        if (isCurrent(event.node(), event.session())) {
            unclaimed.recordVolumes(event.node(), event.reports().unclaimed());
            unclaimed.recordDockerVolumes(event.node(), event.reports().inDocker());
            event.reports().freeBytes().ifPresent(bytes -> unclaimed.recordFreeSpace(event.node(), bytes));
            inbox.add(event.node(), event.reports().reports());
        }
    }

    /// Queues a node's membership report for the next turn. Ignores a stale session.
    public void onMembershipReported(ManagerEvent.MembershipReported event) {
        Optional.ofNullable(sessions.get(event.node()))
                .filter(session -> session.sessionId().equals(event.session()))
                .ifPresent(session -> inbox.add(session.openedWith(event.report())));
    }

    /// Returns the nodes' latest reports about local volumes that are not pinned, and about free disk space.
    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    /// Returns the component that grants and expires the leases of fenced tasks.
    public LeaseGrants leases() {
        return leases;
    }

    /// Returns the registry of services that the leader skips because of an exception.
    public Quarantine quarantine() {
        return quarantine;
    }

    /// Ends the session, and drops the queued reports, of a node whose message or orders have caused an exception.
    /// The node's next session starts afresh.
    public void endSessionAfterFailure(Id<Node> node, Throwable failure) {
        quarantine.recordFault("node=" + node, failure);
        inbox.drop(node);
        endSession(node, "the leader has failed on this node's data; its log says why");
    }

    /// Ends the sessions of all nodes whose reports a failed turn has processed.
    ///
    /// @return whether the turn had processed any report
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

    /// Returns true if `session` is the ID of the node's open session.
    public boolean isCurrent(Id<Node> node, String session) {
        return Optional.ofNullable(sessions.get(node))
                .filter(known -> known.sessionId().equals(session))
                .isPresent();
    }

    /// Returns true if no report is queued, and no dead host remains to be marked as down.
    public boolean isIdle() {
        return inbox.isEmpty() && dead.isEmpty();
    }

    /// Applies the queued reports and lease changes to the turn's draft, and marks unresponsive nodes as down.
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

    /// Marks unresponsive nodes as down, ends expired grace periods, and orphans the tasks of nodes that have been
    /// down too long.
    ///
    /// These changes have a separate quota of one batch size, because reports may fill every turn of a busy
    /// leader. Remaining nodes are still overdue in the next turn.
    ///
    /// @return whether all nodes were checked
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
            } else if (dead.contains(node.id())
                    || !heartbeatDeadline(node, grace, view).isAfter(turn.now())) {
                if (creditQueuedHeartbeat(node.id(), grace, turn.now())) {
                    continue;
                }
                Node down = node.withState(
                        Node.State.DOWN, node.isInPlannedStop() ? DAEMON_STOPPED_MESSAGE : HEARTBEAT_FAILURE_MESSAGE);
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

    /// Counts a heartbeat that is still queued behind slow turns, and returns true if that heartbeat is recent
    /// enough to prove the node alive.
    private boolean creditQueuedHeartbeat(Id<Node> node, Duration grace, Instant now) {
        Duration ageMax = dead.contains(node) ? limits.kernelTimeout() : grace;
        Optional<Duration> recent = liveness.heartbeatAge(node).filter(age -> age.compareTo(ageMax) < 0);
        recent.ifPresent(age -> lastContact.merge(node, now.minus(age), Dispatcher::later));
        return recent.isPresent();
    }

    /// Sets an expired certificate as the reason why a worker is down, because such a node cannot connect to
    /// report the expiry. Removes the reason if the leader's clock was wrong.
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

    /// Discards the reports that the last turn has processed, because the turn's batch is committed.
    public void onReportsCommitted() {
        inbox.onCommitted();
    }

    /// Requeues the reports that the last turn has processed, because the turn's batch may not be committed.
    public void requeueReports() {
        inbox.requeueUncommitted();
        nextTimeoutCheck = Instant.EPOCH;
    }

    /// Drops the last turn's reports, which are too large for a Raft log entry, and ends the senders' sessions.
    public void rejectOversizedReports() {
        inbox.dropUncommitted().forEach(node -> endSession(node, "this node's reports are too large for the log"));
    }

    private Duration heartbeatTimeout(View view) {
        return Orders.heartbeatPeriod(view).multipliedBy(limits.beatsMissed());
    }

    /// Returns when a node counts as down without a further message. A node that has not connected in this term
    /// gets extra time to reconnect.
    private Instant heartbeatDeadline(Node node, Duration grace, View view) {
        Instant contact = lastContact.get(node.id());
        Instant since = later(activeSince, jumps.toCurrentClock(node.meta().createdAt()));
        if (contact != null) {
            return later(contact, since).plus(grace);
        }
        // A restarting leader has announced the pause to no other manager (see #onNodePaused). The kernel probes
        // detect a dead manager sooner.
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

    /// Returns when a host's shutdown counts as complete. Until then, the host's tasks keep existing connections,
    /// for as long as the tasks of an unresponsive daemon.
    private Instant shutDownAt(Node node, Duration grace) {
        return jumps.toCurrentClock(node.meta().updatedAt()).plus(grace);
    }

    /// Returns the end of the grace period after a node's announced stop; [Instant#MAX] if no stop was announced.
    /// A new leader restarts the period, because no node can return to a swarm without a leader.
    private Instant plannedStopEnd(Node node) {
        return node.status()
                .stopAnnouncedAt()
                .map(at -> later(jumps.toCurrentClock(at), activeSince).plus(Fences.PLANNED_STOP_GRACE))
                .orElse(Instant.MAX);
    }

    /// Returns when the tasks of a node that is down become orphaned.
    private Instant orphanedAt(Node node) {
        return jumps.toCurrentClock(node.meta().updatedAt()).plus(limits.orphanedAfter());
    }

    /// Marks the tasks of a node that has been down too long as orphaned, and detaches the node's standalone
    /// containers.
    ///
    /// @param draftSizeMax the maximum number of changes in the draft afterwards, not counting standalone
    ///     containers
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

    /// Returns the dispatcher's next deadline: the earliest possible node timeout, or the next call of
    /// [#detectStall].
    public Instant overdueAt(View view) {
        Instant nextStallCheck = lastStallCheck.plus(Orders.heartbeatPeriod(view));
        return nextTimeoutCheck.isBefore(nextStallCheck) ? nextTimeoutCheck : nextStallCheck;
    }

    /// Returns the earliest time at which any node can time out or have tasks orphaned, assuming no further
    /// message.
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

    /// Returns when the next delayed orders are due; empty if no orders are pending.
    public Optional<Instant> ordersAt() {
        return queue.earliestDueAt();
    }

    /// Marks the orders that a committed change affects for recomputation.
    public void invalidateOrders(Invalidation invalidation, View view) {
        markOrdersStale(endpoints.applyChanges(invalidation.networks(), view));
        invalidation
                .nodes()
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

    /// Discards all cached orders and marks every node for recomputation, for use when the changes are unknown.
    public void invalidateAllOrders() {
        endpoints.invalidateAll();
        sessions.values().forEach(session -> session.volumes().invalidateAll());
        checklists.invalidate();
        sessions.values().forEach(session -> session.tasks().invalidateAll());
        sessions.forEach(this::markOrdersStale);
    }

    /// Returns the effects that send changed orders to the nodes, based on a committed state, and the effects that
    /// end sessions.
    ///
    /// After a node whose orders were expensive to compute, the remaining nodes wait for the next call.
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

    /// Computes one node's orders, and returns the effect to send the orders, or to end the session of a removed
    /// node. Returns empty if the orders are unchanged or postponed.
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
            return Optional.of(new ManagerEffect.EndSession(
                    id, session.sessionId(), "node %s is not in this swarm".formatted(id)));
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
        Assignments desired = Orders.of(
                node.get(), common, endpoints, session.tasks(), volumes, checklists.checklistFor(node.get(), view));
        if (mustPause.getAsBoolean()) {
            return Optional.empty();
        }
        Optional<Assignments> next = session.nextOrders(desired, view.version());
        next.ifPresent(
                orders -> session.throttleUntil(queue.recordSend(moment.now(), spacingAfter(orders), sessions.size())));
        return next.map(orders -> new ManagerEffect.Assign(id, session.sessionId(), orders));
    }

    /// Returns the minimum delay before a node's next orders. A node processes all orders at each change, and
    /// lease grants would wait behind a backlog.
    private Duration spacingAfter(Assignments orders) {
        long count = Math.min(
                SPACED_ORDERS_MAX, orders.tasks().size() + orders.volumes().size());
        return Collections.max(List.of(limits.orderSpacing(), SPACING_PER_ORDER.multipliedBy(count)));
    }
}
