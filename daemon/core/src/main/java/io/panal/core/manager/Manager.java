package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.LeaderText;
import io.panal.core.Actor;
import io.panal.core.manager.ManagerEvent.Abandoned;
import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.ManagerEvent.ClockJumped;
import io.panal.core.manager.ManagerEvent.Committed;
import io.panal.core.manager.ManagerEvent.Connected;
import io.panal.core.manager.ManagerEvent.Deposed;
import io.panal.core.manager.ManagerEvent.HeartbeatReceived;
import io.panal.core.manager.ManagerEvent.KernelsAnswered;
import io.panal.core.manager.ManagerEvent.Led;
import io.panal.core.manager.ManagerEvent.Paused;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionClosed;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.ManagerEvent.TooLarge;
import io.panal.core.manager.ManagerEvent.Woken;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.dispatcher.Liveness;
import io.panal.core.manager.turn.CpuClock;
import io.panal.core.manager.turn.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The actor that manages the cluster: receives requests and messages from nodes, and runs the reconciliation loop
/// while this node is the leader.
///
/// On a follower, the response to every request is "unavailable".
public final class Manager implements Actor<ManagerEvent, ManagerEffect> {
    /// The batch sizes, queue limits and timeouts that apply while this node is the leader.
    private final Limits limits;
    /// The source of the nodes' liveness for failure detection, shared across Raft terms.
    private final Liveness liveness;
    /// The state of the current term as Raft leader; empty on a follower.
    private Optional<Leadership> leadership = Optional.empty();
    /// Adds and removes Raft members. Kept across terms, because a membership change may outlive a term.
    private final MemberReconciler members = new MemberReconciler();
    /// The number of Raft entries (batches of changes) that this manager proposed in earlier terms. A new term
    /// continues from this count, so that batch numbers stay unique.
    private long batchCount;
    /// Measures the leader's CPU time, to throttle the work for deployers.
    private CpuClock cpuClock = CpuClock.STOPPED;

    public Manager() {
        this(Limits.DEFAULT);
    }

    /// Creates a manager without a shared [Liveness], so that heartbeats arrive only as events.
    public Manager(Limits limits) {
        this(limits, Liveness.none());
    }

    /// Creates a manager that starts as a follower.
    ///
    /// @param liveness the source of node liveness for the dispatcher of each term
    public Manager(Limits limits, Liveness liveness) {
        this.liveness = liveness;
        this.limits = limits;
    }

    /// Sets the clock with which the leader measures and limits the CPU time spent on deployers. Takes effect when
    /// this manager next becomes the leader. Returns this manager.
    public Manager useCpuClock(CpuClock clock) {
        cpuClock = clock;
        return this;
    }

    @Override
    public List<ManagerEffect> on(ManagerEvent event, Instant now) {
        List<ManagerEffect> effects = new ArrayList<>();
        try {
            dispatchEvent(event, now, effects);
        } catch (RuntimeException failure) {
            if (!(event instanceof ManagerEvent.FromNode message) || leadership.isEmpty()) {
                throw failure;
            }
            leadership.get().dispatcher().endSessionAfterFailure(message.node(), failure);
        }
        leadership.ifPresent(term -> term.advance(now, effects));
        return effects;
    }

    /// Routes an event to its handler. Most events are ignored unless this node is the leader.
    private void dispatchEvent(ManagerEvent event, Instant now, List<ManagerEffect> effects) {
        switch (event) {
            case Led led -> {
                stepDown(Responses.NO_LEADER, effects);
                leadership = Optional.of(new Leadership(
                        led, limits, cpuClock, now, new Leadership.InheritedState(batchCount, members, liveness)));
            }
            case Deposed _ -> stepDown(Responses.NO_LEADER, effects);
            case Abandoned(long batch, String reason) ->
                leadership.ifPresent(term -> term.onAbandoned(batch, reason, now, effects));
            case TooLarge(long batch) -> leadership.ifPresent(term -> term.onTooLarge(batch, now, effects));
            case ManagerEvent.OfMembers memberEvent ->
                members.onEvent(
                        memberEvent,
                        leadership.map(term -> term.toTermTime(now)).orElse(now));
            case ManagerEvent.MembershipReported reported ->
                leadership.ifPresent(term -> term.dispatcher().onMembershipReported(reported));
            case Asked request -> onRequest(request, now, effects);
            case Committed committed -> leadership.ifPresent(term -> term.onCommitted(committed, effects));
            case SessionOpened opened ->
                leadership.ifPresent(term -> term.dispatcher().onSessionOpened(opened, term.toTermTime(now)));
            case SessionClosed(Id<Node> node, String session) ->
                leadership.ifPresent(term -> term.dispatcher().onSessionClosed(node, session));
            case Paused(Id<Node> node, String session) ->
                leadership.ifPresent(term -> term.onNodePaused(node, session, now));
            case HeartbeatReceived(Id<Node> node, String session) -> onHeartbeat(node, session, now, effects);
            case Reported reported ->
                leadership.ifPresent(term -> term.dispatcher().onTasksReported(reported, term.toTermTime(now)));
            case ManagerEvent.VolumesReported reported ->
                leadership.ifPresent(term -> term.dispatcher().onVolumesReported(reported));
            case ManagerEvent.LoadReported reported -> leadership.ifPresent(term -> term.onLoadReported(reported, now));
            case ManagerEvent.LeasesRequested requested ->
                leadership.ifPresent(term -> term.onLeasesRequested(requested));
            case Connected(Id<Node> node, String session, long generation) ->
                leadership.ifPresent(term -> term.onNetworkApplied(node, session, generation, now));
            case KernelsAnswered(Map<Id<Node>, Duration> ago) ->
                leadership.ifPresent(term -> term.onKernelsResponded(ago));
            case ClockJumped(Duration by) -> leadership.ifPresent(term -> term.onClockJumped(by));
            case Woken _ -> {}
        }
    }

    /// Records a node's heartbeat, or ends the session if the session is unknown.
    ///
    /// A node that connected during a leader change would wait forever for its desired state. Ending the session
    /// makes the node look for the leader again.
    private void onHeartbeat(Id<Node> node, String session, Instant now, List<ManagerEffect> effects) {
        boolean isKnown = leadership
                .filter(term -> term.dispatcher().onHeartbeat(node, session, term.toTermTime(now)))
                .isPresent();
        if (!isKnown) {
            effects.add(new ManagerEffect.EndSession(node, session, LeaderText.SESSION_UNKNOWN_TO_MANAGER.format()));
        }
    }

    /// Ends this node's term as leader, if any, and fails all waiting requests with the error.
    private void stepDown(Response errorResponse, List<ManagerEffect> effects) {
        leadership.ifPresent(term -> {
            term.end(errorResponse, effects);
            batchCount = term.batchCount();
        });
        leadership = Optional.empty();
    }

    /// Queues a command if this node is the leader, and otherwise responds that there is no leader.
    private void onRequest(Asked event, Instant now, List<ManagerEffect> effects) {
        leadership.ifPresentOrElse(
                term -> term.onRequest(event, now, effects),
                () -> effects.add(new ManagerEffect.Reply(event.request(), Responses.NO_LEADER)));
    }

    @Override
    public Optional<Instant> wakeAt() {
        return leadership.flatMap(Leadership::wakeAt);
    }
}
