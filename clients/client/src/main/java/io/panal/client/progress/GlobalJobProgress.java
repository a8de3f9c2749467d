package io.panal.client.progress;

import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Displays the progress of a global job: counts the completed tasks on the nodes that existed when the job began.
final class GlobalJobProgress implements ServiceProgress {
    private final ProgressDisplay display;
    /// The `JobIteration` index of the watched run. Tasks of other runs are ignored.
    private final long iteration;
    /// The IDs of the nodes on which this run of the job must complete.
    private final Set<String> nodes = new TreeSet<>();
    /// Records whether the job's nodes have been determined and the progress bar has been drawn.
    private boolean started;

    GlobalJobProgress(ProgressDisplay display, ServiceView service) {
        this.display = display;
        this.iteration = service.jobIteration();
    }

    @Override
    public boolean update(ServiceView service, List<TaskView> tasks, Set<String> activeNodes, boolean rollback) {
        if (!started) {
            if (tasks.isEmpty() && !activeNodes.isEmpty()) {
                display.updateLine("job progress", "waiting for tasks");
                return false;
            }
            for (TaskView task : tasks) {
                if (isOfCurrentIteration(task)) {
                    nodes.add(task.nodeId());
                }
            }
            showOverallProgress(0);
            started = true;
        }
        int completed = 0;
        for (Map.Entry<String, TaskView> entry : tasksByNode(tasks).entrySet()) {
            if (nodes.size() <= TASK_LINES_MAX) {
                TaskStateRanks.showTask(display, entry.getKey(), entry.getValue(), true);
            }
            completed += TaskStateRanks.actualRank(entry.getValue()) == TaskStateRanks.COMPLETE ? 1 : 0;
        }
        showOverallProgress(completed);
        return completed == nodes.size();
    }

    private boolean isOfCurrentIteration(TaskView task) {
        return task.hasJobIteration() && task.jobIteration() == iteration;
    }

    /// Selects one task of the job's current run per node, keyed by node ID.
    private Map<String, TaskView> tasksByNode(List<TaskView> tasks) {
        Stream<TaskView> ours =
                tasks.stream().filter(task -> isOfCurrentIteration(task) && nodes.contains(task.nodeId()));
        return TaskStateRanks.selectOnePerKey(ours, task -> task.nodeId(), TaskStateRanks.BY_STATE);
    }

    private void showOverallProgress(int completed) {
        String done =
                JobProgress.padLeft(completed, Integer.toString(nodes.size()).length());
        display.updateBar("job progress", done + " out of " + nodes.size() + " complete", completed, nodes.size());
    }
}
