package io.panal.client.progress;

import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Displays the progress of a global service, with a line for each node that has a task.
final class GlobalProgress implements ServiceProgress {
    private final ProgressDisplay display;
    /// Records whether the first tasks have appeared and the overall progress line has been drawn.
    private boolean started;
    /// Records whether all tasks were seen running, which suspends display updates until a task stops.
    private boolean done;

    GlobalProgress(ProgressDisplay display) {
        this.display = display;
    }

    @Override
    public boolean update(ServiceView service, List<TaskView> tasks, Set<String> activeNodes, boolean rollback) {
        Map<String, TaskView> byNode =
                TaskStateRanks.selectOnePerKey(tasks.stream(), task -> task.nodeId(), TaskStateRanks.BY_DESIRED_STATE);
        int nodes = byNode.size();
        if (!started) {
            if (nodes == 0) {
                // There are no tasks yet, or no node fits. In both cases, wait.
                display.updateLine("overall progress", "waiting for new tasks");
                return false;
            }
            TaskStateRanks.showOverallProgress(display, 0, nodes, rollback);
            started = true;
        }
        for (TaskView task : byNode.values()) {
            done &= TaskStateRanks.actualRank(task) == TaskStateRanks.RUNNING;
        }
        int running = 0;
        for (Map.Entry<String, TaskView> entry : byNode.entrySet()) {
            if (!activeNodes.contains(entry.getKey())) {
                continue;
            }
            running += TaskStateRanks.isRunning(entry.getValue()) ? 1 : 0;
            if (!done && nodes <= TASK_LINES_MAX) {
                TaskStateRanks.showTask(display, Text.shortId(entry.getKey()), entry.getValue(), false);
            }
        }
        if (!done) {
            TaskStateRanks.showOverallProgress(display, running, nodes, rollback);
            done = running == nodes;
        }
        return running == nodes;
    }
}
