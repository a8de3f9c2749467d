package io.panal.core.manager.turn;

import io.panal.core.decision.Decision;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.store.Change;
import io.panal.core.store.Draft;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.traffic.ErrorGate;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// One pass of the leader's reconciliation loop, committed as one Raft batch. All steps share the turn's time and
/// the draft of the next cluster state.
public final class Turn {
    /// The uncommitted changes of this reconciliation pass, on top of the base cluster state.
    private final Draft draft;
    /// The time of this reconciliation pass, with the recent clock jumps.
    private final Moment moment;
    /// Generates the IDs of new objects.
    private final IdGenerator ids;
    /// The manager's timeouts and limits, including the batch size of this reconciliation pass.
    private final Limits limits;
    /// The leader's decisions in this reconciliation pass, such as rollbacks, which are logged after the commit.
    private final TurnDecisions decisions = new TurnDecisions();
    /// The CPU time slices that this reconciliation pass has started for non-admin users' work.
    private final List<TimeSlice> slices = new ArrayList<>();
    /// Is true if an administrator or a node is waiting for this reconciliation pass to end.
    private boolean isAwaited;
    /// The additional cost of large objects, which counts towards the limit on changes per Raft batch. Each KiB
    /// counts as one more change.
    private int extraWeight;
    /// Measures the CPU time spent on non-admin users' work.
    private CpuClock cpuClock = CpuClock.STOPPED;
    /// Restricts scheduling to one service's tasks while [#runForTasksOf] runs; empty otherwise.
    private Optional<Id<Service>> waitingService = Optional.empty();
    /// The services whose tasks are scheduled separately, and are left out of [#pendingTasks].
    private Set<Id<Service>> deferredServices = Set.of();
    /// Is true if a change did not fit in the Raft batch, so that another reconciliation pass must follow at once.
    private boolean postponed;
    /// Selects the pending tasks for which this pass retries a failed address allocation or scheduling, by the
    /// revision of the tasks' spec.
    private Collection<Id<Revision>> retriedRevisions = List.of();

    /// The services that the leader skips because of an earlier exception.
    private final Quarantine quarantine;
    /// Fails a rolling update when the service sends too many 5xx responses.
    private final ErrorGate errorGate;
    /// The service, node or request being processed, which the leader isolates if an exception occurs.
    private Optional<Suspect> suspect = Optional.empty();
    /// Tests whether the leader is currently in contact with a node.
    private Predicate<Id<Node>> reachableNodes = _ -> true;
    /// The time at which the leader last resumed after a stall; [Instant#EPOCH] if never.
    private Instant stallEndedAt = Instant.EPOCH;
    /// Selects the services on which this reconciliation pass may work; by default all.
    private Predicate<Id<Service>> serviceFilter = _ -> true;
    /// The nodes' reports about existing local volumes that the swarm has not assigned to a node.
    private UnclaimedVolumes unclaimed = new UnclaimedVolumes();

    /// The service, node or request to blame if a reconciliation pass throws an exception. The leader then skips
    /// the service, ends the node's session, or rejects the request.
    public sealed interface Suspect {
        /// Attributes an exception to a service, which the leader then quarantines.
        record OfService(Id<Service> id) implements Suspect {}

        /// Attributes an exception to a node's report; the leader then ends the node's session.
        record OfNode(Id<Node> id) implements Suspect {}

        /// Attributes an exception to a client's request, which the leader then rejects.
        record OfRequest(long number) implements Suspect {}
    }

