package io.panal.simulator;

import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Checks the disruption budget: no batch stops or pauses a ready task while the service already lacks as many
/// tasks as `io.panal.max-unavailable` allows.
///
/// The count is independent of the leader's budget code.
final class BudgetInvariant {
    private BudgetInvariant() {}

    /// Throws [InvariantViolation] if a committed batch stops or pauses a ready task beyond the service's
    /// `io.panal.max-unavailable` limit.
    static void check(View before, Batch batch, View after) {
        for (Service service : after.services().all()) {
            Optional<Integer> limit = service.spec().maxUnavailable();
            if (limit.isEmpty()) {
                continue;
            }
            for (Task task : after.tasksOf(service.id())) {
                if (isDisrupted(task, before, after)
                        && countOtherUnavailable(task, service, batch, after) >= limit.get()) {
                    throw new InvariantViolation("the budget holds: %s.%s was taken away at %s"
                            .formatted(service.spec().name(), task.slotName(), batch.at()));
                }
            }
        }
    }

    /// Returns whether a commit's change to a task counts against the service's disruption budget. The change
    /// counts if a ready task is shut down, or may now be paused for a volume operation. Exempt are a task that a
    /// user's scale-down removes, and a task whose replacement is ready.
    private static boolean isDisrupted(Task task, View before, View after) {
        Optional<Task> previous = before.tasks().find(task.id()).filter(Task::isDesired);
        if (previous.isEmpty() || !isReadyOnLiveNode(task, after)) {
            return false;
        }
        if (task.isDesired()) {
            return mayBePaused(task, after) && !mayBePaused(previous.get(), before);
        }
        return task.desiredState() == TaskState.SHUTDOWN
                && after.tasksOf(task.serviceId()).stream()
                        .noneMatch(other -> other.slotName().equals(task.slotName())
                                && other.isDesired()
                                && isReadyOnLiveNode(other, after));
    }

    /// Counts the service's unavailable replicas other than `disruptedTask`. A replica is available after being
    /// ready for the update monitor period.
    private static long countOtherUnavailable(Task disruptedTask, Service service, Batch batch, View view) {
        Duration monitor = service.spec()
                .updateConfig()
                .flatMap(ServiceSpec.UpdateConfig::monitor)
                .orElse(Duration.ofSeconds(5));
        List<Task> others = view.tasksOf(service.id()).stream()
                .filter(task -> !task.slotName().equals(disruptedTask.slotName()))
                .toList();
        long ready = others.stream()
                .filter(task -> task.isDesired() && isReadyOnLiveNode(task, view) && !mayBePaused(task, view))
                .filter(task ->
                        !task.pace().runningSince().orElseThrow().plus(monitor).isAfter(batch.at()))
                .map(Task::slotName)
                .distinct()
                .count();
        long desired = disruptedTask.isGlobal()
                ? others.stream().map(Task::slotName).distinct().count()
                : service.spec().replicas() - 1;
        return desired - ready;
    }

    private static boolean isReadyOnLiveNode(Task task, View view) {
        return task.status().isReady()
                && task.nodeId()
                        .flatMap(view.nodes()::find)
                        .filter(node -> !node.isDown())
                        .isPresent();
    }

    /// Returns whether an operation on any of the task's volumes is allowed to pause the task.
    private static boolean mayBePaused(Task task, View view) {
        return VolumeClaims.of(task, view).stream().anyMatch(Volume::mayPause);
    }
}
