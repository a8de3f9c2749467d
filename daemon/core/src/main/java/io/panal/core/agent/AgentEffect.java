package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import java.time.Duration;
import java.util.List;

/// An action that the agent requests from the host. Each task has only a single action in progress at a time; an
/// [AgentEvent] reports the result.
public sealed interface AgentEffect {
    /// Applies the desired network configuration to the kernel, before any later container is prepared. The host
    /// responds with `Connected`.
    ///
    /// @param generation the sequence number of the desired state within the session with the leader
    record Connect(String session, long generation, NetworkOrders network) implements AgentEffect {}

    /// Notifies the leader that the kernel's networks match this generation of the node's desired state.
    record Acknowledge(String session, long generation) implements AgentEffect {}

    /// Pulls a task's image, attaches the networks and creates the container. The host responds with `Prepared` or
    /// `Failed`.
    record Prepare(Assignment assignment) implements AgentEffect {}

    /// Pre-pulls the images for a task's replacement, concurrently with any other action on the task. The host
    /// responds with `Pulled`.
    record Pull(Id<Task> task, Assignment.Pull request) implements AgentEffect {}

    /// Starts a task's container. The host responds with `Started`, `Warming` or `Failed`.
    record Start(Id<Task> task, String containerId) implements AgentEffect {}

    /// Tries a running task with a request, concurrently with any other action on the task. The host responds with
    /// `Probed`.
    record Probe(Id<Task> task, String containerId, Assignment.Probe request) implements AgentEffect {}

    /// Makes a container start in progress stop waiting, because the task should no longer run. The host still
    /// reports the start's result.
    record Abandon(Id<Task> task, String containerId) implements AgentEffect {}

    /// Stops a task's container. The host responds with `Exited`.
    ///
    /// @param signal the stop signal; empty for the image's signal
    /// @param grace the time before SIGKILL
    /// @param isSurplus whether the task has no replacement, so that draining its requests delays nothing
    record Stop(Id<Task> task, String containerId, String signal, Duration grace, boolean isSurplus)
            implements AgentEffect {
        /// Creates a request to stop a container whose replacement may be waiting to start.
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
