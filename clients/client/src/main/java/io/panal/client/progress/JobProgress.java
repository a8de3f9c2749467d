package io.panal.client.progress;

import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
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

    JobProgress(ProgressDisplay display, ServiceView service) {
        this.display = display;
        this.iteration = service.jobIteration();
        this.maxConcurrent = service.spec().mode().maxConcurrent();
        this.totalCompletions = service.spec().mode().totalCompletions();
    }

    @Override
    public boolean update(ServiceView service, List<TaskView> tasks, Set<String> activeNodes, boolean rollback) {
        if (!started) {
            started = true;
            showOverallProgress(0, 0);
            for (long i = 1; i <= totalCompletions && totalCompletions <= TASK_LINES_MAX; i++) {
                display.updateLine(i + "/" + totalCompletions, " ");
            }
        }
        int active = 0;
        int completed = 0;
        for (Map.Entry<Long, TaskView> entry : tasksBySlot(tasks).entrySet()) {
            TaskView task = entry.getValue();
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
    private Map<Long, TaskView> tasksBySlot(List<TaskView> tasks) {
        Stream<TaskView> ours =
                tasks.stream().filter(task -> task.hasJobIteration() && task.jobIteration() == iteration);
        return TaskStateRanks.selectOnePerKey(ours, task -> task.slot(), TaskStateRanks.BY_STATE);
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
