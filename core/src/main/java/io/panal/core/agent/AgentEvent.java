package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import java.time.Duration;
import java.util.List;

/// An event for an agent: orders from the leader, and results of the work on its host.
public sealed interface AgentEvent {
    /// The containers on this host when the daemon starts, in any state.
    record Found(List<FoundTask> tasks) implements AgentEvent {
        public Found {
            tasks = List.copyOf(tasks);
        }
    }

    /// @param session the session of these orders; the agent ignores orders of earlier sessions
    record Ordered(String session, Assignments assignments) implements AgentEvent {}

    /// The node has connected to a leader, which needs reports about all tasks again.
    record SessionOpened(String session) implements AgentEvent {}

    /// The kernel matches the orders of this generation.
    record Connected(String session, long generation) implements AgentEvent {}

    /// The image, the networks and the container are ready.
    ///
    /// @param ports the ports of this node that lead only to this task, with their numbers
    /// @param imageDigest the digest of the image that a tag has meant; empty if the task's spec has a digest
    /// @param hasLocalData whether it writes to a volume that binds a directory on a disk of this node
    record Prepared(Id<Task> task, String containerId, List<PortConfig> ports, String imageDigest, boolean hasLocalData)
            implements AgentEvent {
        public Prepared {
            ports = List.copyOf(ports);
        }

        public Prepared(Id<Task> task, String containerId, List<PortConfig> ports) {
            this(task, containerId, ports, "", false);
        }
    }

    record Started(Id<Task> task, long pid) implements AgentEvent {}

    /// The container's process is running, but not ready for clients yet. Replaces `Started`.
    record Warming(Id<Task> task, long pid) implements AgentEvent {}

    /// The container's health check has succeeded, or it listens on the same ports as other tasks of its service.
    record Healthy(Id<Task> task) implements AgentEvent {}

    /// The health check of a container that is not ready yet has failed, and may still succeed.
    ///
    /// @param output the output of that check, as one line
    record CheckFailed(Id<Task> task, String output) implements AgentEvent {}

    /// The container's health check has failed as many times in a row as its retries allow.
    ///
    /// @param output the output of the last check, as one line; empty if it is not known
    record Unhealthy(Id<Task> task, String output) implements AgentEvent {}

    /// The work on a task has failed.
    ///
    /// @param reason the reason in Docker's words: `No such image: x`
    record Failed(Id<Task> task, TaskStatus.Reason kind, String reason) implements AgentEvent {
        public Failed(Id<Task> task, String reason) {
            this(task, TaskStatus.Reason.OTHER, reason);
        }
    }

    /// The pull for a task's successor has ended.
    record Pulled(Id<Task> task, TaskStatus.Pull result) implements AgentEvent {}

    /// The container has ended, by itself or after a stop. Its addresses are free again.
    record Exited(Id<Task> task, int exitCode, boolean outOfMemory) implements AgentEvent {
        public Exited(Id<Task> task, int exitCode) {
            this(task, exitCode, false);
        }
    }

    /// Its fence has ended the task, or has not let it start. Replaces `Exited` or `Failed`.
    record Lapsed(Id<Task> task) implements AgentEvent {}

    /// Nothing of the task is left on the host.
    record Removed(Id<Task> task) implements AgentEvent {}

    /// This node has left its swarm, so all tasks must stop.
    record Dismissed() implements AgentEvent {}

    /// Somebody set the host's clock.
    ///
    /// @param by new minus old reading; negative if the clock was set back
    record ClockJumped(Duration by) implements AgentEvent {}

    /// The time that the agent asked for has come.
    record Woken() implements AgentEvent {}

    /// @param pid 0 if it is not running
    /// @param exitCode 0 if it has not ended
    /// @param ports the task's ports, as in [Prepared]
    record FoundTask(
            Id<Task> task, String containerId, Condition condition, long pid, int exitCode, List<PortConfig> ports) {
        public FoundTask {
            ports = List.copyOf(ports);
        }

        /// The container's state in containerd.
        public enum Condition {
            CREATED,
            WARMING,
            RUNNING,
            UNHEALTHY,
            EXITED,
            /// It has ended after the kernel killed one of its processes.
            OUT_OF_MEMORY,
            /// A shutdown or a loss of power has ended it, so its exit code says nothing about its work.
            ENDED_WITH_HOST,
            /// Its fence has ended it.
            LAPSED
        }
    }
}
