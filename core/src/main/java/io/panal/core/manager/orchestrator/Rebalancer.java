package io.panal.core.manager.orchestrator;

import io.panal.core.manager.scheduler.Balance;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Rebalance;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.ServiceSpec.UpdateConfig;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Carries out a service's [Rebalance] by the rules of its updates.
///
/// It keeps nothing between turns. It never changes the spec: if moved tasks fail, the failure
/// actions `pause` and `rollback` both end it, and the other tasks stay where they are.
public final class Rebalancer {
    private final Service service;
    private final Rebalance rebalance;
    private final View view;
    private final Instant now;
    private final Plan.Builder plan;
    private final Updater updater;
    private final Map<Integer, Rebalance.Move> moves = new TreeMap<>();
    private final NavigableSet<Id<Task>> leaving = new TreeSet<>();

    /// What a rebalance would do.
    ///
    /// @param staying why tasks of a service stay where they are, whether or not they are well placed
    public record Proposal(Balance.Moves moves, NavigableMap<Id<Service>, String> staying) {}

    private Rebalancer(Service service, Rebalance rebalance, Turn turn) {
        this.service = service;
        this.rebalance = rebalance;
        this.view = turn.view();
        this.now = turn.now();
        this.plan = turn.plan();
        for (Rebalance.Move move : rebalance.moves()) {
            moves.put(move.slot(), move);
            leaving.add(move.task());
        }
        this.updater = new Updater(service, turn, new Outdated(view, service, leaving), plan);
    }

    /// @param named the services whose tasks may move; empty for all
    public static Proposal propose(List<Id<Service>> named, View view) {
        NavigableMap<Id<Service>, List<Task>> movable = new TreeMap<>();
        NavigableMap<Id<Service>, String> staying = new TreeMap<>();
        for (Service service : view.services().all()) {
            boolean isReplicated = service.spec().mode() instanceof ServiceSpec.Mode.Replicated;
            if (named.isEmpty() ? !isReplicated : !named.contains(service.id())) {
                continue;
            }
            Optional<String> obstacle =
                    isReplicated ? obstacle(service, view) : Optional.of("only replicated services move");
            if (obstacle.isPresent()) {
                staying.put(service.id(), obstacle.get());
                continue;
            }
            Map<Boolean, List<Task>> byPin = Slot.of(view.tasksOf(service.id())).values().stream()
                    .filter(slot -> slot.desired().size() == 1 && slot.isRunning())
                    .map(slot -> slot.desired().getFirst())
                    .collect(Collectors.partitioningBy(task -> isPinned(task, view)));
            movable.put(service.id(), byPin.getOrDefault(false, List.of()));
            if (!byPin.getOrDefault(true, List.of()).isEmpty()) {
                staying.put(
                        service.id(), "it is pinned to its volumes; `panal volume move` moves a volume with its tasks");
            }
        }
        return new Proposal(Balance.of(movable, view), staying);
    }

    private static boolean isPinned(Task task, View view) {
        return !VolumeClaims.of(task, view).isEmpty();
    }

    private static Optional<String> obstacle(Service service, View view) {
        if (service.rebalanceUnderWay().isPresent()) {
            return Optional.of("an earlier rebalance still moves its tasks");
        }
        if (service.updateStatus()
                .filter(status -> status.completedAt().isEmpty())
                .isPresent()) {
            return Optional.of("its update has not completed");
        }
        return Dependencies.awaited(service, view)
                .map(Dependencies.Awaited::sentence)
                .map(reason -> "new tasks would not start: " + reason);
    }

    /// Begins the moves of [#propose].
    public static void begin(List<Id<Service>> named, Turn turn) {
        propose(named, turn.view())
                .moves()
                .byService()
                .forEach((id, moves) ->
                        turn.put(turn.view().services().require(id).rebalancing(Rebalance.started(moves, turn.now()))));
    }

