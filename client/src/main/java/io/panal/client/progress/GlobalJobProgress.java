package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A global job: counts completed tasks on the nodes that existed when it began.
final class GlobalJobProgress implements ServiceProgress {
    private final ProgressDisplay display;
    private final long iteration;
    private final Set<String> nodes = new TreeSet<>();
    private boolean started;

    GlobalJobProgress(ProgressDisplay display, JsonObject service) {
        this.display = display;
        this.iteration = service.number("JobStatus.JobIteration.Index");
    }

    @Override
    public boolean update(JsonObject service, List<JsonObject> tasks, Set<String> activeNodes, boolean rollback) {
        if (!started) {
            if (tasks.isEmpty() && !activeNodes.isEmpty()) {
                display.line("job progress", "waiting for tasks");
                return false;
            }
            for (JsonObject task : tasks) {
                if (isOurs(task)) {
                    nodes.add(task.text("NodeID"));
                }
            }
            overall(0);
            started = true;
        }
        int completed = 0;
        for (Map.Entry<String, JsonObject> entry : byNode(tasks).entrySet()) {
            if (nodes.size() <= MOST_BARS) {
                TaskStateRanks.show(display, entry.getKey(), entry.getValue(), true);
            }
            completed += TaskStateRanks.actual(entry.getValue()) == TaskStateRanks.COMPLETE ? 1 : 0;
        }
        overall(completed);
        return completed == nodes.size();
    }

    private boolean isOurs(JsonObject task) {
        return task.has("JobIteration") && task.number("JobIteration.Index") == iteration;
    }

    private Map<String, JsonObject> byNode(List<JsonObject> tasks) {
        Stream<JsonObject> ours = tasks.stream().filter(task -> isOurs(task) && nodes.contains(task.text("NodeID")));
        return TaskStateRanks.chosen(ours, task -> task.text("NodeID"), TaskStateRanks.BY_STATE);
    }

    private void overall(int completed) {
        String done =
                JobProgress.padded(completed, Integer.toString(nodes.size()).length());
        display.bar("job progress", done + " out of " + nodes.size() + " complete", completed, nodes.size());
    }
}
