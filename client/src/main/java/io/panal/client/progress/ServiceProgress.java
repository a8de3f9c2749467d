package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.util.List;
import java.util.Set;

/// The progress of a service with a certain mode.
sealed interface ServiceProgress permits ReplicatedProgress, GlobalProgress, JobProgress, GlobalJobProgress {
    /// The maximum number of tasks with their own line.
    int TASK_LINES_MAX = 20;

    /// Shows the tasks' progress.
    ///
    /// @return whether all tasks are in their wanted state
    boolean update(JsonObject service, List<JsonObject> tasks, Set<String> activeNodes, boolean rollback);

    static ServiceProgress of(JsonObject service, ProgressDisplay display) throws CommandFailure {
        JsonObject mode = service.tree("Spec.Mode");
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
