package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.PlacementText;
import io.panal.api.reason.TaskText;
import io.panal.core.ClockJumps;
import io.panal.core.fence.Fences;
import io.panal.core.manager.control.GuestControl;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// Tracks when each node was last heard, marks silent nodes as down, and orphans their tasks later.
final class NodeTimeouts {
    private final Limits limits;
    /// Ends a node's session, with the reason.
    private final BiConsumer<Id<Node>, String> endSession;

    /// The status message of a node that is marked as down for missing heartbeats.
    private static final String HEARTBEAT_FAILURE_MESSAGE = PlacementText.NO_HEARTBEAT.format();
    /// The status message of a node that is marked as down after announcing a planned stop.
    private static final String DAEMON_STOPPED_MESSAGE = NodeText.DAEMON_STOPPED.format();

    /// The factor by which a new leader may extend the reconnect timeout while nodes are still connecting.
    private static final int RECONNECT_EXTENSION_FACTOR = 4;

    /// The time of each node's last message, from which the heartbeat timeout counts.
    private final Map<Id<Node>, Instant> lastContact = new LinkedHashMap<>();
    /// The nodes whose hosts count as dead, because even the host's kernel has stopped responding to the leader's
    /// probes.
    private final NavigableSet<Id<Node>> dead = new TreeSet<>();
    /// The nodes that may have failed: the host has missed some liveness probes, and the daemon has sent no
    /// message since.
    private final NavigableSet<Id<Node>> suspected = new TreeSet<>();
    /// Supplies the arrival times of heartbeats that are still queued in the manager's mailbox.
    private final Liveness liveness;
    /// The time of the last [#detectStall] call. A long gap means that the leader's process was stalled.
    private Instant lastStallCheck;
    /// The earliest time from which nodes' heartbeat timeouts count: the start of the Raft term, or the end of the
    /// leader's last stall.
    private Instant activeSince;
    /// The time at which the leader last resumed after a stall, such as a suspended process; [Instant#EPOCH] if
    /// never.
    private Instant stallEndedAt = Instant.EPOCH;
    /// The time at which the latest node found this leader. Reconnections within the same Raft term do not count.
    private Instant lastArrival = Instant.EPOCH;

    /// Records whether this leader's term follows a loss of leadership caused by planned manager shutdowns; empty
    /// until the first turn. In that case, missing nodes may have shut down for the same maintenance, while there
    /// was no leader to notify.
    private Optional<Boolean> followsPlannedStop = Optional.empty();
    /// The time of the next check for node timeouts: the earliest time at which a node could be marked as down, or
    /// a node's tasks as orphaned.
    private Instant nextTimeoutCheck = Instant.EPOCH;

    private ClockJumps jumps = ClockJumps.NONE;

    NodeTimeouts(Limits limits, Instant termStart, Liveness liveness, BiConsumer<Id<Node>, String> endSession) {
        this.limits = limits;
        this.liveness = liveness;
        this.endSession = endSession;
        this.lastStallCheck = termStart;
        this.activeSince = termStart;
    }

    void detectStall(View view, Instant now) {
        if (lastStallCheck.plus(Orders.heartbeatPeriod(view).multipliedBy(2)).isBefore(now)) {
            activeSince = now;
            stallEndedAt = now;
        }
        lastStallCheck = now;
    }

    void onClockJumped(Duration offset, ClockJumps recentJumps) {
        lastStallCheck = lastStallCheck.plus(offset);
        activeSince = activeSince.plus(offset);
        stallEndedAt = stallEndedAt.plus(offset);
        lastArrival = lastArrival.plus(offset);
        lastContact.replaceAll((_, contact) -> contact.plus(offset));
        jumps = recentJumps;
        checkSoon();
    }

    /// Notes the time of a node's first session in this term.
    void recordArrival(Id<Node> node, Instant now) {
        if (!lastContact.containsKey(node)) {
            lastArrival = now;
        }
    }

    void onKernelsResponded(Map<Id<Node>, Duration> sinceLastResponse, View view) {
        dead.clear();
        dead.addAll(DeadHosts.findDead(sinceLastResponse, view, limits.kernelTimeout()));
        suspected.clear();
        suspected.addAll(DeadHosts.findSuspected(sinceLastResponse, limits.kernelTimeout()));
    }

    void onNodePaused(Id<Node> node, View view, Instant now) {
        lastContact.put(node, now.plus(heartbeatTimeout(view)));
    }

    /// Tells a turn which nodes can be reached, and since when this leader has been listening.
    void beginTurn(Turn turn, Set<Id<Node>> connected) {
        turn.recordStallEnd(stallEndedAt);
        turn.recordActiveSince(activeSince);
        turn.setReachableNodes(node -> connected.contains(node) && !suspected.contains(node));
        if (followsPlannedStop.isEmpty()) {
            followsPlannedStop =
                    Optional.of(turn.draft().base().managers().stream().anyMatch(Node::isInPlannedStop));
        }
    }

    /// Applies the timeouts that are due.
    void reconcile(Turn turn, Set<Id<Node>> connected) {
        if (!dead.isEmpty() || !nextTimeoutCheck.isAfter(turn.now())) {
            lastContact
                    .keySet()
                    .removeIf(known -> !connected.contains(known)
                            && turn.view().nodes().find(known).isEmpty());
            if (applyNodeTimeouts(turn)) {
                dead.clear();
            }
            nextTimeoutCheck = earliestTimeout(turn.view(), turn.now());
        }
    }

