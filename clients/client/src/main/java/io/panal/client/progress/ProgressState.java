package io.panal.client.progress;

import io.panal.api.condition.Progress;
import io.panal.api.model.Label;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.reason.DeploymentText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A snapshot of how many of a service's desired tasks run, and which tasks are missing.
///
/// @param running the number of tasks that run or have finished successfully
/// @param desired the number of tasks that should run
/// @param lacking the task history, newest first, of each slot or node that has no such task
/// @param failure the reason why the remaining tasks will never run; empty if the tasks may still start
/// @param keepsFailing whether a crash loop is persistent
public record ProgressState(
        long running, long desired, List<List<TaskView>> lacking, String failure, boolean keepsFailing) {

    public ProgressState {
        lacking = List.copyOf(lacking);
    }

    /// Says how many tasks of a service run: `2 of 3 tasks run`. While an update is waiting, the text says
    /// `new tasks`, because the old tasks still serve but are not counted.
    public static String describeRunningTasks(long running, long desired, ServiceView service) {
        boolean keepsOldTasks =
                service.hasWaits() && service.hasUpdateState(UpdateState.UPDATING, UpdateState.ROLLBACK_STARTED);
        return (keepsOldTasks ? DeploymentText.NEW_TASKS_RUN : DeploymentText.TASKS_RUN).format(running, desired);
    }

    /// Adds the tasks and the sentence to a service's progress.
    ///
    /// @param tasks the tasks of the current spec, including terminated tasks
    public static ProgressState of(Progress progress, ServiceView service, List<TaskView> tasks) {
        Map<String, List<TaskView>> replicas = ServiceConditions.groupByReplica(service, tasks);
        Comparator<TaskView> age = Comparator.comparing(task -> task.createdAt());
        List<List<TaskView>> lacking = progress.lacking().stream()
                // The tasks were listed a moment after the service.
                .filter(replicas::containsKey)
                .map(key -> replicas.getOrDefault(key, List.of()).stream()
                        .sorted(age.reversed())
                        .toList())
                .toList();
        String failure = switch (progress.obstacle()) {
            case NONE -> "";
            case PAUSED -> service.updateStateWord().replace('_', ' ') + ": " + service.updateMessage();
            case REPEATED -> DeploymentText.RESTARTED_AFTER_SUCCESS.format();
            case GIVEN_UP -> DeploymentText.NO_RESTART_ALLOWED.format();
        };
        return new ProgressState(progress.running(), progress.desired(), lacking, failure, progress.keepsFailing());
    }

    /// Returns a copy with another reason why the service has failed.
    public ProgressState withFailure(String reason) {
        return new ProgressState(running, desired, lacking, reason, keepsFailing);
    }

    /// Fetches the ids of the nodes that are not down. The state of tasks on the other nodes is unknown.
    public static Set<String> activeNodes(EngineClient engine) throws IOException {
        var active = new HashSet<String>();
        for (NodeView node : NodeView.listOf(engine.list(Operation.NODE_LIST))) {
            if (!node.state().equals("down")) {
                active.add(node.id());
            }
        }
        return active;
    }

    /// Returns whether a global service, or a global job without a schedule, has no desired task on any node.
    public boolean hasNoEligibleNode(ServiceView service) {
        return desired == 0
                && (service.isGlobal()
                        || (service.spec().mode().isGlobalJob()
                                && !service.labels().containsKey(Label.SCHEDULE.key())));
    }

    /// Returns whether all desired tasks run or have finished, without a permanent failure.
    public boolean isDone() {
        return running >= desired && failure.isEmpty();
    }
}
