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
    private final Draft draft;
    private final Moment moment;
    private final IdGenerator ids;
    private final Limits limits;
    private final TurnDecisions decisions = new TurnDecisions();
    private final List<TimeSlice> slices = new ArrayList<>();
    private boolean isAwaited;
    /// The additional batch capacity, in changes, that large objects have used.
    private int extraWeight;
    private CpuClock cpuClock = CpuClock.STOPPED;
    /// The only service whose tasks are being scheduled, during [#runForTasksOf].
    private Optional<Id<Service>> waitingService = Optional.empty();
    private Set<Id<Service>> deferredServices = Set.of();
    private boolean postponed;
    private Collection<Id<Revision>> retriedRevisions = List.of();

    private final Quarantine quarantine;
    private final ErrorGate errorGate;
    private Optional<Suspect> suspect = Optional.empty();
    private Predicate<Id<Node>> reachableNodes = _ -> true;
    private Instant stallEndedAt = Instant.EPOCH;
    private Predicate<Id<Service>> serviceFilter = _ -> true;
    private UnclaimedVolumes unclaimed = new UnclaimedVolumes();

    /// The source of the input that the turn is processing. If the turn throws an exception, the leader isolates
    /// this source.
    public sealed interface Suspect {
        /// Attributes an exception to a service, which the leader then quarantines.
        record OfService(Id<Service> id) implements Suspect {}

        /// Attributes an exception to a node's report; the leader then ends the node's session.
        record OfNode(Id<Node> id) implements Suspect {}

        /// Attributes an exception to a client's request, which the leader then rejects.
        record OfRequest(long number) implements Suspect {}
    }

    /// Creates a standalone turn on `base`, with no quarantined services and no traffic statistics.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits) {
        this(base, moment, ids, limits, new Quarantine(), new ErrorGate());
    }

    /// Creates a turn with an empty draft on top of the cluster state `base`.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits, Quarantine quarantine, ErrorGate errorGate) {
        this.errorGate = errorGate;
        this.quarantine = quarantine;
        this.draft = new Draft(base, moment.now());
        this.moment = moment;
        this.ids = ids;
        this.limits = limits;
    }

    /// Returns a scratch turn that starts from this turn's current state. The changes are discarded unless passed
    /// to [#adopt].
    public Turn trial() {
        return new Turn(view(), moment, ids, limits, quarantine, errorGate);
    }

    /// Merges the changes and decisions of a [#trial] turn. This turn must not have changed since the trial began.
    public void adopt(Turn trial) {
        draft.adopt(trial.draft);
        trial.decisions().forEach(decisions::add);
        extraWeight += trial.extraWeight;
        postponed |= trial.postponed;
    }

    /// Returns the cluster state including all changes of this turn so far.
    public View view() {
        return draft.view();
    }

    /// Includes the tasks of these revisions in [#pendingTasks], even if address allocation or scheduling has
    /// failed before.
    public void retry(Collection<Id<Revision>> revisions) {
        retriedRevisions = revisions;
    }

    /// Returns the tasks for which this turn should allocate addresses and choose nodes, sorted by ID.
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

    /// Runs `steps` while [#pendingTasks] returns only the unassigned tasks of one service.
    public void runForTasksOf(Id<Service> service, Runnable steps) {
        waitingService = Optional.of(service);
        steps.run();
        waitingService = Optional.empty();
    }

    /// Sets the clock that measures this turn's CPU time slices. By default, work takes no time.
    public void useCpuClock(CpuClock clock) {
        cpuClock = clock;
    }

    /// Starts a new CPU time slice, in which one step works for deployers.
    public TimeSlice newSlice() {
        slices.add(new TimeSlice(cpuClock));
        return slices.getLast();
    }

    /// Returns true if any step has used up a CPU time slice in this turn.
    public boolean hasSpentSlice() {
        return slices.stream().anyMatch(TimeSlice::isOver);
    }

    /// Records that an administrator or a node is waiting for this turn, so that deployers' work should yield. Has
    /// no effect with [CpuClock#STOPPED].
    public void markAwaited() {
        isAwaited = !cpuClock.equals(CpuClock.STOPPED);
    }

    /// Returns true if an administrator or a node is waiting for this turn to end.
    public boolean isAwaited() {
        return isAwaited;
    }

    /// Returns true if this turn's time slices have together used so much CPU time that no further slice may
    /// begin.
    public boolean hasRunLong() {
        return slices.stream()
                        .map(TimeSlice::spent)
                        .reduce(Duration.ZERO, Duration::plus)
                        .compareTo(TimeSlice.TURN_MAX)
                >= 0;
    }

    /// Returns true unless the service is quarantined or filtered out, and attributes later exceptions to the
    /// service. Each step must call this method before working on a service, and skip the service on false.
    public boolean tryWorkOn(Id<Service> service) {
        boolean isAttended = !quarantine.contains(service) && serviceFilter.test(service);
        suspect = isAttended ? Optional.of(new Suspect.OfService(service)) : Optional.empty();
        return isAttended;
    }

    /// Makes all steps skip the services that do not match the predicate.
    public void restrictToServices(Predicate<Id<Service>> services) {
        serviceFilter = services;
    }

    /// Attributes any exception from now on to a service, node or request.
    public void setSuspect(Suspect next) {
        suspect = Optional.of(next);
    }

    /// Stops attributing exceptions to a single service, node or request.
    public void clearSuspect() {
        suspect = Optional.empty();
    }

    /// Returns the service, node or request to isolate if the turn throws an exception now.
    public Optional<Suspect> suspect() {
        return suspect;
    }

    /// Sets the time at which the leader's last stall ended; see [#stallEndedAt].
    public void recordStallEnd(Instant at) {
        stallEndedAt = at;
    }

    /// Returns when the leader last resumed after a long turn or pause, during which nodes received no orders.
    public Instant stallEndedAt() {
        return stallEndedAt;
    }

    /// Sets the nodes that count as reachable in this turn. By default, all nodes are reachable.
    public void setReachableNodes(Predicate<Id<Node>> nodes) {
        reachableNodes = nodes;
    }

    /// Returns true if the leader is currently in contact with a node. The cluster state lags, and shows a dead
    /// node as ready for some more seconds.
    public boolean isReachable(Id<Node> node) {
        return reachableNodes.test(node);
    }

    /// Makes the nodes' reports about unpinned local volumes available to the turn's steps.
    public void useUnclaimed(UnclaimedVolumes reported) {
        unclaimed = reported;
    }

    /// Returns the unpinned local volumes that nodes have reported; empty while commands are being applied.
    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    /// Returns the gate that fails a rolling update when the service sends too many 5xx responses.
    public ErrorGate errorGate() {
        return errorGate;
    }

    /// Returns the mutable draft that collects this turn's changes on top of the base state.
    public Draft draft() {
        return draft;
    }

    /// Returns the turn's timestamp, which is constant during the turn and never runs backwards.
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

    /// Returns the leader time at which to run again for an event at a wall clock time. The result may be slightly
    /// early.
    public Instant wakeTimeFor(Instant wallTime) {
        return moment.wakeTimeFor(wallTime);
    }

    /// Returns the manager's limits and timeouts, with this turn's batch size.
    public Limits limits() {
        return limits;
    }

    /// Generates a pseudorandom ID for a new object.
    public <T> Id<T> newId() {
        return ids.next();
    }

    /// Creates or replaces an object in the draft, without checking the batch size limit.
    public void put(Stored<?> object) {
        draft.put(object);
    }

    /// Deletes an object in the draft, without checking the batch size limit.
    public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
        draft.delete(kind, id);
    }

    /// Adds a decision of the leader, which is logged and stored in the history if this turn is committed.
    public void decide(Decision decision) {
        decisions.add(decision);
    }

    /// Returns this turn's decisions, with the task replacements merged into one decision per service and reason.
    public List<Decision> decisions() {
        return decisions.toList();
    }

    /// Adds a plan's changes to the draft. The caller must schedule the plan's recheck time.
    public void apply(Plan plan) {
        for (Change change : plan.changes()) {
            draft.add(change);
        }
    }

    /// Returns an empty plan builder that is limited to the remaining capacity of this turn's batch.
    public Plan.Builder newPlan() {
        return new Plan.Builder(Math.max(0, limits.batchChanges() - draft.size() - extraWeight), now());
    }

    /// Counts a large object as several changes towards the batch size limit.
    ///
    /// @param bytes the size of the object's data; each whole KiB counts as one change
    public void countPayload(long bytes) {
        extraWeight += (int) Math.min(limits.batchChanges(), bytes >> 10);
    }

    /// Returns true if the batch has reached the size limit, so that further work must wait for the next turn.
    public boolean isFull() {
        return draft.size() + extraWeight >= limits.batchChanges();
    }

    /// Returns true if the batch has room for a change of the object, or already changes the object. Otherwise
    /// also requests an immediate next turn.
    public boolean hasRoomFor(Stored<?> object) {
        boolean taken = !isFull() || draft.hasChangeFor(object);
        postponed |= !taken;
        return taken;
    }

    /// Returns true if a change did not fit in this turn's batch, so that the next turn must follow immediately.
    public boolean hasPostponedWork() {
        return postponed;
    }
}
