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

/// One turn of the leader: all steps share its time and its draft of the next state.
public final class Turn {
    private final Draft draft;
    private final Moment moment;
    private final IdGenerator ids;
    private final Limits limits;
    private final TurnDecisions decisions = new TurnDecisions();
    private final List<TimeSlice> slices = new ArrayList<>();
    private boolean isAwaited;
    private int extraWeight;
    private CpuClock cpuClock = CpuClock.STOPPED;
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

    /// Whose input the turn works on, and who is therefore blamed if it fails.
    public sealed interface Suspect {
        record OfService(Id<Service> id) implements Suspect {}

        record OfNode(Id<Node> id) implements Suspect {}

        record OfRequest(long number) implements Suspect {}
    }

    public Turn(View base, Moment moment, IdGenerator ids, Limits limits) {
        this(base, moment, ids, limits, new Quarantine(), new ErrorGate());
    }

    public Turn(View base, Moment moment, IdGenerator ids, Limits limits, Quarantine quarantine, ErrorGate errorGate) {
        this.errorGate = errorGate;
        this.quarantine = quarantine;
        this.draft = new Draft(base, moment.now());
        this.moment = moment;
        this.ids = ids;
        this.limits = limits;
    }

    /// A turn that begins with this one's state, and whose changes can be thrown away.
    public Turn trial() {
        return new Turn(view(), moment, ids, limits, quarantine, errorGate);
    }

    /// Takes over all that a [#trial] has done. This turn must not have changed since the trial began.
    public void adopt(Turn trial) {
        draft.adopt(trial.draft);
        trial.decisions().forEach(decisions::add);
        extraWeight += trial.extraWeight;
        postponed |= trial.postponed;
    }

    /// The state with all changes so far.
    public View view() {
        return draft.view();
    }

    /// Includes these revisions' tasks in [#pendingTasks] even if they have found no address or no node before.
    public void retry(Collection<Id<Revision>> revisions) {
        retriedRevisions = revisions;
    }

    /// The tasks for which this turn seeks addresses and nodes, in the order of their ids.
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

    /// Leaves the tasks of these services out of [#pendingTasks].
    public void deferTasksOf(Set<Id<Service>> services) {
        deferredServices = services;
    }

    /// Runs some steps for which [#pendingTasks] has only the tasks of one service.
    public void runForTasksOf(Id<Service> service, Runnable steps) {
        waitingService = Optional.of(service);
        steps.run();
        waitingService = Optional.empty();
    }

    public void useCpuClock(CpuClock clock) {
        cpuClock = clock;
    }

    /// Starts a step's slice for the work of deployers.
    public TimeSlice newSlice() {
        slices.add(new TimeSlice(cpuClock));
        return slices.getLast();
    }

    /// Returns whether a step has used up its slice in this turn.
    public boolean hasSpentSlice() {
        return slices.stream().anyMatch(TimeSlice::isOver);
    }

    /// Notes that an administrator or a node waits for this turn. That is of no effect if work takes no time.
    public void markAwaited() {
        isAwaited = !cpuClock.equals(CpuClock.STOPPED);
    }

    public boolean isAwaited() {
        return isAwaited;
    }

    /// Returns whether the slices of this turn have together taken so long that no other may follow.
    public boolean hasRunLong() {
        return slices.stream()
                        .map(TimeSlice::spent)
                        .reduce(Duration.ZERO, Duration::plus)
                        .compareTo(TimeSlice.TURN_MAX)
                >= 0;
    }

    /// Each step asks this before it works for a service, and passes over one that is set aside.
    public boolean tryWorkOn(Id<Service> service) {
        boolean isAttended = !quarantine.contains(service) && serviceFilter.test(service);
        suspect = isAttended ? Optional.of(new Suspect.OfService(service)) : Optional.empty();
        return isAttended;
    }

    public void restrictToServices(Predicate<Id<Service>> services) {
        serviceFilter = services;
    }

    public void setSuspect(Suspect next) {
        suspect = Optional.of(next);
    }

    public void clearSuspect() {
        suspect = Optional.empty();
    }

    public Optional<Suspect> suspect() {
        return suspect;
    }

    public void recordStallEnd(Instant at) {
        stallEndedAt = at;
    }

    /// Returns when the leader last went on after a long turn or pause, in which nodes got no orders.
    public Instant stallEndedAt() {
        return stallEndedAt;
    }

    public void setReachableNodes(Predicate<Id<Node>> nodes) {
        reachableNodes = nodes;
    }

    /// Whether the leader is in touch with a node. The state calls a dead node ready for some more seconds.
    public boolean isReachable(Id<Node> node) {
        return reachableNodes.test(node);
    }

    public void useUnclaimed(UnclaimedVolumes reported) {
        unclaimed = reported;
    }

    /// Returns the volumes that nodes have reported beside the pinned ones; none while commands are applied.
    public UnclaimedVolumes unclaimed() {
        return unclaimed;
    }

    public ErrorGate errorGate() {
        return errorGate;
    }

    public Draft draft() {
        return draft;
    }

    public Instant now() {
        return draft.at();
    }

    /// Converts an old time stamp of the state to the present clock, so that waits that began with it keep their
    /// length.
    public Instant adjustForClockJumps(Instant stamp) {
        return moment.adjustForClockJumps(stamp);
    }

    /// What the leader's clock shows, for events at a time of day.
    public Instant wallTime() {
        return moment.wallTime();
    }

    /// When to run again for an event at the clock's time `wallTime`. The result may be slightly too early.
    public Instant wakeTimeFor(Instant wallTime) {
        return moment.wakeTimeFor(wallTime);
    }

    public Limits limits() {
        return limits;
    }

    public <T> Id<T> newId() {
        return ids.next();
    }

    public void put(Stored<?> object) {
        draft.put(object);
    }

    public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
        draft.delete(kind, id);
    }

    /// Notes a decision, which is logged and recorded if this turn is committed.
    public void decide(Decision decision) {
        decisions.add(decision);
    }

    /// Returns the decisions that the steps have noted, with one replacement for each service and reason.
    public List<Decision> decisions() {
        return decisions.toList();
    }

    public void apply(Plan plan) {
        for (Change change : plan.changes()) {
            draft.add(change);
        }
    }

    public Plan.Builder newPlan() {
        return new Plan.Builder(Math.max(0, limits.batchChanges() - draft.size() - extraWeight), now());
    }

    /// Counts a large object like several changes.
    ///
    /// @param bytes the size of its data; each whole KiB counts as one change
    public void countPayload(long bytes) {
        extraWeight += (int) Math.min(limits.batchChanges(), bytes >> 10);
    }

    /// Whether to leave the rest to the next turn.
    public boolean isFull() {
        return draft.size() + extraWeight >= limits.batchChanges();
    }

    /// Whether the turn may still change an object. If not, the next turn follows immediately.
    public boolean hasRoomFor(Stored<?> object) {
        boolean taken = !isFull() || draft.hasChangeFor(object);
        postponed |= !taken;
        return taken;
    }

    public boolean hasPostponedWork() {
        return postponed;
    }
}
