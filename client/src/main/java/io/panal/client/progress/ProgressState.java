package io.panal.client.progress;

import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.core.model.Label;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A snapshot of how many of a service's desired tasks run, and which tasks are missing.
///
/// @param running the number of tasks that run or have finished successfully
/// @param desired the number of tasks that should run
/// @param lacking the task history, newest first, of each slot or node that has no such task
/// @param failure the reason why the remaining tasks will never run; empty if the tasks may still start
public record ProgressState(long running, long desired, List<List<JsonObject>> lacking, String failure) {

    /// The failure message for a service whose command keeps exiting with status 0 and being restarted.
    private static final String RESTART_LOOP_MESSAGE =
            "its command ends with status 0, and the swarm starts it again and again: to"
                    + " run it once, write `restart: on-failure` in the compose file, or use `--restart-condition on-failure`";

    public ProgressState {
        lacking = List.copyOf(lacking);
    }

    /// Formats a service's task count, such as `2 of 3 tasks`. While an update is waiting, the text says
    /// `new tasks`, because the old tasks still serve but are not counted.
    public static String formatTaskCount(long running, long desired, JsonObject service) {
        boolean keepsOldTasks = service.has("Waits")
                && List.of("updating", "rollback_started").contains(service.text("UpdateStatus.State"));
        return running + " of " + desired + (keepsOldTasks ? " new tasks" : " tasks");
    }

    /// Computes the progress of a service or job from the tasks' states.
    ///
    /// @param tasks the tasks of the current spec, including terminated tasks
    /// @param activeNodes the ids of the nodes that are not down
    public static ProgressState of(JsonObject service, List<JsonObject> tasks, Set<String> activeNodes) {
        JsonObject mode = service.tree("Spec.Mode");
        if (mode.has("ReplicatedJob") || mode.has("GlobalJob")) {
            return ofJob(service, tasks);
        }
        Map<String, List<JsonObject>> places = groupBySlotOrNode(tasks, mode.has("Global"));
        // During an update, some nodes have no task of the current specification yet.
        long desired = mode.has("Global")
                ? Math.max(
                        service.number("ServiceStatus.DesiredTasks"),
                        places.values().stream()
                                .filter(ProgressState::isDesired)
                                .count())
                : mode.has("Replicated.Replicas") ? mode.number("Replicated.Replicas") : 1;
        long running = 0;
        List<List<JsonObject>> lacking = new ArrayList<>();
        String failure = pauseReason(service);
        for (List<JsonObject> place : places.values()) {
            boolean runs = place.stream()
                    .anyMatch(task -> TaskStateRanks.isRunning(task) && activeNodes.contains(task.text("NodeID")));
            if (runs || isFinished(place)) {
                running++;
            } else if (isDesired(place)) {
                lacking.add(place);
                failure = keepsCompleting(service, place) ? RESTART_LOOP_MESSAGE : failure;
            } else if (hasFailed(place)) {
                lacking.add(place);
                if (failure.isEmpty() && !awaitsUpdate(service, place.getFirst())) {
                    failure = "a task failed, and its restart policy allows no other";
                }
            }
        }
        if (running >= desired) {
            // Tasks that have failed their update with 5xx keep running.
            failure =
                    service.strings("Spec.Labels").containsKey(Label.UPDATE_MAX_5XX.key()) ? pauseReason(service) : "";
        }
        return new ProgressState(Math.min(running, desired), desired, lacking, failure);
    }

    /// Counts the replicas that have completed and will not be restarted; 0 for a job. [#running] includes these
    /// replicas.
    public static long countFinished(JsonObject service, List<JsonObject> tasks) {
        boolean isGlobal = service.has("Spec.Mode.Global");
        return isGlobal || service.has("Spec.Mode.Replicated")
                ? groupBySlotOrNode(tasks, isGlobal).values().stream()
                        .filter(ProgressState::isFinished)
                        .count()
                : 0;
    }

    /// Fetches the ids of the nodes that are not down. The state of tasks on the other nodes is unknown.
    public static Set<String> activeNodes(EngineClient engine) throws IOException {
        var active = new HashSet<String>();
        for (JsonObject node : engine.list(Operation.NODE_LIST)) {
            if (!node.text("Status.State").equals("down")) {
                active.add(node.text("ID"));
            }
        }
        return active;
    }

    /// Returns whether a global service, or a global job without a schedule, has no desired task on any node.
    public boolean hasNoEligibleNode(JsonObject service) {
        return desired == 0
                && (service.has("Spec.Mode.Global")
                        || (service.has("Spec.Mode.GlobalJob")
                                && !service.strings("Spec.Labels").containsKey(Label.SCHEDULE.key())));
    }

    /// Returns whether all desired tasks run or have finished, without a permanent failure.
    public boolean isDone() {
        return running >= desired && failure.isEmpty();
    }

