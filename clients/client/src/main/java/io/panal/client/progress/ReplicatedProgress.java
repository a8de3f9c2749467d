package io.panal.client.progress;

import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Displays the progress of a replicated service, with a line for each slot. The lines are numbered without gaps,
/// in the order in which the slots appeared.
final class ReplicatedProgress implements ServiceProgress {
    private final ProgressDisplay display;
    /// The number of the progress line that shows each replica slot, counted from 1.
    private final Map<Long, Integer> lineNumbersBySlot = new HashMap<>();
    /// Indicates that the initial progress lines have been printed.
    private boolean started;
    /// Indicates that all replicas are shown as running, so that the lines need no redraw.
    private boolean done;

    ReplicatedProgress(ProgressDisplay display) {
        this.display = display;
    }

    @Override
    public boolean update(ServiceView service, List<TaskView> tasks, Set<String> activeNodes, boolean rollback) {
        long replicas = service.replicas();
        if (!started) {
            started = true;
            TaskStateRanks.showOverallProgress(display, 0, replicas, rollback);
            for (long i = 1; i <= replicas && replicas <= TASK_LINES_MAX; i++) {
                display.updateLine(i + "/" + replicas, " ");
            }
        }
        Map<Long, TaskView> bySlot = tasksBySlot(tasks, activeNodes);
        for (TaskView task : bySlot.values()) {
            done &= TaskStateRanks.actualRank(task) == TaskStateRanks.RUNNING;
        }
        int running = 0;
        for (Map.Entry<Long, TaskView> entry : bySlot.entrySet()) {
            Integer known = lineNumbersBySlot.get(entry.getKey());
            int line = known == null ? lineNumbersBySlot.size() + 1 : known;
            lineNumbersBySlot.put(entry.getKey(), line);
            running += TaskStateRanks.isRunning(entry.getValue()) ? 1 : 0;
            if (!done && replicas <= TASK_LINES_MAX && line <= replicas) {
                TaskStateRanks.showTask(display, line + "/" + replicas, entry.getValue(), false);
            }
        }
        if (!done) {
            TaskStateRanks.showOverallProgress(display, running, replicas, rollback);
            done = running == replicas;
        }
        return running == replicas;
    }

    /// Selects the task to display for each slot. Ignores tasks on nodes that are down.
    private static Map<Long, TaskView> tasksBySlot(List<TaskView> tasks, Set<String> activeNodes) {
        Stream<TaskView> reachable =
                tasks.stream().filter(task -> task.nodeId().isEmpty() || activeNodes.contains(task.nodeId()));
        return TaskStateRanks.selectOnePerKey(reachable, task -> task.slot(), TaskStateRanks.BY_DESIRED_STATE);
    }
}