    /// @param slots all slots of the service
    static Plan reconcile(Service service, Collection<Slot> slots, Turn turn) {
        if (service.rebalanceUnderWay().isEmpty()) {
            return Plan.NOTHING;
        }
        var rebalancer = new Rebalancer(service, service.rebalanceUnderWay().get(), turn);
        List<Slot> moving = slots.stream()
                .filter(slot -> rebalancer.moves.containsKey(slot.key().number()))
                .toList();
        if (Updater.isUnderWay(service) || Updater.isDue(service, slots, turn)) {
            rebalancer.end(moving, "an update of the service has begun");
        } else {
            rebalancer.advance(moving);
        }
        return rebalancer.plan.plan();
    }

    private void advance(List<Slot> slots) {
        UpdateConfig rules = service.spec().updateConfig().orElse(ServiceSpec.DEFAULT_UPDATE);
        Duration monitor = Updater.monitor(rules);
        List<Updater.Progress> tried = new ArrayList<>();
        List<Slot> left = new ArrayList<>();
        for (Slot slot : slots) {
            Updater.Progress progress = updater.progressOf(slot, rebalance.startedAt());
            if (progress.attempt().isPresent()) {
                tried.add(progress);
            } else if (canMove(slot)) {
                left.add(slot);
            }
        }
        Optional<String> failure = updater.decisiveFailure(rules, tried, moves.size())
                .map(task -> "task %s failed on its new node: %s"
                        .formatted(
                                task.id(),
                                task.status().err().isEmpty()
                                        ? task.status().message()
                                        : task.status().err()))
                .or(() -> left.isEmpty()
                        ? Optional.empty()
                        : Dependencies.awaited(service, view).map(Dependencies.Awaited::sentence));
        if (failure.isPresent() || (left.isEmpty() && updater.busy(tried, monitor) == 0)) {
            end(
                    slots,
                    failure.orElse(
                            tried.size() < slots.size() ? "tasks or nodes have changed since the plan was made" : ""));
            return;
        }
        slots.stream().filter(slot -> slot.desired().size() > 1).forEach(this::attend);
        long atOnce = rules.parallelism() == 0 ? Long.MAX_VALUE : rules.parallelism();
        long free = atOnce - updater.busy(tried, rules.delay().orElse(Duration.ZERO));
        for (int i = 0; i < left.size() && i < free && plan.hasRoom(); i++) {
            updater.replace(left.get(i), rules.order());
            // The next turn shows whether the new task has got a node.
            plan.askAt(now);
        }
    }

    /// Whether the planned task still runs, and the planned node still has room.
    private boolean canMove(Slot slot) {
        Rebalance.Move move = Objects.requireNonNull(moves.get(slot.key().number()));
        return slot.isRunning()
                && slot.desired().stream().allMatch(task -> task.id().equals(move.task()) && !isPinned(task, view))
                && Scheduler.fitsOn(
                        view.nodes().find(move.to()).stream().toList(),
                        view.revisions().require(service.revision()),
                        view);
    }

    /// In start-first order, stops the old task when the new one runs, or the new one if no node takes it.
    private void attend(Slot slot) {
        Task fresh = slot.desired().getLast();
        boolean isRefused = fresh.status().state() == TaskState.PENDING
                && !fresh.status().err().isEmpty();
        if ((isRefused || fresh.status().state() == TaskState.RUNNING) && plan.hasRoom()) {
            keepOne(slot);
        }
    }

    private void keepOne(Slot slot) {
        Task fresh = slot.desired().getLast();
        Task spare =
                fresh.status().state() == TaskState.RUNNING ? slot.desired().getFirst() : fresh;
        plan.put(spare.withDesiredState(TaskState.SHUTDOWN));
    }

    private void end(List<Slot> slots, String reason) {
        for (Slot slot : slots) {
            if (slot.desired().size() > 1
                    && leaving.contains(slot.desired().getFirst().id())
                    && plan.hasRoom()) {
                keepOne(slot);
            }
        }
        if (plan.hasRoom()) {
            plan.put(service.rebalancing(rebalance.ended(reason)));
        }
    }
}