    Instant overdueAt(View view) {
        Instant nextStallCheck = lastStallCheck.plus(Orders.heartbeatPeriod(view));
        return nextTimeoutCheck.isBefore(nextStallCheck) ? nextTimeoutCheck : nextStallCheck;
    }

    boolean hasDeadHost() {
        return !dead.isEmpty();
    }

    /// Makes the next turn check all timeouts.
    void checkSoon() {
        nextTimeoutCheck = Instant.EPOCH;
    }

    /// Restarts a node's heartbeat timeout, and clears any suspicion that the host is dead.
    void recordContact(Id<Node> node, Instant now) {
        lastContact.put(node, now);
        dead.remove(node);
        suspected.remove(node);
    }

    /// Marks unresponsive nodes as down, ends expired grace periods, and orphans the tasks of nodes that have been
    /// down too long.
    ///
    /// These changes have a separate quota of one batch size, because reports may fill every Raft batch of a busy
    /// leader. Remaining nodes are handled in the next turn.
    ///
    /// @return whether all nodes were checked
    boolean applyNodeTimeouts(Turn turn) {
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
                endSession.accept(node.id(), HEARTBEAT_FAILURE_MESSAGE);
            } else if (isSteadyAgain(node, turn)) {
                turn.put(node.withReturns(List.of()));
            }
        }
        return true;
    }

    /// Returns whether a node that is up has had outages, and none for [Node#STEADY_AFTER].
    private static boolean isSteadyAgain(Node node, Turn turn) {
        List<Instant> returns = node.status().returns();
        return !returns.isEmpty()
                && !turn.adjustForClockJumps(returns.getLast())
                        .plus(Node.STEADY_AFTER)
                        .isAfter(turn.now());
    }

    /// Prevents a busy leader from marking a live node as down, by counting a heartbeat that is received but not
    /// processed yet. Returns whether that heartbeat is recent enough.
    private boolean creditQueuedHeartbeat(Id<Node> node, Duration grace, Instant now) {
        Duration ageMax = dead.contains(node) ? limits.kernelTimeout() : grace;
        Optional<Duration> recent = liveness.heartbeatAge(node).filter(age -> age.compareTo(ageMax) < 0);
        recent.ifPresent(age -> lastContact.merge(node, now.minus(age), NodeTimeouts::later));
        return recent.isPresent();
    }

    /// Explains in a down worker's status that the worker's certificate has expired. The leader must infer this,
    /// because such a node cannot connect to report the expiry. Removes the explanation if the leader's clock
    /// turns out to have been wrong.
    private static void recordCertificateExpiry(Node node, Turn turn) {
        Optional<Instant> expiry = node.membership()
                .report()
                .flatMap(Membership.Report::certificateEnd)
                .filter(end -> end.isBefore(turn.wallTime()) && !node.actsAsManager());
        Node.Reason expired = Node.Reason.CERTIFICATE_EXPIRED;
        if (expiry.isPresent() != node.status().hasReason(expired)) {
            turn.put(expiry.map(end ->
                            node.withState(Node.State.DOWN, expired, NodeText.NODE_CERTIFICATE_EXPIRED.format(end)))
                    .orElseGet(() -> node.withState(Node.State.DOWN, HEARTBEAT_FAILURE_MESSAGE)));
        }
    }

    /// Returns how long a node may stay silent before being marked as down.
    Duration heartbeatTimeout(View view) {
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
        Duration allowed = ReconnectTimes.allowance(view.nodes().size());
        // A node that the crowd has kept out needs time for another attempt.
        Instant afterLastArrival = later(lastArrival.plus(grace), lastArrival.plus(allowed));
        Instant whileOthersArrive =
                earlier(afterLastArrival, activeSince.plus(allowed.multipliedBy(RECONNECT_EXTENSION_FACTOR)));
        return later(since.plus(first), later(activeSince.plus(allowed), whileOthersArrive));
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /// Returns when a host that has announced a shutdown counts as down. This is one heartbeat timeout after the
    /// announcement, as for an unresponsive daemon. Until then, the host's tasks keep existing connections.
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
                turn.put(task.withReportedStatus(
                        TaskStatus.of(turn.now(), TaskState.ORPHANED, TaskText.ORPHANED.format())));
            }
        }
        GuestControl.detachAll(node.id(), turn);
    }

    /// Returns true if a task on a down node may be marked `ORPHANED`: the task is assigned, has not ended, and
    /// has neither a lease whose expiry would end the task, nor a hold, which only the node's removal ends.
    private static boolean mayBeOrphaned(Task task) {
        return task.isAssigned() && !task.isEnded() && !task.isLeased() && !task.isHeld();
    }

    /// Returns the earliest time at which any node can time out or have tasks orphaned, assuming no further
    /// message.
    Instant earliestTimeout(View view, Instant now) {
        Duration grace = heartbeatTimeout(view);
        Instant first = now.plus(grace);
        for (Node node : view.nodes().all()) {
            first = earlier(first, plannedStopEnd(node));
            boolean isDown = node.status().state() == Node.State.DOWN;
            boolean isEmpty = isDown
                    && view.guestsOn(node.id()).isEmpty()
                    && view.tasksOn(node.id()).stream().noneMatch(NodeTimeouts::mayBeOrphaned);
            if (node.status().hasReason(Node.Reason.SHUTTING_DOWN)) {
                first = earlier(first, shutDownAt(node, grace));
            } else if (!isEmpty) {
                Instant at = isDown ? orphanedAt(node) : heartbeatDeadline(node, grace, view);
                first = at.isBefore(first) ? at : first;
            }
        }
        return first;
    }
}
