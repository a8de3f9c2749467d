package io.panal.core.agent;

import io.panal.api.model.PortConfig;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.ServiceCheckText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The agent's state of a task on this node: the assignment, the progress and the last status.
///
/// @param order the assignment; empty for a container that was found at startup and is not in any orders yet
/// @param containerId the container's ID; empty before creation
/// @param ports the task's host-mode ports with the allocated numbers; empty before the task is prepared
/// @param facts the details from [AgentEvent.Prepared]; empty for a container that was found at startup
/// @param status the status for the leader; empty until there is something to report
/// @param checkOutput the output of the health check that made the task unhealthy; otherwise empty
record LocalTask(
        Optional<Assignment> order,
        Phase phase,
        String containerId,
        long pid,
        List<PortConfig> ports,
        PrepareResult facts,
        Optional<TaskStatus> status,
        String checkOutput) {

    /// The lifecycle stage of a task on this node, from preparation to removal. [#isBusy] identifies the stages in
    /// which a container operation is in progress.
    enum Phase {
        /// The task has no container yet.
        NOTHING,
        /// The host is pulling the image, attaching networks and creating the container.
        PREPARING,
        /// The container exists, but has not started.
        PREPARED,
        STARTING,
        /// The container is running, but not ready for clients yet.
        WARMING,
        /// The container is running and ready for clients.
        RUNNING,
        /// The container is running, but has failed the health check. The agent stops the container next.
        UNHEALTHY,
        STOPPING,
        /// The container is being stopped because of a failed health check.
        CONDEMNED,
        /// The task has exited or failed, and never runs again.
        ENDED,
        /// The host is deleting the container and the task's other resources.
        REMOVING;

        /// Returns whether the agent awaits the result of an action on the host, and so must not request
        /// another.
        boolean isBusy() {
            return this == PREPARING || this == STARTING || this == STOPPING || this == CONDEMNED || this == REMOVING;
        }
    }

    /// The details learned while preparing a task: the container's image, and whether the task writes data to
    /// a local disk.
    record PrepareResult(AgentEvent.ContainerImage image, boolean hasLocalData) {
        /// The placeholder for a task that this daemon has not prepared: no image digest and no local data.
        static final PrepareResult NONE = new PrepareResult(AgentEvent.ContainerImage.UNKNOWN, false);
    }

    /// The initial state of a task: no assignment, container or status.
    static final LocalTask UNKNOWN =
            new LocalTask(Optional.empty(), Phase.NOTHING, "", 0, List.of(), PrepareResult.NONE, Optional.empty(), "");

    /// Creates the state of a task whose container already existed when the daemon started.
    static LocalTask fromFoundTask(AgentEvent.FoundTask found) {
        Phase phase = switch (found.condition()) {
            case CREATED -> Phase.PREPARED;
            case WARMING -> Phase.WARMING;
            case RUNNING -> Phase.RUNNING;
            case UNHEALTHY -> Phase.UNHEALTHY;
            case EXITED, OUT_OF_MEMORY, ENDED_WITH_HOST, LAPSED -> Phase.ENDED;
        };
        return new LocalTask(
                Optional.empty(),
                phase,
                found.containerId(),
                found.pid(),
                found.ports(),
                new PrepareResult(found.image(), false),
                Optional.empty(),
                "");
    }

    /// Returns a copy with the leader's latest assignment for this task.
    LocalTask withOrder(Assignment next) {
        return new LocalTask(Optional.of(next), phase, containerId, pid, ports, facts, status, checkOutput);
    }

    /// Returns a copy that is no longer assigned to this node.
    LocalTask withoutOrder() {
        return new LocalTask(Optional.empty(), phase, containerId, pid, ports, facts, status, checkOutput);
    }

    /// Returns a copy in another lifecycle phase, without changing the status reported to the leader.
    LocalTask withPhase(Phase next) {
        return new LocalTask(order, next, containerId, pid, ports, facts, status, checkOutput);
    }

    /// Returns a copy that is ready to start, with the new container's ID and allocated host ports.
    LocalTask withPreparedContainer(String container, List<PortConfig> published, PrepareResult found) {
        return new LocalTask(order, Phase.PREPARED, container, 0, published, found, status, checkOutput);
    }

    /// Returns a copy with another lifecycle phase, container ID and PID.
    LocalTask withPhase(Phase next, String container, long process) {
        return new LocalTask(order, next, container, process, ports, facts, status, checkOutput);
    }

    /// Returns a copy marked as unhealthy, with the failed health check's output.
    LocalTask withUnhealthyPhase(String output) {
        return new LocalTask(order, Phase.UNHEALTHY, containerId, pid, ports, facts, status, output);
    }

    /// Returns a copy with a new task status to report to the leader. The status changes only if the current state
    /// is not terminal and the new state is later in the lifecycle.
    LocalTask withStatus(Instant now, TaskState state, String message, String err, int exitCode) {
        return withStatus(TaskStatus.of(now, state, message).withError(TaskStatus.Reason.OTHER, err), exitCode);
    }

    /// Returns a copy with a new status for the leader. The task is returned unchanged if the state would not
    /// advance, or is already terminal.
    LocalTask withStatus(TaskStatus newStatus, int exitCode) {
        TaskState state = newStatus.state();
        if (status.filter(last -> last.state().isTerminal() || last.state().compareTo(state) >= 0)
                .isPresent()) {
            return this;
        }
        TaskStatus reported = newStatus;
        if (!containerId.isEmpty()) {
            reported = reported.withContainer(new TaskStatus.ContainerStatus(
                    containerId,
                    pid,
                    exitCode,
                    facts.image().digest(),
                    facts.hasLocalData(),
                    facts.image().isSubstitute(),
                    List.of(),
                    facts.image().stack(),
                    false));
        }
        if (state == TaskState.RUNNING && !ports.isEmpty()) {
            reported = reported.withPorts(ports);
        }
        return new LocalTask(order, phase, containerId, pid, ports, facts, Optional.of(reported), checkOutput);
    }

    /// Returns a copy whose STARTING status includes the PID. Services that depend on this task's start wait for
    /// that report.
    LocalTask withProcessStatus(Instant now) {
        boolean isPidUnreported = status.filter(
                        last -> last.state() == TaskState.STARTING && !last.hasProcess() && pid > 0)
                .isPresent();
        return (isPidUnreported
                        ? new LocalTask(order, phase, containerId, pid, ports, facts, Optional.empty(), checkOutput)
                        : this)
                .withStatus(now, TaskState.STARTING, "starting", "", 0);
    }

    /// Returns a copy that no longer counts as ready, by adding an "unhealthy" error to the RUNNING status. This
    /// matters because a hung program keeps running for the whole stop grace period.
    LocalTask withUnhealthyStatus() {
        Optional<TaskStatus> reported = status.map(last -> last.state() == TaskState.RUNNING
                ? last.withError(TaskStatus.Reason.OTHER, ServiceCheckText.STOPPED_AS_UNHEALTHY.format())
                : last);
        return new LocalTask(order, phase, containerId, pid, ports, facts, reported, checkOutput);
    }

    /// Returns a copy that shows a failed health check's output in the status message of a STARTING task. The
    /// status keeps the timestamp. The output is not reported as an error, because clients would give up.
    LocalTask withFailedCheckStatus(String output) {
        // A report's message is short, and programs print their errors last.
        String brief = output.length() <= 230
                ? output
                : output.substring(0, 100) + "..." + output.substring(output.length() - 127);
        return status.filter(last -> last.state() == TaskState.STARTING && !output.isEmpty())
                .map(last -> new LocalTask(order, phase, containerId, pid, ports, facts, Optional.empty(), checkOutput)
                        .withStatus(
                                last.timestamp(),
                                TaskState.STARTING,
                                ServiceCheckText.HEALTH_CHECK_FAILS.format(brief),
                                "",
                                0))
                .orElse(this);
    }

    /// Returns whether the task's process is running or about to start.
    boolean hasProcess() {
        return switch (phase) {
            case STARTING, WARMING, RUNNING, UNHEALTHY, STOPPING, CONDEMNED -> true;
            case NOTHING, PREPARING, PREPARED, ENDED, REMOVING -> false;
        };
    }

    /// Returns whether the task's status is final, such as complete, failed or shutdown.
    boolean hasTerminalStatus() {
        return status.filter(last -> last.state().isTerminal()).isPresent();
    }
}
