package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Displays the progress of a replicated job: the numbers of completed and active tasks, and a line for each task.
final class JobProgress implements ServiceProgress {
    private final ProgressDisplay display;
    /// The `JobIteration` index of the watched run. Tasks of other runs are ignored.
    private final long iteration;
    private final long maxConcurrent;
    /// The number of tasks that must complete for the job to finish.
    private final long totalCompletions;
    /// Records whether the initial progress lines have been drawn.
    private boolean started;

    JobProgress(ProgressDisplay display, JsonObject service) {
        this.display = display;
        this.iteration = service.number("JobStatus.JobIteration.Index");
        this.maxConcurrent = service.number("Spec.Mode.ReplicatedJob.MaxConcurrent");
        this.totalCompletions = service.number("Spec.Mode.ReplicatedJob.TotalCompletions");
    }

    @Override
    public boolean update(JsonObject service, List<JsonObject> tasks, Set<String> activeNodes, boolean rollback) {
        if (!started) {
            started = true;
            showOverallProgress(0, 0);
            for (long i = 1; i <= totalCompletions && totalCompletions <= TASK_LINES_MAX; i++) {
                display.updateLine(i + "/" + totalCompletions, " ");
            }
        }
        int active = 0;
        int completed = 0;
        for (Map.Entry<Long, JsonObject> entry : tasksBySlot(tasks).entrySet()) {
            JsonObject task = entry.getValue();
            if (totalCompletions <= TASK_LINES_MAX) {
                TaskStateRanks.showTask(display, entry.getKey() + 1 + "/" + totalCompletions, task, true);
            }
            active += TaskStateRanks.actualRank(task) < TaskStateRanks.COMPLETE ? 1 : 0;
            completed += TaskStateRanks.actualRank(task) == TaskStateRanks.COMPLETE ? 1 : 0;
        }
        showOverallProgress(active, completed);
        return completed == totalCompletions;
    }

    /// Selects one task of the job's current run per slot number.
    private Map<Long, JsonObject> tasksBySlot(List<JsonObject> tasks) {
        Stream<JsonObject> ours = tasks.stream()
                .filter(task -> task.has("JobIteration") && task.number("JobIteration.Index") == iteration);
        return TaskStateRanks.selectOnePerKey(ours, task -> task.number("Slot"), TaskStateRanks.BY_STATE);
    }

    private void showOverallProgress(int active, int completed) {
        String done = padLeft(completed, Long.toString(totalCompletions).length());
        display.updateBar(
                "job progress", done + " out of " + totalCompletions + " complete", completed, totalCompletions);
        int digits = Long.toString(maxConcurrent).length();
        long desired = Math.min(totalCompletions - completed, maxConcurrent);
        display.updateLine("active tasks", padLeft(active, digits) + " out of " + padLeft(desired, digits) + " tasks");
    }

    static String padLeft(long number, int width) {
        String digits = Long.toString(number);
        return " ".repeat(Math.max(0, width - digits.length())) + digits;
    }
}
