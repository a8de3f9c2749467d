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

/// The task history of one slot of a service, or of one node for a global service.
///
/// @param tasks the tasks, newest first; never empty
record TaskSlot(List<ListedTask> tasks) {
    /// Docker's delay before restarting a task whose restart policy sets no delay.
    private static final Duration DEFAULT_RESTART_DELAY = Duration.ofSeconds(5);

    TaskSlot {
        tasks = tasks.stream().sorted(ListedTask.NEWEST_FIRST).toList();
    }

    /// Groups a service's tasks by slot number, or by node for a global service.
    ///
    /// @param service the service; an empty object if the service was removed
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

    /// Returns the slot's current task: the newest task that should run, or else the newest task.
    ListedTask head() {
        return tasks.stream().filter(ListedTask::isDesired).findFirst().orElse(tasks.getFirst());
    }

    /// Returns whether the slot's last task has exited without being stopped, and the restart policy allows no
    /// replacement.
    boolean isGivenUp() {
        return !head().isDesired() && head().hasEndedByItself();
    }

    /// Returns whether the slot is in a crash loop: two consecutive tasks exited early, and no task has since run
    /// for a minute. `panal service why` uses the same rule.
    boolean isCrashLooping(Instant now) {
        ListedTask head = head();
        boolean isStable = head.hasState("running")
                && head.since().plus(Task.Timing.STABLE_RUN).isBefore(now);
        boolean isDone =
                head.hasState("complete") && head.json().text("DesiredState").equals("complete");
        return head.isDesired() && !isStable && !isDone && crashCount() > 1;
    }

    /// Returns whether the leader reports the slot's crash count. Docker's leader does not, so only the retained
    /// tasks can be counted there.
    boolean hasLeaderCrashCount() {
        return head().json().has("CrashLoop");
    }

    /// Returns the number of consecutive tasks that exited early before the current task.
    long crashCount() {
        return hasLeaderCrashCount()
                ? head().json().number("CrashLoop.Count")
                : crashedTasks().size();
    }

    /// Returns the current task's predecessors that exited early, newest first, back to the last stable run or
    /// spec change.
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

    /// Returns whether a terminated task was rejected, or ran too briefly to count as stable.
    ///
    /// The API omits a terminated task's start time, so the start is estimated as the creation time plus the
    /// restart delay.
    private static boolean wasShortLived(ListedTask task) {
        String path = "Spec.RestartPolicy.Delay";
        Duration delay = task.json().has(path) ? Duration.ofNanos(task.json().number(path)) : DEFAULT_RESTART_DELAY;
        return task.hasState("rejected")
                || task.since().isBefore(task.createdAt().plus(delay).plus(Task.Timing.STABLE_RUN));
    }
}
