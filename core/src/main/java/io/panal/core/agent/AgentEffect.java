package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;

/// Work that an agent asks its host to do. For each task there is only one piece of work at a time; events
/// report its result.
public sealed interface AgentEffect {
    /// Configure the kernel's networks, before preparing any container that is ordered later. Answered by
    /// `Connected`.
    ///
    /// @param generation the generation of the orders, within their session
    record Connect(String session, long generation, NetworkOrders network) implements AgentEffect {}

    /// Tell the leader that the kernel matches the orders of this generation.
    record Acknowledge(String session, long generation) implements AgentEffect {}

    /// Pull the image, attach the networks and create the container. Answered by `Prepared` or `Failed`.
    record Prepare(Assignment assignment) implements AgentEffect {}

    /// Pull the images of a task's successor, beside any other work on the task. Answered by `Pulled`.
    record Pull(Id<Task> task, Assignment.Pull request) implements AgentEffect {}

    /// Start the container. Answered by `Started`, `Warming` or `Failed`.
    record Start(Id<Task> task, String containerId) implements AgentEffect {}

    /// The task is no longer wanted while it starts: end what its start waits for. The start is answered as before.
    record Abandon(Id<Task> task, String containerId) implements AgentEffect {}

    /// Answered by `Exited`.
    ///
    /// @param signal empty for the image's stop signal
    /// @param grace time before SIGKILL
    /// @param isSurplus whether no task takes its place, so that nobody waits while it finishes its requests
    record Stop(Id<Task> task, String containerId, String signal, Duration grace, boolean isSurplus)
            implements AgentEffect {
        public Stop(Id<Task> task, String containerId, String signal, Duration grace) {
            this(task, containerId, signal, grace, false);
        }
    }

    /// Remove the container and everything else of the task. Answered by `Removed`.
    ///
    /// @param containerId empty if no container was created
    record Remove(Id<Task> task, String containerId) implements AgentEffect {}

    /// Send reports to the leader.
    record SendReports(String session, List<Report> reports) implements AgentEffect {
        public SendReports {
            reports = List.copyOf(reports);
        }
    }
}
