package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Change;
import io.panal.core.store.Table;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs all orchestration steps for one service in a turn: restarts, scaling, updates and cleanup.
///
/// Only the changed slots are examined, plus the slots that the [Rollout] selects during an update. A rebalance
/// and a scheduled job need all slots. Tasks are regrouped into slots only after a step has changed the state.
public final class ServiceReconciler {
    /// The ID of the service being reconciled.
    private final Id<Service> id;
    /// The current turn, which collects the state changes.
    private final Turn turn;
    /// The leader's work queue, in which services and slots are scheduled for later passes.
    private final Agenda agenda;
    /// The slot states of all running rolling updates, cached between turns.
    private final Rollouts rollouts;
    /// Is true if a rebalance is moving the service's tasks, so that all slots must be examined.
    private final boolean isRebalancing;

    /// The cached progress of each replica slot in the current rolling update. Present only if this turn examines
    /// a subset of the slots.
    private Optional<Rollout> rollout;

    /// The slots and nodes of the service that this turn examines.
    private Agenda.Scope scope;
    /// The cluster state from which `tasks` and `slots` were computed, for detecting when both are stale.
    private View groupedView;
    /// The service's tasks that this turn examines.
    private List<Task> tasks;
    /// The examined tasks, grouped by replica slot.
    private NavigableMap<Slot.Key, Slot> slots;

    private ServiceReconciler(Agenda.Scope scope, Turn turn, Agenda agenda, Rollouts rollouts) {
        this.id = scope.service();
        this.turn = turn;
        this.agenda = agenda;
        this.rollouts = rollouts;
        Service service = turn.view().services().require(id);
        this.isRebalancing = service.rebalanceUnderWay().isPresent();
        boolean isInParts = !scope.whole()
                && !isRebalancing
                && service.spec().extensions().schedule().isEmpty();
        // Tasks that follow another service become outdated without a change of their own.
        var taken = rollouts.take(id);
        boolean continues = taken.isPresent()
                && isInParts
                && Updater.isUnderWay(service)
                && !Dependencies.restartsWithDependency(service);
        this.rollout = continues ? taken : Optional.empty();
        this.scope = isInParts && (rollout.isPresent() || !Updater.isUnderWay(service)) ? scope : scope.withAllSlots();
        this.groupedView = turn.view();
        this.tasks = tasksInScope(this.scope, groupedView);
        this.slots = Slot.of(tasks);
    }

    /// Reconciles the selected slots of a service, and adds the changes to the current pass. For a deleted
    /// service, removes the remaining tasks and revisions.
    public static void reconcile(Agenda.Scope scope, Turn turn, Agenda agenda, Rollouts rollouts) {
        Id<Service> id = scope.service();
        if (turn.view().services().find(id).isEmpty()) {
            var _ = rollouts.take(id);
            turn.apply(orphanTasksOfDeletedNodes(tasksInScope(scope, turn.view()), turn));
            Plan.Builder end = turn.newPlan();
            ReplicatedOrchestrator.removeTasks(tasksInScope(scope, turn.view()), end);
            Plan ending = end.build();
            turn.apply(ending);
            ending.askAgain().ifPresent(at -> {
                agenda.markDirty(id);
                agenda.recheckAt(id, at);
            });
            turn.apply(Reaper.deleteUnusedRevisions(id, turn));
            turn.apply(VolumeHomes.delete(id, turn));
            return;
        }
        new ServiceReconciler(scope, turn, agenda, rollouts).runSteps();
    }

    /// One orchestration step for a service, such as scaling or updating.
    private interface Step {
        /// Returns the step's planned changes for the service and the examined slots.
        Plan reconcile(Service service, NavigableMap<Slot.Key, Slot> slots);
    }

