package io.panal.core.manager.turn;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.decision.Decision;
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
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// One pass of the leader's reconciliation loop, committed as one Raft batch. All steps share the turn's time and
/// the draft of the next cluster state.
public final class Turn {
    /// The uncommitted changes of this turn, on top of the base cluster state.
    private final Draft draft;
    /// The time of this turn, with the recent clock jumps.
    private final Moment moment;
    /// Generates the IDs of new objects.
    private final IdGenerator ids;
    /// The manager's timeouts and limits, including the batch size of this turn.
    private final Limits limits;
    /// The leader's decisions in this turn, such as rollbacks, which are logged after the commit.
    private final TurnDecisions decisions = new TurnDecisions();
    /// The CPU time slices that this turn has started for deployers' work.
    private final List<TimeSlice> slices = new ArrayList<>();
    /// Is true if an administrator or a node is waiting for this turn to end.
    private boolean isAwaited;
    /// The additional cost of large objects, which counts towards the limit on changes per Raft batch. Each KiB
    /// counts as one more change.
    private int extraWeight;
    /// Measures the CPU time spent on deployers' work.
    private CpuClock cpuClock = CpuClock.STOPPED;
    /// Restricts scheduling to one service's tasks while [#runForTasksOf] runs; empty otherwise.
    private Optional<Id<Service>> waitingService = Optional.empty();
    /// The services whose tasks are scheduled separately, and are left out of [#pendingTasks].
    private Set<Id<Service>> deferredServices = Set.of();
    /// Is true if a change did not fit in the Raft batch, so that another turn must follow at once.
    private boolean postponed;
    /// Selects the pending tasks for which this turn retries a failed address allocation or scheduling, by the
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
    /// The time from which the leader has listened to the nodes without a break.
    private Instant activeSince = Instant.EPOCH;
    /// Selects the services on which this turn may work; by default all.
    private Predicate<Id<Service>> serviceFilter = _ -> true;
    /// The nodes' reports about existing local volumes that the swarm has not assigned to a node.
    private UnclaimedVolumes unclaimed = new UnclaimedVolumes();
    /// Validates a spec that the leader restores by itself.
    private BiFunction<Service, Turn, Optional<String>> admission = (_, _) -> Optional.empty();

    /// The service, node or request to blame if a turn throws an exception. The leader then skips the service,
    /// ends the node's session, or rejects the request.
    public sealed interface Suspect {
        /// Attributes an exception to a service, which the leader then quarantines.
        record OfService(Id<Service> id) implements Suspect {}

        /// Attributes an exception to a node's report; the leader then ends the node's session.
        record OfNode(Id<Node> id) implements Suspect {}

        /// Attributes an exception to a client's request, which the leader then rejects.
        record OfRequest(long number) implements Suspect {}
    }

