package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A replicated job: its completed and active tasks, and a line for each.
final class JobProgress implements ServiceProgress {
    private final ProgressDisplay display;
    private final long iteration;
    private final long concurrent;
    private final long total;
    private boolean started;

    JobProgress(ProgressDisplay display, JsonObject service) {
        this.display = display;
        this.iteration = service.number("JobStatus.JobIteration.Index");
        this.concurrent = service.number("Spec.Mode.ReplicatedJob.MaxConcurrent");
        this.total = service.number("Spec.Mode.ReplicatedJob.TotalCompletions");
    }

    @Override
    public boolean update(JsonObject service, List<JsonObject> tasks, Set<String> activeNodes, boolean rollback) {
        if (!started) {
            started = true;
            overall(0, 0);
            for (long i = 1; i <= total && total <= MOST_BARS; i++) {
                display.line(i + "/" + total, " ");
            }
        }
        int active = 0;
        int completed = 0;
        for (Map.Entry<Long, JsonObject> entry : bySlot(tasks).entrySet()) {
            JsonObject task = entry.getValue();
            if (total <= MOST_BARS) {
                TaskStateRanks.show(display, entry.getKey() + 1 + "/" + total, task, true);
            }
            active += TaskStateRanks.actual(task) < TaskStateRanks.COMPLETE ? 1 : 0;
            completed += TaskStateRanks.actual(task) == TaskStateRanks.COMPLETE ? 1 : 0;
        }
        overall(active, completed);
        return completed == total;
    }

    private Map<Long, JsonObject> bySlot(List<JsonObject> tasks) {
        Stream<JsonObject> ours = tasks.stream()
                .filter(task -> task.has("JobIteration") && task.number("JobIteration.Index") == iteration);
        return TaskStateRanks.chosen(ours, task -> task.number("Slot"), TaskStateRanks.BY_STATE);
    }

    private void overall(int active, int completed) {
        String done = padded(completed, Long.toString(total).length());
        display.bar("job progress", done + " out of " + total + " complete", completed, total);
        int digits = Long.toString(concurrent).length();
        long desired = Math.min(total - completed, concurrent);
        display.line("active tasks", padded(active, digits) + " out of " + padded(desired, digits) + " tasks");
    }

    static String padded(long number, int width) {
        String digits = Long.toString(number);
        return " ".repeat(Math.max(0, width - digits.length())) + digits;
    }
}
