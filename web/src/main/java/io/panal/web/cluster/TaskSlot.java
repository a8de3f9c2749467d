package io.panal.web.cluster;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The tasks that have followed each other in one place of a service.
///
/// @param tasks newest first; not empty
record TaskSlot(List<ListedTask> tasks) {
    private static final Duration DEFAULT_RESTART_DELAY = Duration.ofSeconds(5);

    TaskSlot {
        tasks = tasks.stream().sorted(ListedTask.NEWEST_FIRST).toList();
    }

    /// @param service empty if it was removed
    static List<TaskSlot> of(JsonObject service, Collection<ListedTask> tasks) {
        // A job counts its slots from 0, which the API leaves out.
        boolean isNumbered = service.has("Spec.Mode.ReplicatedJob");
        Map<String, List<ListedTask>> slots = new LinkedHashMap<>();
        for (ListedTask task : tasks) {
            long number = task.json().number("Slot");
            slots.computeIfAbsent(
                            isNumbered || number > 0 ? Long.toString(number) : task.node(), _ -> new ArrayList<>())
                    .add(task);
        }
        return slots.values().stream().map(TaskSlot::new).toList();
    }

    /// The task that holds the slot or, without one, the newest.
    ListedTask head() {
        return tasks.stream().filter(ListedTask::isDesired).findFirst().orElse(tasks.getFirst());
    }

    /// Whether its last task has ended by itself, and the restart policy allows no other.
    boolean isGivenUp() {
        return !head().isDesired() && head().hasEndedByItself();
    }

    /// The same rule as in `panal service why`: two tasks in a row ended early, and none has run for a minute
    /// since.
    boolean isCrashLooping(Instant now) {
        ListedTask head = head();
        boolean isStable =
                head.hasState("running") && head.since().plus(Task.Timing.STABLE_RUN).isBefore(now);
        boolean isDone = head.hasState("complete") && head.json().text("DesiredState").equals("complete");
        return head.isDesired() && !isStable && !isDone && crashCount() > 1;
    }

    /// Whether the leader counts the crashes. Docker's does not, so only the tasks that it keeps can be counted.
    boolean hasLeaderCrashCount() {
        return head().json().has("CrashLoop");
    }

    /// How many tasks in a row ended early before the head.
    long crashCount() {
        return hasLeaderCrashCount() ? head().json().number("CrashLoop.Count") : crashedTasks().size();
    }

    /// The tasks before the head that ended early, back to the last stable run or update; newest first.
    List<ListedTask> crashedTasks() {
        ListedTask head = head();
        return tasks.stream()
                .dropWhile(task -> !task.id().equals(head.id()))
                .skip(1)
                .takeWhile(task -> task.hasEndedByItself()
                        && (hasLeaderCrashCount() || wasShortLived(task))
                        && task.json().tree("Spec").equals(head.json().tree("Spec")))
                .limit(hasLeaderCrashCount() ? crashCount() : Long.MAX_VALUE)
                .toList();
    }

    /// The API does not say when an ended task began to run, but it waited for the restart delay at least.
    private static boolean wasShortLived(ListedTask task) {
        String path = "Spec.RestartPolicy.Delay";
        Duration delay = task.json().has(path) ? Duration.ofNanos(task.json().number(path)) : DEFAULT_RESTART_DELAY;
        return task.hasState("rejected")
                || task.since().isBefore(task.createdAt().plus(delay).plus(Task.Timing.STABLE_RUN));
    }
}