    /// Creates a standalone turn on the cluster state `base`, with no quarantined services and no traffic
    /// statistics.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits) {
        this(base, moment, ids, limits, new Quarantine(), new ErrorGate());
    }

    /// Creates a turn that starts from the cluster state `base`, with no changes yet.
    public Turn(View base, Moment moment, IdGenerator ids, Limits limits, Quarantine quarantine, ErrorGate errorGate) {
        this.errorGate = errorGate;
        this.quarantine = quarantine;
        this.draft = new Draft(base, moment.now());
        this.moment = moment;
        this.ids = ids;
        this.limits = limits;
    }

    /// Returns a scratch copy of this turn, for trying out changes. The copy's changes are discarded unless passed
    /// to [#adopt].
    public Turn trial() {
        return new Turn(view(), moment, ids, limits, quarantine, errorGate);
    }

    /// Merges the changes and decisions of a scratch copy from [#trial] into this turn. This turn must not have
    /// changed since the copy was made.
    public void adopt(Turn trial) {
        draft.adopt(trial.draft);
        trial.decisions().forEach(decisions::add);
        extraWeight += trial.extraWeight;
        postponed |= trial.postponed;
    }

    /// Returns the cluster state including the uncommitted changes of this turn.
    public View view() {
        return draft.view();
    }

    /// Retries the tasks of these service revisions for which address allocation or scheduling has failed, by
    /// including the tasks in [#pendingTasks].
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
        Collection<Task> all = view().queues().tasksWaiting(retriedRevisions);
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

    /// Sets the checks behind [#findRefusal].
    public void useAdmission(BiFunction<Service, Turn, Optional<String>> checks) {
        admission = checks;
    }

    /// Returns why a user's request could not give a service this spec now; empty if it could.
    public Optional<String> findRefusal(Service service) {
        return admission.apply(service, this);
    }

    /// Sets the clock that measures the CPU time spent on deployers' work. By default, work takes no time.
    public void useCpuClock(CpuClock clock) {
        cpuClock = clock;
    }

    /// Starts a CPU time budget that limits how long one reconciliation step may work for deployers.
    public TimeSlice newSlice() {
        slices.add(new TimeSlice(cpuClock));
        return slices.getLast();
    }

    /// Returns true if any step of this turn has used up the CPU time allowed for deployers' work.
    public boolean hasSpentSlice() {
        return slices.stream().anyMatch(TimeSlice::isOver);
    }

    /// Marks this turn as urgent, because an administrator or a node is waiting for the result. Work for deployers
    /// should then yield. Has no effect in simulations ([CpuClock#STOPPED]).
    public void markAwaited() {
        isAwaited = !cpuClock.equals(CpuClock.STOPPED);
    }

    /// Returns true if an administrator or a node is waiting for this turn to end.
    public boolean isAwaited() {
        return isAwaited;
    }

    /// Returns true if this turn has used up its total CPU time budget for deployers' work. No further such work
    /// may start in this turn.
    public boolean hasRunLong() {
        return slices.stream()
                        .map(TimeSlice::spent)
                        .reduce(Duration.ZERO, Duration::plus)
                        .compareTo(TimeSlice.TURN_MAX)
                >= 0;
    }

    /// Returns whether this turn may process a service; false if the service is quarantined or filtered out. If
    /// true, any later exception is attributed to this service. Each reconciliation step must call this method
    /// before working on a service, and skip the service on false.
    public boolean tryWorkOn(Id<Service> service) {
        boolean isAttended = !quarantine.contains(service) && serviceFilter.test(service);
        suspect = isAttended ? Optional.of(new Suspect.OfService(service)) : Optional.empty();
        return isAttended;
    }

    /// Returns whether a service that mounts the volume is set aside or on probation. No step may then move the
    /// volume or fail it over, because the service might not start afterwards.
    public boolean isVolumeSetAside(String name) {
        return view().mounts().usersOf(name).stream().anyMatch(user -> quarantine.isInDoubt(user.service()));
    }

    /// Returns whether this turn may process a volume, as [#tryWorkOn] does for a service.
    public boolean tryWorkOnVolume(String name) {
        clearSuspect();
        return !isVolumeSetAside(name)
                && view().mounts().usersOf(name).stream().allMatch(user -> tryWorkOn(user.service()));
    }

    /// Records the services that this turn has examined. A full batch may lack some of their changes, so those on
    /// probation are then examined again.
    public void recordExamined(List<Id<Service>> services, Agenda agenda) {
        if (isFull()) {
            services.stream().filter(quarantine::isInDoubt).forEach(agenda::wake);
        }
        quarantine.recordExamined(isFull() ? List.of() : services);
    }

    /// Makes this turn skip the services that do not match the predicate.
    public void restrictToServices(Predicate<Id<Service>> services) {
        serviceFilter = services;
    }

    /// Records the service, node or request that this turn is now processing, so that an exception can be blamed
    /// on that source.
    public void setSuspect(Suspect next) {
        suspect = Optional.of(next);
    }

    /// Marks the end of the work on a particular service, node or request, so that a later exception in this turn
    /// is not blamed on that object.
    public void clearSuspect() {
        suspect = Optional.empty();
    }

    /// Returns the service, node or request that is being processed. If the turn throws an exception, the leader
    /// attributes the failure to that object and isolates the object.
    public Optional<Suspect> suspect() {
        return suspect;
    }

    /// Sets the time that [#activeSince] returns.
    public void recordActiveSince(Instant at) {
        activeSince = at;
    }

    /// Returns when the leader began its term, or resumed after a stall.
    public Instant activeSince() {
        return activeSince;
    }

    /// Sets the time at which the leader's last stall ended; see [#stallEndedAt].
    public void recordStallEnd(Instant at) {
        stallEndedAt = at;
    }

    /// Returns when the leader last resumed after a long turn or a pause, during which nodes received no updates.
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

    /// Gives this turn the nodes' reports about local volumes that the swarm has not assigned to a node.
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

    /// Returns the mutable set of this turn's uncommitted changes, on top of the base state.
    public Draft draft() {
        return draft;
    }

    /// Returns the timestamp of this turn, which is constant during the turn and never runs backwards.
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

    /// Returns the manager's limits and timeouts, with the Raft batch size of this turn.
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
    /// this turn is committed.
    public void decide(Decision decision) {
        decisions.add(decision);
    }

    /// Returns the leader's decisions in this turn, with the task replacements merged into one decision per
    /// service and reason.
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
    /// next turn.
    public boolean isFull() {
        return draft.size() + extraWeight >= limits.batchChanges();
    }

    /// Returns whether a change to the object still fits into this turn's Raft entry. An already changed object
    /// always fits. If the change does not fit, requests another pass at once.
    public boolean hasRoomFor(Stored<?> object) {
        boolean taken = !isFull() || draft.hasChangeFor(object);
        postponed |= !taken;
        return taken;
    }

    /// Returns true if a change did not fit in the Raft batch, so that the next turn must follow immediately.
    public boolean hasPostponedWork() {
        return postponed;
    }
}
