package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.util.List;
import java.util.Set;

/// Displays the task progress of a service. Each service mode has one implementation.
sealed interface ServiceProgress permits ReplicatedProgress, GlobalProgress, JobProgress, GlobalJobProgress {
    /// The largest number of tasks for which each task gets a separate progress line.
    int TASK_LINES_MAX = 20;

    /// Redraws the progress from the current service and tasks.
    ///
    /// @param activeNodes the ids of the nodes that are not down
    /// @param rollback whether a rollback is being displayed
    /// @return whether all tasks are in the desired state
    boolean update(ServiceView service, List<TaskView> tasks, Set<String> activeNodes, boolean rollback);

    /// Returns the progress display for the service's mode.
    ///
    /// @throws CommandFailure if the mode is unknown
    static ServiceProgress of(ServiceView service, ProgressDisplay display) throws CommandFailure {
        JsonObject mode = service.mode();
        if (mode.has("Replicated")) {
            return new ReplicatedProgress(display);
        }
        if (mode.has("Global")) {
            return new GlobalProgress(display);
        }
        if (mode.has("ReplicatedJob")) {
            return new JobProgress(display, service);
        }
        if (mode.has("GlobalJob")) {
            return new GlobalJobProgress(display, service);
        }
        throw CommandFailure.because("unrecognized service mode");
    }
}