    /// Runs the service's orchestration steps in order, including restarts, scaling, rebalancing, the rolling
    /// update and cleanup.
    private void runSteps() {
        runStep((_, _) -> retainScopeForRecheck(orphanTasksOfDeletedNodes(tasks, turn)));
        runStep((service, _) -> retainScopeForRecheck(FencedSlots.reconcile(service, tasks, turn)));
        runStep((service, _) -> Schedules.reconcile(service, turn));
        runStep((service, present) -> {
            var budget = DisruptionBudget.of(service, turn);
            return planEachSlot(
                    present, (restarts, slot, plan) -> restarts.replaceEndedTasks(service, slot, budget, plan));
        });
        runStep(this::reconcileTaskCount);
        widenScopeIfUpdateDue();
        if (isRebalancing) {
            runStep((service, present) -> retainScopeForRecheck(Rebalancer.reconcile(service, present.values(), turn)));
        }
        runStep(this::reconcileUpdate);
        runStep((service, _) -> Rebalancer.spreadMembers(service, turn));
        Dependencies.dependentsToRestart(turn.view().services().require(id), turn)
                .forEach(agenda::wake);
        runStep((service, present) ->
                planEachSlot(present, (restarts, slot, plan) -> restarts.promote(service, slot, plan)));
        runStep((service, _) -> retainScopeForRecheck(StorageRecords.reconcile(service, tasks, turn)));
        runStep((service, _) -> VolumeHomes.reconcile(service, turn));
        runStep((service, _) -> retainScopeForRecheck(Revisions.recordResponse(service, tasks, turn)));
        runStep((service, now) -> retainScopeForRecheck(Reaper.reconcile(service.id(), tasks, now.values(), turn)));
        runStep((service, _) -> Reaper.deleteUnusedRevisions(service.id(), turn));
    }

    /// Plans marking the remaining tasks of deleted nodes as orphaned. The Raft batch that deletes a node may lack
    /// room for all tasks.
    private static Plan orphanTasksOfDeletedNodes(List<Task> tasks, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        Table<Node> nodes = turn.view().nodes();
        for (Task task : tasks) {
            if (!task.isEnded()
                    && !task.isLeased()
                    && task.nodeId().filter(node -> nodes.find(node).isEmpty()).isPresent()
                    && plan.hasRoom()) {
                plan.put(task.markOrphaned(turn.now()));
            }
        }
        return plan.build();
    }

    /// Runs one part of the service's reconciliation, such as restarts or scaling, on the latest cluster state.
    /// Applies the planned changes, and schedules any requested recheck.
    private void runStep(Step step) {
        if (groupedView != turn.view()) {
            regroupSlots();
        }
        Plan plan = step.reconcile(turn.view().services().require(id), slots);
        if (rollout.isPresent()) {
            plan.changes().forEach(this::extendScope);
        }
        turn.apply(plan);
        plan.askAgain().ifPresent(at -> agenda.recheckAt(id, at));
    }

    /// Widens the set of slots that this reconciliation examines, so that later steps see a planned change. A
    /// task's change adds the task's slot. A change of the service, such as an update's end, adds all slots.
    private void extendScope(Change change) {
        if (change instanceof Change.Put(Task task)) {
            scope.add(task);
        } else if (change instanceof Change.Put(Service _)) {
            scope = scope.withAllSlots();
        } else if (change instanceof Change.Delete(String kind, String gone)
                && groupedView.find(kind, gone).orElse(null) instanceof Task task) {
            scope.add(task);
        }
    }

    /// Reloads the tasks being reconciled from the latest cluster state, and groups the tasks by replica slot.
    private void regroupSlots() {
        groupedView = turn.view();
        tasks = tasksInScope(scope, groupedView);
        slots = Slot.of(tasks);
    }

    /// Returns the service's tasks in the slots and on the nodes that `scope` selects.
    private static List<Task> tasksInScope(Agenda.Scope scope, View view) {
        if (scope.whole()) {
            return List.copyOf(view.tasksOf(scope.service()));
        }
        List<Task> tasks = new ArrayList<>();
        slotKeysInScope(scope).forEach(key -> tasks.addAll(view.tasksIn(scope.service(), key.number(), key.node())));
        return tasks;
    }

    /// Returns the replica slots that `scope` selects for reconciliation. A slot is identified by number, or by
    /// node for a global service.
    private static Stream<Slot.Key> slotKeysInScope(Agenda.Scope scope) {
        return Stream.concat(
                scope.nodes().stream().map(node -> new Slot.Key(Task.Origin.GLOBAL, node.value(), 0)),
                scope.slots().stream().map(Slot.Key::of));
    }

    /// Returns the nodes on which a global service is examined, sorted by ID.
    private Collection<Node> nodesInScope() {
        Table<Node> all = turn.view().nodes();
        return scope.whole()
                ? all.all()
                : scope.nodes().stream()
                        .flatMap(node -> all.find(node).stream())
                        .toList();
    }

