package io.panal.core.agent;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// An input of the node's task reconciler: the desired state from the leader, or the result of an action on the
/// host.
public sealed interface AgentEvent {
    /// Lists the task containers, in any state, that exist on this host when the daemon starts.
    record Found(List<FoundTask> tasks) implements AgentEvent {
        public Found {
            tasks = List.copyOf(tasks);
        }
    }

    /// Delivers new orders (this node's desired state) from the leader.
    ///
    /// @param session the session of the orders; the agent ignores orders of earlier sessions
    record Ordered(String session, Assignments assignments) implements AgentEvent {}

    /// Signals that the node has connected to a leader, which needs the status of all tasks again.
    record SessionOpened(String session) implements AgentEvent {}

    /// Signals that the node has applied the leader's network configuration to the kernel. `generation` is the
    /// version of the desired state that was applied.
    record Connected(String session, long generation) implements AgentEvent {}

    /// Signals that a task's image, networks and container are ready for the start.
    ///
    /// @param ports the task's host-mode ports, with the allocated numbers
    /// @param hasLocalData whether the task writes to a volume that binds a directory on a local disk
    record Prepared(
            Id<Task> task, String containerId, List<PortConfig> ports, ContainerImage image, boolean hasLocalData)
            implements AgentEvent {
        public Prepared {
            ports = List.copyOf(ports);
        }

        /// Creates the event for a task without a resolved image digest or local data.
        public Prepared(Id<Task> task, String containerId, List<PortConfig> ports) {
            this(task, containerId, ports, ContainerImage.UNKNOWN, false);
        }
    }

    /// What the leader needs to know about the image of a task's container.
    ///
    /// @param digest the image's digest; empty if the task's spec has it, and the image is no substitute
    /// @param isSubstitute whether the image is made from Debian's packages, under an official image's name
    /// @param stack the stack for which the image was built; empty for other images
    record ContainerImage(String digest, boolean isSubstitute, String stack) {
        /// Adds nothing to what the task's spec and earlier reports say.
        public static final ContainerImage UNKNOWN = new ContainerImage("", false, "");
    }

    /// Lists the anonymous volumes that a task passes on. Sent before `Prepared`, before `Exited`, and after each
    /// change.
    record VolumesInspected(Id<Task> task, List<AnonymousVolume> volumes) implements AgentEvent {
        public VolumesInspected {
            volumes = List.copyOf(volumes);
        }
    }

    /// Signals that a task's container is running and ready for clients.
    record Started(Id<Task> task, long pid) implements AgentEvent {}

    /// Signals that a container's process is running, but not yet ready for clients. Sent instead of `Started`.
    record Warming(Id<Task> task, long pid) implements AgentEvent {}

    /// Signals that a container is ready: the health check has passed, or the container listens on the same ports
    /// as the service's other tasks.
    record Healthy(Id<Task> task) implements AgentEvent {}

    /// Signals a failed health check of a container that is still starting, and may yet become healthy.
    ///
    /// @param output the check's output, as a single line
    record CheckFailed(Id<Task> task, String output) implements AgentEvent {}

    /// Signals that a container's health check has exhausted the allowed consecutive retries.
    ///
    /// @param output the output of the last check, as a single line; empty if unknown
    record Unhealthy(Id<Task> task, String output) implements AgentEvent {}

    /// Signals that preparing or starting a task has failed.
    ///
    /// @param reason the error message in Docker's wording, such as `No such image: x`
    record Failed(Id<Task> task, TaskStatus.Reason kind, String reason) implements AgentEvent {
        /// Creates a failure event of the unspecific kind `OTHER`.
        public Failed(Id<Task> task, String reason) {
            this(task, TaskStatus.Reason.OTHER, reason);
        }
    }

    /// Signals that the image pre-pull for a task's replacement has succeeded or failed.
    record Pulled(Id<Task> task, TaskStatus.Pull result) implements AgentEvent {}

    /// Signals that a container has exited, spontaneously or after a stop. The task's addresses are free again.
    record Exited(Id<Task> task, int exitCode, boolean outOfMemory) implements AgentEvent {
        /// Creates the event for an exit without an OOM kill.
        public Exited(Id<Task> task, int exitCode) {
            this(task, exitCode, false);
        }
    }

    /// Signals that a task was killed, or was not allowed to start, for lack of a valid lease (the leader's
    /// time-limited permission to run). Sent instead of `Exited` or `Failed`.
    record Lapsed(Id<Task> task) implements AgentEvent {}

    /// Signals that all of a task's resources have been removed from the host.
    record Removed(Id<Task> task) implements AgentEvent {}

    /// Signals that the managers refuse this node, because it was removed from the swarm.
    record Dismissed() implements AgentEvent {}

    /// Signals that the host's wall clock was set.
    ///
    /// @param by the new reading minus the old reading; negative if the clock was set back
    record ClockJumped(Duration by) implements AgentEvent {}

    /// The result of a task's probe. Without a response or a failure, the probe says nothing about the task.
    ///
    /// @param hasResponded whether the task has responded without a 5xx
    /// @param failure what the task has done instead
    record Probed(Id<Task> task, boolean hasResponded, Optional<String> failure) implements AgentEvent {}

    /// Signals that the wake-up time from [Agent#wakeAt] has been reached.
    record Woken() implements AgentEvent {}

    /// A task's container that already exists when the daemon starts.
    ///
    /// @param pid the main process's PID; 0 if not running
    /// @param exitCode the exit code; 0 if the container has not exited
    /// @param ports the task's host-mode ports, as in [Prepared]
    record FoundTask(
            Id<Task> task,
            String containerId,
            Condition condition,
            long pid,
            int exitCode,
            List<PortConfig> ports,
            ContainerImage image) {
        public FoundTask {
            ports = List.copyOf(ports);
        }

        /// Describes a container whose image needs no report.
        public FoundTask(
                Id<Task> task,
                String containerId,
                Condition condition,
                long pid,
                int exitCode,
                List<PortConfig> ports) {
            this(task, containerId, condition, pid, exitCode, ports, ContainerImage.UNKNOWN);
        }

        /// Returns a copy that also describes the container's image.
        public FoundTask withImage(ContainerImage other) {
            return new FoundTask(task, containerId, condition, pid, exitCode, ports, other);
        }

        /// The state in which a container was found in containerd.
        public enum Condition {
            /// The container exists, but has not started.
            CREATED,
            /// The container is running, but not ready for clients yet.
            WARMING,
            /// The container is running and ready for clients.
            RUNNING,
            /// The container is running, but has failed the health check.
            UNHEALTHY,
            EXITED,
            /// The container exited after the kernel OOM-killed a process in the container.
            OUT_OF_MEMORY,
            /// The container was ended by a host shutdown or power loss, so the exit code is meaningless.
            ENDED_WITH_HOST,
            /// The container was killed to prevent split brain, because the leader did not renew the
            /// task's lease in time.
            LAPSED
        }
    }
}
