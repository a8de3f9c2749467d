package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;

/// An action that the agent requests from the host. Each task has only a single action in progress at a time; an
/// [AgentEvent] reports the result.
public sealed interface AgentEffect {
    /// Configures the kernel's networks, before any container that is ordered later is prepared. The host responds
    /// with `Connected`.
    ///
    /// @param generation the generation of the orders within the session
    record Connect(String session, long generation, NetworkOrders network) implements AgentEffect {}

    /// Notifies the leader that the kernel's network state matches the orders of this generation.
    record Acknowledge(String session, long generation) implements AgentEffect {}

    /// Pulls a task's image, attaches the networks and creates the container. The host responds with `Prepared` or
    /// `Failed`.
    record Prepare(Assignment assignment) implements AgentEffect {}

    /// Pre-pulls the images for a task's replacement, concurrently with any other action on the task. The host
    /// responds with `Pulled`.
    record Pull(Id<Task> task, Assignment.Pull request) implements AgentEffect {}

    /// Starts a task's container. The host responds with `Started`, `Warming` or `Failed`.
    record Start(Id<Task> task, String containerId) implements AgentEffect {}

    /// Cancels the waits of a start in progress, because the task is no longer desired. The host still reports the
    /// start's result.
    record Abandon(Id<Task> task, String containerId) implements AgentEffect {}

    /// Stops a task's container. The host responds with `Exited`.
    ///
    /// @param signal the stop signal; empty for the image's signal
    /// @param grace the time before SIGKILL
    /// @param isSurplus whether the task has no replacement, so that draining its requests delays nothing
    record Stop(Id<Task> task, String containerId, String signal, Duration grace, boolean isSurplus)
            implements AgentEffect {
        /// Creates a stop for a task that is not marked as surplus, so a replacement may be waiting.
        public Stop(Id<Task> task, String containerId, String signal, Duration grace) {
            this(task, containerId, signal, grace, false);
        }
    }

    /// Removes a task's container and all other resources of the task. The host responds with `Removed`.
    ///
    /// @param containerId the container's ID; empty if no container was created
    record Remove(Id<Task> task, String containerId) implements AgentEffect {}

    /// Sends task status reports to the leader.
    record SendReports(String session, List<Report> reports) implements AgentEffect {
        public SendReports {
            reports = List.copyOf(reports);
        }
    }
}