    /// Includes all of the service's replica slots in this reconciliation if a rolling update must start, because
    /// the start needs all slots.
    private void widenScopeIfUpdateDue() {
        Service service = turn.view().services().require(id);
        if (!scope.whole() && !Jobs.isJob(service) && Updater.isDue(service, updatableSlots(service, slots), turn)) {
            scope = scope.withAllSlots();
            regroupSlots();
        }
    }

    /// A callback that plans task changes, such as a restart, for one replica slot of a service.
    private interface SlotAction {
        /// Adds the action's changes for one slot to `plan`.
        void apply(Restarts restarts, Slot slot, Plan.Builder plan);
    }

    /// Runs an action for each slot, and returns the combined plan. Only the slots that request a recheck are
    /// examined again later.
    private Plan planEachSlot(NavigableMap<Slot.Key, Slot> examinedSlots, SlotAction action) {
        Plan.Builder plan = turn.newPlan();
        Restarts restarts = new Restarts(turn.view(), turn);
        for (Slot slot : examinedSlots.values()) {
            int recheckCount = plan.recheckCount();
            action.apply(restarts, slot, plan);
            if (plan.recheckCount() > recheckCount) {
                agenda.markDirty(slot.newest());
            }
        }
        return plan.build();
    }

    /// Ensures that a recheck requested by the plan covers the same replica slots again, by keeping these slots in
    /// the leader's work queue. Returns `plan`.
    private Plan retainScopeForRecheck(Plan plan) {
        if (plan.askAgain().isPresent()) {
            agenda.markDirty(scope);
        }
        return plan;
    }

    /// Plans creating and removing tasks as the service's mode requires: replicated, global or job.
    private Plan reconcileTaskCount(Service service, NavigableMap<Slot.Key, Slot> present) {
        return switch (service.spec().mode()) {
            case Mode.Replicated replicated -> ReplicatedOrchestrator.reconcile(service, replicated.count(), turn);
            case Mode.Global _ ->
                retainScopeForRecheck(GlobalOrchestrator.reconcile(service, present, nodesInScope(), turn));
            case Mode.ReplicatedJob job ->
                retainScopeForRecheck(
                        scope.whole()
                                ? Jobs.reconcileReplicated(service, job, turn)
                                : Jobs.reconcileReplicatedByCounts(service, job, turn));
            case Mode.GlobalJob _ -> retainScopeForRecheck(Jobs.reconcileGlobal(service, tasks, nodesInScope(), turn));
        };
    }

    /// Plans the start or the next step of the service's rolling update, and maintains the cached slot states.
    /// Does nothing for jobs.
    private Plan reconcileUpdate(Service service, NavigableMap<Slot.Key, Slot> present) {
        // Jobs are not updated; they run again.
        if (Jobs.isJob(service)) {
            return Plan.NOTHING;
        }
        if (!Updater.isUnderWay(service)) {
            return retainScopeForRecheck(
                    Updater.reconcile(service, updatableSlots(service, present), new Rollout(), turn));
        }
        Rollout others = rollout.orElseGet(Rollout::new);
        if (rollout.isPresent()) {
            slotKeysInScope(scope).forEach(others::remove);
            others.takeNext(Updater.pendingSlotsToRead(service, turn)).forEach(this::extendScope);
            regroupSlots();
        }
        Plan plan = Updater.reconcile(service, updatableSlots(service, slots), others, turn);
        rollouts.put(id, others);
        return plan;
    }

    /// Includes another replica (task slot) of the service in the current turn.
    private void extendScope(Slot.Key key) {
        if (key.isGlobal()) {
            scope.nodes().add(new Id<>(key.node()));
        } else {
            scope.slots().add(key.number());
        }
    }

    /// Returns the replica slots in which a rolling update may start new tasks. For a global service, only the
    /// slots on eligible nodes qualify.
    private Collection<Slot> updatableSlots(Service service, NavigableMap<Slot.Key, Slot> present) {
        return service.spec().mode() instanceof Mode.Global
                ? GlobalOrchestrator.updatableSlots(service, present, nodesInScope(), turn.view())
                : present.values();
    }
}
