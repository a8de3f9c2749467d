package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.reason.LeaderText;
import io.panal.core.ClockJumps;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.endpoints.Endpoints;
import io.panal.core.manager.endpoints.NetworkChanges;
import io.panal.core.manager.turn.CpuClock;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.manager.turn.TimeSlice;
import io.panal.core.manager.turn.Turn;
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
    /// Identifies which parts of the nodes' desired state (orders) must be recomputed after a change of the
    /// cluster state.
    ///
    /// @param nodes the affected nodes, each with the tasks whose orders may have changed
    /// @param volumes the volumes whose orders may have changed, for some of these nodes
    /// @param everyNode whether the change affects the orders of all nodes
    public record Invalidation(
            Map<Id<Node>, List<Id<Task>>> nodes,
            Map<Id<Network>, NetworkChanges> networks,
            Map<Id<Node>, Set<Id<Volume>>> volumes,
            boolean everyNode) {}

    /// The CPU time after which the leader interrupts computing one node's desired state, and resumes at the next
    /// event.
    private static final Duration ORDERS_CPU_BUDGET = Duration.ofMillis(40);
    /// Throttles large desired-state messages to a node. The pause after a message is this duration times the
    /// number of tasks and volumes in the message.
    private static final Duration SPACING_PER_ORDER = Duration.ofNanos(100_000);
    /// Bounds the delay between two desired-state messages to a node. The delay grows with the node's number of
    /// tasks and volumes, up to this number.
    private static final int SPACED_ORDERS_MAX = 3_000;

    /// The configured timeouts and queue limits.
    private final Limits limits;
    private final NodeTimeouts timeouts;
    /// The open session of each connected node.
    private final Map<Id<Node>, AgentSession> sessions = new LinkedHashMap<>();
    /// The nodes whose desired state must be recomputed and sent, ordered by due time.
    private final OrderQueue queue = new OrderQueue();
    /// The nodes that the last [#dispatchOrders] call had no time to update, and that the next call serves first.
    private final LinkedHashSet<Id<Node>> postponed = new LinkedHashSet<>();

    /// The nodes with tasks that may stop only after other nodes have confirmed sending no new connections to
    /// these tasks.
    private final NavigableSet<Id<Node>> nodesWithDrainingTasks = new TreeSet<>();

    /// The node reports that are not yet committed to the cluster state.
    private final Inbox inbox = new Inbox();
    /// The nodes' reports of shares and volumes with driver options that the cluster state lacks.
    private final StorageReports storageReports = new StorageReports();
    /// Grants and expires the time-limited permissions to run tasks that are protected against split brain.
    private final LeaseGrants leases;
    /// The nodes' latest reports about free disk space, and about local volumes that are not pinned to a node.
    private final UnclaimedVolumes unclaimed = new UnclaimedVolumes();
    /// The requests to close node sessions, which the next [#dispatchOrders] call returns.
    private final List<ManagerEffect> pendingSessionEnds = new ArrayList<>();
    /// Tracks the services that the leader skips because of an exception.
    private final Quarantine quarantine = new Quarantine();
    /// Computes and caches each node's desired network configuration.
    private final Endpoints endpoints = new Endpoints(quarantine);
    /// Computes and caches what each node must check on its host for the services, such as bind sources, devices
    /// and free ports.
    private final HostChecklists checklists = new HostChecklists(quarantine);
    /// The recent jumps of the leader's clock, for correcting stored timestamps.
    private ClockJumps jumps = ClockJumps.NONE;

    /// The latest cluster state version that was examined for changes to the nodes' desired state; see
    /// [#invalidateOrders].
    private long version = -1;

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
        this.leases = new LeaseGrants(liveness);
        this.limits = limits;
        this.timeouts = new NodeTimeouts(limits, termStart, liveness, this::endSession);
    }

    /// Detects a stall of the leader, such as a suspended process, so that the stall does not count towards the
    /// nodes' heartbeat timeouts. Must be called at least once per heartbeat period.
    public void detectStall(View view, Instant now) {
        timeouts.detectStall(view, now);
    }

    /// Shifts all stored times after a jump of the leader's clock.
    ///
    /// @param recentJumps the latest clock jumps, for interpreting timestamps in the cluster state
    public void onClockJumped(Duration offset, ClockJumps recentJumps) {
        timeouts.onClockJumped(offset, recentJumps);
        sessions.values().forEach(session -> session.onClockJumped(offset));
        leases.onClockJumped(offset);
        jumps = recentJumps;
    }

    /// Starts a node's session, replacing any previous session. Queues the node's registration and first
    /// desired-state message.
    public void onSessionOpened(SessionOpened event, Instant now) {
        timeouts.recordArrival(event.node(), now);
        sessions.put(event.node(), new AgentSession(event));
        queue.put(event.node(), Optional.of(Instant.EPOCH));
        timeouts.recordContact(event.node(), now);
        inbox.add(event);
    }

    /// Updates which hosts count as dead or suspected, from the probes of the nodes' kernels.
    ///
    /// @param sinceLastResponse the time since each other node's kernel last responded
    public void onKernelsResponded(Map<Id<Node>, Duration> sinceLastResponse, View view) {
        timeouts.onKernelsResponded(sinceLastResponse, view);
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
            timeouts.onNodePaused(node, view, now);
        }
    }

    /// Records a node's heartbeat.
    ///
    /// @return whether the session is the node's current session; otherwise the heartbeat is ignored
    public boolean onHeartbeat(Id<Node> node, String session, Instant now) {
        boolean isCurrent = isCurrent(node, session);
        if (isCurrent) {
            timeouts.recordContact(node, now);
        }
        return isCurrent;
    }

    /// Records that a node has applied the network configuration with this sequence number. Draining tasks that
    /// waited for this acknowledgement may now stop.
    public void onNetworkApplied(Id<Node> node, String session, long generation, View view, Instant now) {
        if (!isCurrent(node, session)) {
            return;
        }
        timeouts.recordContact(node, now);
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
        timeouts.recordContact(event.node(), now);
        // Ends the session with the most reports instead of the latest one, so that one node cannot block the
        // others' reports.
        while (inbox.queuedWeight() >= limits.waitingReports()) {
            String reason = LeaderText.REPORTS_WAITING.format(inbox.queuedWeight());
            inbox.dropLargestBacklog().ifPresent(busiest -> endSession(busiest, reason));
        }
        if (isCurrent(event.node(), event.session())) {
            inbox.add(event);
        }
    }

    /// Records a node's unpinned local volumes and free disk space, and queues the node's volume reports for the
    /// next turn. Ignores a stale session.
    public void onVolumesReported(ManagerEvent.VolumesReported event) {
        if (isCurrent(event.node(), event.session())) {
            unclaimed.recordVolumes(event.node(), event.reports().unclaimed());
            unclaimed.recordDockerVolumes(event.node(), event.reports().inDocker());
            event.reports().freeBytes().ifPresent(bytes -> unclaimed.recordFreeSpace(event.node(), bytes));
            inbox.add(event.node(), event.reports().reports());
            event.reports().storage().ifPresent(storage -> storageReports.add(event.node(), storage));
        }
    }

    /// Queues a node's report on the node's swarm membership for the next turn. Ignores a stale session.
    public void onMembershipReported(ManagerEvent.MembershipReported event) {
        Optional.ofNullable(sessions.get(event.node()))
                .filter(session -> session.sessionId().equals(event.session()))
                .ifPresent(session -> inbox.addMembershipReport(session.openedWith(event.report())));
    }

    /// Returns the nodes' latest reports about local volumes that are not pinned, and about free disk space.
    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    /// Returns the component that grants and expires leases: time-limited permissions to run tasks that are
    /// protected against split brain.
    public LeaseGrants leases() {
        return leases;
    }

    /// Returns the registry of services that the leader skips because of an exception.
    public Quarantine quarantine() {
        return quarantine;
    }

    /// Ends a node's session and drops the node's queued reports, after the leader threw an exception on the
    /// node's message or desired state. The next session starts afresh.
    public void endSessionAfterFailure(Id<Node> node, Throwable failure) {
        quarantine.recordFault("node=" + node, failure);
        inbox.drop(node);
        storageReports.drop(node);
        endSession(node, LeaderText.LEADER_FAILED_ON_NODE.format());
    }

    /// Ends the sessions of all nodes whose reports were processed by a failed turn.
    ///
    /// @return whether the turn had processed any report
    public boolean endSessionsOfFailedTurn(Throwable failure) {
        NavigableSet<Id<Node>> senders = inbox.dropUncommitted();
        senders.forEach(node -> endSessionAfterFailure(node, failure));
        return !senders.isEmpty();
    }

    /// Removes a node's session, if any, and queues a request to close the connection with this reason.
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
        return inbox.isEmpty() && !timeouts.hasDeadHost();
    }

    /// Applies the queued node reports and task lease changes in one turn, and marks unresponsive nodes as down.
    public void reconcile(Turn turn) {
        timeouts.beginTurn(turn, sessions.keySet());
        inbox.reconcile(turn);
        storageReports.reconcile(turn);
        turn.clearSuspect();
        leases.reconcile(turn);
        timeouts.reconcile(turn, sessions.keySet());
    }

    /// Discards the node reports of the last turn, once Raft has committed the resulting changes.
    public void onReportsCommitted() {
        inbox.onCommitted();
    }

    /// Requeues the node reports of the last turn, because Raft may not have committed the resulting changes.
    public void requeueReports() {
        inbox.requeueUncommitted();
        timeouts.checkSoon();
    }

    /// Returns the nodes whose reports are in the batch of the last turn.
    public Set<Id<Node>> uncommittedReporters() {
        return inbox.uncommittedSenders();
    }

    /// Drops the queued reports of a node, which are too large for a Raft log entry, and ends its session.
    public void rejectOversizedReports(Id<Node> node) {
        inbox.drop(node);
        endSession(node, LeaderText.REPORTS_TOO_LARGE.format());
    }

    /// Returns when the dispatcher must next run: to check for node heartbeat timeouts, or to call [#detectStall].
    public Instant overdueAt(View view) {
        return timeouts.overdueAt(view);
    }

    /// Returns when the next delayed desired-state message to a node is due; empty if no message is pending.
    public Optional<Instant> ordersAt() {
        return queue.earliestDueAt();
    }

    /// Schedules recomputing the desired state of the nodes that a committed change affects.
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

    /// Schedules recomputing the desired state of each listed node that is connected.
    private void markOrdersStale(List<Id<Node>> nodes) {
        for (Id<Node> node : nodes) {
            Optional.ofNullable(sessions.get(node)).ifPresent(session -> markOrdersStale(node, session));
        }
    }

    /// Schedules recomputing one node's desired state, as soon as the rate limit allows.
    private void markOrdersStale(Id<Node> node, AgentSession session) {
        session.markStale(version);
        queue.put(node, session.dueAt());
    }

    /// Forces the desired state of every node to be recomputed from scratch. Used when the leader does not know
    /// which parts of the cluster state have changed.
    public void invalidateAllOrders() {
        endpoints.invalidateAll();
        sessions.values().forEach(session -> session.volumes().invalidateAll());
        checklists.invalidate();
        sessions.values().forEach(session -> session.tasks().invalidateAll());
        sessions.forEach(this::markOrdersStale);
    }

    /// Computes the desired state for each node that is due for an update, from a committed cluster state. Returns
    /// the messages to send and the sessions to end.
    ///
    /// If the computation takes too much CPU time, the remaining nodes wait for the next call.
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

    /// Computes one node's desired state, and returns the message to send, or a request to end the session of a
    /// removed node. Returns empty if the state is unchanged or the work is postponed.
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
                    new ManagerEffect.EndSession(id, session.sessionId(), LeaderText.NODE_NOT_IN_SWARM.format(id)));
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

    /// Returns the minimum delay before the next desired-state message to a node, which grows with the number of
    /// tasks and volumes. A node reprocesses the whole state each time, and a backlog would delay lease grants.
    private Duration spacingAfter(Assignments orders) {
        long count = Math.min(
                SPACED_ORDERS_MAX, orders.tasks().size() + orders.volumes().size());
        return Collections.max(List.of(limits.orderSpacing(), SPACING_PER_ORDER.multipliedBy(count)));
    }
}
