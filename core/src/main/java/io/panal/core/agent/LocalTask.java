package io.panal.core.agent;

import io.panal.core.model.PortConfig;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A task on this node: its orders, its progress and its last report.
///
/// @param order empty for a container that was found at the start and is not in any orders yet
/// @param containerId empty before the container is created
/// @param ports the ports of the node that lead only to this task, with their numbers; empty before the task is
///     prepared
/// @param facts the facts, as in [AgentEvent.Prepared]; empty for a container that was found at the start
/// @param status the state for the leader; empty until there is something to report
/// @param checkOutput the output of the health check that made it unhealthy; otherwise empty
record LocalTask(
        Optional<Assignment> order,
        Phase phase,
        String containerId,
        long pid,
        List<PortConfig> ports,
        PrepareResult facts,
        Optional<TaskStatus> status,
        String checkOutput) {

    /// The task's progress on the host. The host is working on the task in the phases that [#isBusy] names.
    enum Phase {
        NOTHING,
        PREPARING,
        PREPARED,
        STARTING,
        /// The container is running, but not ready for clients yet.
        WARMING,
        RUNNING,
        /// The container is running, but its health check has failed. The agent will stop it next.
        UNHEALTHY,
        STOPPING,
        /// The container is being stopped because it is unhealthy.
        CONDEMNED,
        ENDED,
        REMOVING;

        boolean isBusy() {
            return this == PREPARING || this == STARTING || this == STOPPING || this == CONDEMNED || this == REMOVING;
        }
    }

    record PrepareResult(String imageDigest, boolean hasLocalData) {
        static final PrepareResult NONE = new PrepareResult("", false);
    }

    static final LocalTask UNKNOWN =
            new LocalTask(Optional.empty(), Phase.NOTHING, "", 0, List.of(), PrepareResult.NONE, Optional.empty(), "");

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
                PrepareResult.NONE,
                Optional.empty(),
                "");
    }

    LocalTask withOrder(Assignment next) {
        return new LocalTask(Optional.of(next), phase, containerId, pid, ports, facts, status, checkOutput);
    }

    LocalTask withoutOrder() {
        return new LocalTask(Optional.empty(), phase, containerId, pid, ports, facts, status, checkOutput);
    }

    LocalTask withPhase(Phase next) {
        return new LocalTask(order, next, containerId, pid, ports, facts, status, checkOutput);
    }

    LocalTask withPreparedContainer(String container, List<PortConfig> published, PrepareResult found) {
        return new LocalTask(order, Phase.PREPARED, container, 0, published, found, status, checkOutput);
    }

    LocalTask withPhase(Phase next, String container, long process) {
        return new LocalTask(order, next, container, process, ports, facts, status, checkOutput);
    }

    LocalTask withUnhealthyPhase(String output) {
        return new LocalTask(order, Phase.UNHEALTHY, containerId, pid, ports, facts, status, output);
    }

    LocalTask withStatus(Instant now, TaskState state, String message, String err, int exitCode) {
        return withStatus(TaskStatus.of(now, state, message).withError(TaskStatus.Reason.OTHER, err), exitCode);
    }

    /// A reported state never goes back, and never changes after the task's end.
    LocalTask withStatus(TaskStatus newStatus, int exitCode) {
        TaskState state = newStatus.state();
        if (status.filter(last -> last.state().isTerminal() || last.state().compareTo(state) >= 0)
                .isPresent()) {
            return this;
        }
        TaskStatus reported = newStatus;
        if (!containerId.isEmpty()) {
            reported = reported.withContainer(new TaskStatus.ContainerStatus(
                    containerId, pid, exitCode, facts.imageDigest(), facts.hasLocalData()));
        }
        if (state == TaskState.RUNNING && !ports.isEmpty()) {
            reported = reported.withPorts(ports);
        }
        return new LocalTask(order, phase, containerId, pid, ports, facts, Optional.of(reported), checkOutput);
    }

    /// Reports the process of a task that is still starting: services that depend on its start wait for this.
    LocalTask withProcessStatus(Instant now) {
        boolean isPidUnreported = status.filter(last -> last.state() == TaskState.STARTING && !last.hasProcess() && pid > 0)
                .isPresent();
        return (isPidUnreported
                        ? new LocalTask(order, phase, containerId, pid, ports, facts, Optional.empty(), checkOutput)
                        : this)
                .withStatus(now, TaskState.STARTING, "starting", "", 0);
    }

    /// A program that hangs uses its whole grace period, and must not count as ready meanwhile.
    LocalTask withUnhealthyStatus() {
        Optional<TaskStatus> reported = status.map(last -> last.state() == TaskState.RUNNING
                ? last.withError(TaskStatus.Reason.OTHER, "unhealthy: it is being stopped")
                : last);
        return new LocalTask(order, phase, containerId, pid, ports, facts, reported, checkOutput);
    }

    /// Says why a task is still starting. It is no error, at which clients would give up, and keeps its time.
    LocalTask withFailedCheckStatus(String output) {
        // A report's message is short, and programs print their errors last.
        String brief = output.length() <= 230
                ? output
                : output.substring(0, 100) + "..." + output.substring(output.length() - 127);
        return status.filter(last -> last.state() == TaskState.STARTING && !output.isEmpty())
                .map(last -> new LocalTask(order, phase, containerId, pid, ports, facts, Optional.empty(), checkOutput)
                        .withStatus(last.timestamp(), TaskState.STARTING, "its health check fails: " + brief, "", 0))
                .orElse(this);
    }

    /// Whether its program runs, or is about to.
    boolean hasProcess() {
        return switch (phase) {
            case STARTING, WARMING, RUNNING, UNHEALTHY, STOPPING, CONDEMNED -> true;
            case NOTHING, PREPARING, PREPARED, ENDED, REMOVING -> false;
        };
    }

    boolean hasTerminalStatus() {
        return status.filter(last -> last.state().isTerminal()).isPresent();
    }
}
