package io.panal.client.progress;

import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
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
        ServiceSpecView.Mode mode = service.mode();
        if (mode.isReplicated()) {
            return new ReplicatedProgress(display);
        }
        if (mode.isGlobal()) {
            return new GlobalProgress(display);
        }
        if (mode.isReplicatedJob()) {
            return new JobProgress(display, service);
        }
        if (mode.isGlobalJob()) {
            return new GlobalJobProgress(display, service);
        }
        throw CommandFailure.because("unrecognized service mode");
    }
}