    /// Returns whether a task was created before the current rolling update began. Such a task is left from an
    /// earlier attempt to deploy the same spec, and the current update retries that attempt.
    private static boolean awaitsUpdate(JsonObject service, JsonObject task) {
        return service.text("UpdateStatus.State").equals("updating")
                && service.has("UpdateStatus.StartedAt")
                && Instant.parse(task.text("CreatedAt"))
                        .isBefore(Instant.parse(service.text("UpdateStatus.StartedAt")));
    }

    /// Returns the state and message of a paused update or rollback; otherwise an empty string.
    private static String pauseReason(JsonObject service) {
        String state = service.text("UpdateStatus.State");
        boolean paused = state.equals("paused") || state.equals("rollback_paused");
        return paused ? state.replace('_', ' ') + ": " + service.text("UpdateStatus.Message") : "";
    }

    /// Computes a job's progress from the completed tasks of the current iteration. A scheduled job runs later,
    /// and counts as done.
    private static ProgressState ofJob(JsonObject service, List<JsonObject> tasks) {
        if (service.strings("Spec.Labels").containsKey(Label.SCHEDULE.key())) {
            return new ProgressState(0, 0, List.of(), "");
        }
        long iteration = service.number("JobStatus.JobIteration.Index");
        boolean isGlobal = service.has("Spec.Mode.GlobalJob");
        Map<String, List<JsonObject>> places = groupBySlotOrNode(
                tasks.stream()
                        .filter(task -> task.number("JobIteration.Index") == iteration)
                        .toList(),
                isGlobal);
        JsonObject job = service.tree("Spec.Mode.ReplicatedJob");
        long total = job.has("TotalCompletions") ? job.number("TotalCompletions") : 1;
        long desired = isGlobal ? places.size() : total;
        long completed = 0;
        List<List<JsonObject>> lacking = new ArrayList<>();
        String failure = "";
        for (List<JsonObject> place : places.values()) {
            if (place.stream().anyMatch(task -> TaskStateRanks.actualRank(task) == TaskStateRanks.COMPLETE)) {
                completed++;
            } else {
                lacking.add(place);
                boolean isOver =
                        place.stream().allMatch(task -> TaskStateRanks.actualRank(task) > TaskStateRanks.COMPLETE);
                failure = isOver ? "a task failed, and its restart policy allows no other" : failure;
            }
        }
        return new ProgressState(completed, desired, lacking, completed >= desired ? "" : failure);
    }

    /// Groups tasks by slot, or by node for a global service, with the newest task first in each group.
    private static Map<String, List<JsonObject>> groupBySlotOrNode(List<JsonObject> tasks, boolean isGlobal) {
        Map<String, List<JsonObject>> places = new TreeMap<>();
        for (JsonObject task : tasks) {
            if (TaskStateRanks.hasKnownStates(task)) {
                String place = isGlobal ? task.text("NodeID") : "%09d".formatted(task.number("Slot"));
                places.computeIfAbsent(place, _ -> new ArrayList<>()).add(task);
            }
        }
        Comparator<JsonObject> age = Comparator.comparing((JsonObject task) -> task.text("CreatedAt"));
        places.values().forEach(place -> place.sort(age.reversed()));
        return places;
    }

    /// Returns whether a run-once command seems to be restarted by mistake: the service sets no restart policy,
    /// and the slot's last two terminated tasks exited with 0. Compose would run the command once.
    ///
    /// One exit is not enough, because some programs exit once after setup. A service with an explicit restart
    /// condition or delay repeats on purpose.
    private static boolean keepsCompleting(JsonObject service, List<JsonObject> slotTasks) {
        List<JsonObject> ended = slotTasks.stream()
                .filter(task -> TaskStateRanks.actualRank(task) > TaskStateRanks.RUNNING)
                .limit(2)
                .toList();
        return service.tree("Spec.TaskTemplate.RestartPolicy").map().isEmpty()
                && ended.size() == 2
                && ended.stream().allMatch(task -> TaskStateRanks.actualRank(task) == TaskStateRanks.COMPLETE);
    }

    /// Returns whether a slot or node is supposed to run a task: some task there has the desired state `running`
    /// or earlier.
    private static boolean isDesired(List<JsonObject> slotTasks) {
        return slotTasks.stream().anyMatch(task -> TaskStateRanks.desiredRank(task) <= TaskStateRanks.RUNNING);
    }

    /// Returns whether the newest task of a slot or node has completed and will not be replaced.
    private static boolean isFinished(List<JsonObject> slotTasks) {
        return !isDesired(slotTasks) && TaskStateRanks.actualRank(slotTasks.getFirst()) == TaskStateRanks.COMPLETE;
    }

    /// Returns whether the newest task of a slot or node has failed or was rejected, and will not be replaced.
    private static boolean hasFailed(List<JsonObject> slotTasks) {
        return !isDesired(slotTasks)
                && (slotTasks.getFirst().text("Status.State").equals("failed")
                        || slotTasks.getFirst().text("Status.State").equals("rejected"));
    }
}