    /// Creates a standalone reconciliation pass on the cluster state `base`, with no quarantined services and no
    /// traffic statistics.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits) {
        this(base, moment, ids, limits, new Quarantine(), new ErrorGate());
    }

    /// Creates a reconciliation pass that starts from the cluster state `base`, with no changes yet.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits, Quarantine quarantine, ErrorGate errorGate) {
        this.errorGate = errorGate;
        this.quarantine = quarantine;
        this.draft = new Draft(base, moment.now());
        this.moment = moment;
        this.ids = ids;
        this.limits = limits;
    }

    /// Returns a scratch copy of this reconciliation pass, for trying out changes. The copy's changes are
    /// discarded unless passed to [#adopt].
    public Turn trial() {
        return new Turn(view(), moment, ids, limits, quarantine, errorGate);
    }

    /// Merges the changes and decisions of a scratch copy from [#trial] into this reconciliation pass. This pass
    /// must not have changed since the copy was made.
    public void adopt(Turn trial) {
        draft.adopt(trial.draft);
        trial.decisions().forEach(decisions::add);
        extraWeight += trial.extraWeight;
        postponed |= trial.postponed;
    }

    /// Returns the cluster state including the uncommitted changes of this reconciliation pass.
    public View view() {
        return draft.view();
    }

    /// Retries the tasks of these service revisions for which address allocation or scheduling has failed, by
    /// including the tasks in [#pendingTasks].
    public void retry(Collection<Id<Revision>> revisions) {
        retriedRevisions = revisions;
    }

    /// Returns the tasks for which this reconciliation pass should allocate addresses and choose nodes, sorted by
    /// ID.
    public Collection<Task> pendingTasks() {
        if (waitingService.isPresent()) {
            return view().tasksOf(waitingService.get()).stream()
                    .filter(task -> task.isDesired() && task.status().state().compareTo(TaskState.ASSIGNED) < 0)
                    .sorted(Comparator.comparing(Task::id))
                    .toList();
        }
        Collection<Task> all = view().tasksWaiting(retriedRevisions);
        return deferredServices.isEmpty()
                ? all
                : all.stream()
                        .filter(task -> !deferredServices.contains(task.serviceId()))
                        .toList();
    }

    /// Excludes the tasks of these services from [#pendingTasks], so that the tasks can be scheduled separately.
    public void deferTasksOf(Set<Id<Service>> services) {
        deferredServices = services;
    }

    /// Restricts scheduling steps to one service. While `steps` runs, [#pendingTasks] returns only that service's
    /// unassigned tasks.
    public void runForTasksOf(Id<Service> service, Runnable steps) {
        waitingService = Optional.of(service);
        steps.run();
        waitingService = Optional.empty();
    }

    /// Sets the clock that measures the CPU time spent on non-admin users' work. By default, work takes no time.
    public void useCpuClock(CpuClock clock) {
        cpuClock = clock;
    }

    /// Starts a CPU time budget that limits how long one reconciliation step may work for non-admin users.
    public TimeSlice newSlice() {
        slices.add(new TimeSlice(cpuClock));
        return slices.getLast();
    }

    /// Returns true if any step of this reconciliation pass has used up the CPU time allowed for non-admin users'
    /// work.
    public boolean hasSpentSlice() {
        return slices.stream().anyMatch(TimeSlice::isOver);
    }

    /// Marks this reconciliation pass as urgent, because an administrator or a node is waiting for the result.
    /// Work for non-admin users should then yield. Has no effect in simulations ([CpuClock#STOPPED]).
    public void markAwaited() {
        isAwaited = !cpuClock.equals(CpuClock.STOPPED);
    }

    /// Returns true if an administrator or a node is waiting for this reconciliation pass to end.
    public boolean isAwaited() {
        return isAwaited;
    }

    /// Returns true if this reconciliation pass has used up its total CPU time budget for non-admin users' work.
    /// No further such work may start in this pass.
    public boolean hasRunLong() {
        return slices.stream()
                        .map(TimeSlice::spent)
                        .reduce(Duration.ZERO, Duration::plus)
                        .compareTo(TimeSlice.TURN_MAX)
                >= 0;
    }

    /// Returns whether this reconciliation pass may process a service; false if the service is quarantined or
    /// filtered out. If true, any later exception is attributed to this service. Each reconciliation step must
    /// call this method before working on a service, and skip the service on false.
    public boolean tryWorkOn(Id<Service> service) {
        boolean isAttended = !quarantine.contains(service) && serviceFilter.test(service);
        suspect = isAttended ? Optional.of(new Suspect.OfService(service)) : Optional.empty();
        return isAttended;
    }

    /// Makes this reconciliation pass skip the services that do not match the predicate.
    public void restrictToServices(Predicate<Id<Service>> services) {
        serviceFilter = services;
    }

    /// Records the service, node or request that this reconciliation pass is now processing, so that an exception
    /// can be blamed on that source.
    public void setSuspect(Suspect next) {
        suspect = Optional.of(next);
    }

    /// Marks the end of the work on a particular service, node or request, so that a later exception in this
    /// reconciliation pass is not blamed on that object.
    public void clearSuspect() {
        suspect = Optional.empty();
    }

    /// Returns the service, node or request that is being processed. If the reconciliation pass throws an
    /// exception, the leader attributes the failure to that object and isolates the object.
    public Optional<Suspect> suspect() {
        return suspect;
    }

    /// Sets the time at which the leader's last stall ended; see [#stallEndedAt].
    public void recordStallEnd(Instant at) {
        stallEndedAt = at;
    }

    /// Returns when the leader last resumed after a long reconciliation pass or a pause, during which nodes
    /// received no updates.
    public Instant stallEndedAt() {
        return stallEndedAt;
    }

    /// Sets the nodes that count as reachable in this reconciliation pass. By default, all nodes are reachable.
    public void setReachableNodes(Predicate<Id<Node>> nodes) {
        reachableNodes = nodes;
    }

    /// Returns true if the leader is currently in contact with a node. The cluster state lags, and shows a dead
    /// node as ready for some more seconds.
    public boolean isReachable(Id<Node> node) {
        return reachableNodes.test(node);
    }

    /// Gives this reconciliation pass the nodes' reports about local volumes that the swarm has not assigned to a
    /// node.
    public void useUnclaimed(UnclaimedVolumes reported) {
        unclaimed = reported;
    }

    /// Returns the nodes' reports about local volumes that the swarm has not assigned to a node; empty while
    /// commands are being applied.
    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    /// Returns the gate that fails a rolling update when the service sends too many 5xx responses.
    public ErrorGate errorGate() {
        return errorGate;
    }

    /// Returns the mutable set of this reconciliation pass's uncommitted changes, on top of the base state.
    public Draft draft() {
        return draft;
    }

    /// Returns the timestamp of this reconciliation pass, which is constant during the pass and never runs
    /// backwards.
    public Instant now() {
        return draft.at();
    }

    /// Shifts a timestamp from the cluster state by the clock jumps since then, so that a timeout counted from the
    /// timestamp keeps the same length.
    public Instant adjustForClockJumps(Instant stamp) {
        return moment.adjustForClockJumps(stamp);
    }

    /// Returns the reading of the leader's wall clock, for events at a time of day such as cron schedules.
    public Instant wallTime() {
        return moment.wallTime();
    }

    /// Converts a future wall clock time to the leader's monotonic time, for setting a timer. The result may be
    /// slightly early.
    public Instant wakeTimeFor(Instant wallTime) {
        return moment.wakeTimeFor(wallTime);
    }

    /// Returns the manager's limits and timeouts, with the Raft batch size of this reconciliation pass.
    public Limits limits() {
        return limits;
    }

    /// Generates a pseudorandom ID for a new object.
    public <T> Id<T> newId() {
        return ids.next();
    }

    /// Adds the creation or replacement of an object to the pending Raft batch, without checking the batch size
    /// limit.
    public void put(Stored<?> object) {
        draft.put(object);
    }

    /// Adds the deletion of an object to the pending Raft batch, without checking the batch size limit.
    public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
        draft.delete(kind, id);
    }

    /// Records a decision of the leader, such as a rollback. The decision is logged and stored in the history if
    /// this reconciliation pass is committed.
    public void decide(Decision decision) {
        decisions.add(decision);
    }

    /// Returns the leader's decisions in this reconciliation pass, with the task replacements merged into one
    /// decision per service and reason.
    public List<Decision> decisions() {
        return decisions.toList();
    }

    /// Adds a plan's changes to the pending Raft batch. If the plan requests a later reconciliation, the caller
    /// must schedule that.
    public void apply(Plan plan) {
        for (Change change : plan.changes()) {
            draft.add(change);
        }
    }

    /// Returns an empty collector of state changes, limited to the remaining capacity of the pending Raft batch.
    public Plan.Builder newPlan() {
        return new Plan.Builder(Math.max(0, limits.batchChanges() - draft.size() - extraWeight), now());
    }

    /// Counts a large object as several changes towards the batch size limit.
    ///
    /// @param bytes the size of the object's data; each whole KiB counts as one change
    public void countPayload(long bytes) {
        extraWeight += (int) Math.min(limits.batchChanges(), bytes >> 10);
    }

    /// Returns true if the pending Raft batch has reached the size limit, so that further work must wait for the
    /// next reconciliation pass.
    public boolean isFull() {
        return draft.size() + extraWeight >= limits.batchChanges();
    }

    /// Returns whether a change to the object still fits into this reconciliation pass's Raft entry. An already
    /// changed object always fits. If the change does not fit, requests another pass at once.
    public boolean hasRoomFor(Stored<?> object) {
        boolean taken = !isFull() || draft.hasChangeFor(object);
        postponed |= !taken;
        return taken;
    }

    /// Returns true if a change did not fit in the Raft batch, so that the next reconciliation pass must follow
    /// immediately.
    public boolean hasPostponedWork() {
        return postponed;
    }
}
