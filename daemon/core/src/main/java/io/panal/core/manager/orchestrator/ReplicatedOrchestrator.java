package io.panal.core.manager.orchestrator;

import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeHome;
import io.panal.api.model.VolumeUse;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.UsedNumbers;
import io.panal.core.volume.AnonymousVolumes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Scales a replicated service up or down, so that the number of slots equals the replica count.
final class ReplicatedOrchestrator {
    /// A slot with the sort keys for a scale-down.
    ///
    /// @param idle whether the slot has no running task
    /// @param indexOnNode the slot's position among the service's slots on the same node, from 1
    private record RankedSlot(Slot slot, boolean idle, int indexOnNode) {}

    /// Orders replica slots for a scale-down, which removes slots from the end of the list. Slots that are not
    /// running are removed first, then slots on nodes with many tasks of the service.
    private static final Comparator<RankedSlot> KEEP_ORDER = Comparator.comparing(RankedSlot::idle)
            .thenComparingInt(RankedSlot::indexOnNode)
            .thenComparing(ranked -> ranked.slot().key());

    private ReplicatedOrchestrator() {}

    /// Plans creating or removing tasks until the service has `replicas` slots.
    static Plan reconcile(Service service, long replicas, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        UsedNumbers taken = turn.view().countOf(service.id()).taken();
        if (taken.count() < replicas) {
            addSlots(service, replicas - taken.count(), taken, turn, plan);
        } else if (taken.count() > replicas) {
            Collection<Slot> slots = Slot.of(turn.view().tasksOf(service.id())).values();
            boolean ownVolumes = VolumeUse.of(service, service.spec().taskTemplate(), 1).stream()
                    .anyMatch(use -> use.isOfSlot() || use.isExclusive());
            // Slots with data of their own are removed from the end, so that no load decides whose data stays in use.
            List<Slot> surplus = ownVolumes
                    ? slots.stream().skip(replicas).toList()
                    : chooseSlotsToRemove(slots, replicas, slotWithData(service, turn));
            PreStartHooks.markRevisionPrepared(service, turn.view(), plan);
            surplus.forEach(slot -> removeTasks(slot.tasks(), plan));
        }
        return plan.build();
    }

    /// Plans the tasks for new slots, using the lowest free slot numbers first, like Swarm.
    private static void addSlots(Service service, long missing, UsedNumbers taken, Turn turn, Plan.Builder plan) {
        long number = 0;
        for (int opened = 0; opened < missing && plan.hasRoom(); opened++) {
            number = taken.firstFree(number + 1, Integer.MAX_VALUE).orElseThrow();
            plan.put(Tasks.inSlot(turn, service, Slot.Key.of(Math.toIntExact(number)), TaskState.RUNNING));
        }
    }

    /// Returns the slot that has data in anonymous volumes, if any.
    private static Optional<Slot.Key> slotWithData(Service service, Turn turn) {
        return AnonymousVolumes.findHome(service.id(), turn.view())
                .filter(VolumeHome::hasData)
                .map(home -> Slot.Key.of(home.holder().slot()));
    }

    /// Returns the surplus slots of a scale-down to `replicas`. Prefers slots that are not running, then slots on
    /// nodes with many replicas.
    ///
    /// @param withData the slot that goes last, if any
    private static List<Slot> chooseSlotsToRemove(Collection<Slot> slots, long replicas, Optional<Slot.Key> withData) {
        NavigableMap<String, Integer> copies = new TreeMap<>();
        List<RankedSlot> ranked = new ArrayList<>();
        List<Slot> runningFirst = slots.stream()
                .sorted(Comparator.comparing(slot -> !slot.isRunning()))
                .toList();
        for (Slot slot : runningFirst) {
            int copy = slot.nodeId()
                    .map(node -> copies.merge(node.value(), 1, Integer::sum))
                    .orElse(Integer.MAX_VALUE);
            ranked.add(new RankedSlot(slot, !slot.isRunning(), copy));
        }
        return ranked.stream()
                .sorted(Comparator.<RankedSlot, Boolean>comparing(candidate ->
                                !withData.equals(Optional.of(candidate.slot().key())))
                        .thenComparing(KEEP_ORDER))
                .skip(replicas)
                .map(RankedSlot::slot)
                .toList();
    }

    /// Plans the permanent removal of tasks. Ended and unassigned tasks are deleted at once, and the others get
    /// the desired state `REMOVE`.
    static void removeTasks(Collection<Task> tasks, Plan.Builder plan) {
        for (Task task : tasks) {
            if (!plan.hasRoom()) {
                return;
            }
            if (task.isEnded() || !task.isAssigned()) {
                plan.delete(Kind.TASK, task.id());
            } else if (task.desiredState() != TaskState.REMOVE) {
                plan.put(task.withDesiredState(TaskState.REMOVE));
            }
        }
    }
}
