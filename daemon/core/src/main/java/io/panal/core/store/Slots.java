package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Tracks the task counts and the occupied replica slots of each service. Immutable.
public final class Slots implements DerivedIndex<Slots> {
    /// The occupied slots and task counts of a service.
    ///
    /// @param taken the slots with a task that is not marked for removal; only for replicated services
    /// @param running the number of running tasks, including tasks that should stop
    /// @param live the number of tasks that are running or will run
    public record Count(UsedNumbers taken, int running, int live) {
        /// The counts of a service without tasks.
        static final Count NONE = new Count(UsedNumbers.NONE, 0, 0);

        /// Returns the service's counts after a task was created, changed or deleted.
        private Count withTaskChange(Optional<Task> previous, Optional<Task> next) {
            int inSlot = countDelta(previous, next, Slots::isInSlot);
            return new Count(
                    inSlot == 0
                            ? taken
                            : taken.adjust(
                                    next.or(() -> previous)
                                            .orElseThrow()
                                            .origin()
                                            .slot(),
                                    inSlot),
                    running + countDelta(previous, next, Slots::isRunning),
                    live + countDelta(previous, next, Task::isLive));
        }

        /// Returns 1 if the change makes the task match `counts`, -1 if the task no longer matches, and
        /// otherwise 0.
        private static int countDelta(Optional<Task> previous, Optional<Task> next, Predicate<Task> counts) {
            return (next.filter(counts).isPresent() ? 1 : 0)
                    - (previous.filter(counts).isPresent() ? 1 : 0);
        }
    }

    /// The index of a cluster state without tasks.
    static final Slots NONE = new Slots(PersistentStringMap.empty());

    /// The occupied replica slots and task counts of each service, by service id.
    private final PersistentStringMap<Count> services;

    private Slots(PersistentStringMap<Count> services) {
        this.services = services;
    }

    /// Returns a service's occupied replica slots and task counts; zero for an unknown service.
    Count of(Id<Service> service) {
        return services.find(service.value()).orElse(Count.NONE);
    }

    @Override
    public <T extends Stored<T>> Slots after(List<ObjectChange<T>> moves) {
        Map<String, Count> counts = new LinkedHashMap<>();
        for (ObjectChange<T> move : moves) {
            if (move.object() instanceof Task task) {
                recordTaskChange(
                        task.serviceId(),
                        move.previous().map(Task.class::cast),
                        move.next().map(Task.class::cast),
                        counts);
            }
        }
        return new Slots(
                services.with(counts, count -> count.equals(Count.NONE) ? Optional.empty() : Optional.of(count)));
    }

    /// Updates the service's entry in `counts` for a created, changed or deleted task.
    private void recordTaskChange(
            Id<Service> service, Optional<Task> previous, Optional<Task> next, Map<String, Count> counts) {
        if (previous.isPresent() && next.isPresent() && countsTheSame(previous.get(), next.get())) {
            return;
        }
        Count known = counts.get(service.value());
        counts.put(service.value(), (known == null ? of(service) : known).withTaskChange(previous, next));
    }

    /// Returns whether a task's update leaves the service's task counts unchanged. The task's service and slot are
    /// not compared, because neither ever changes.
    private static boolean countsTheSame(Task one, Task other) {
        return isInSlot(one) == isInSlot(other) && isRunning(one) == isRunning(other) && one.isLive() == other.isLive();
    }

    /// Returns whether a task occupies a replica slot: neither global nor marked for removal.
    private static boolean isInSlot(Task task) {
        return !task.isGlobal() && task.desiredState().compareTo(TaskState.REMOVE) < 0;
    }

    private static boolean isRunning(Task task) {
        return task.status().state() == TaskState.RUNNING;
    }
}
