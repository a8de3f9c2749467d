package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The last reported state of a task. The leader reports it until the task is assigned, and its node afterwards.
///
/// @param message Docker's text for the state ("pending task scheduling", "started")
/// @param err why the task cannot continue; empty if it can
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record TaskStatus(
        Instant timestamp,
        TaskState state,
        String message,
        String err,
        Optional<ContainerStatus> containerStatus,
        @JsonInclude(JsonInclude.Include.ALWAYS) PortStatus portStatus) {
    /// How `err` begins if the scheduler has found no node; Docker's words.
    public static final String NO_SUITABLE_NODE = "no suitable node";
    /// How `err` begins if the kernel has killed a process of a task that then failed.
    public static final String OUT_OF_MEMORY = "out of memory";

    /// @param exitCode 0 while the container is running
    /// @param imageDigest of the container's image; empty if the task's spec has it. Clients do not see it
    /// @param hasLocalData whether it writes to a volume that binds a directory on a disk of its node
    public record ContainerStatus(
            String containerId,
            long pid,
            int exitCode,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String imageDigest,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasLocalData) {
        public ContainerStatus {
            containerId = containerId == null ? "" : containerId;
        }

        public ContainerStatus(String containerId, long pid, int exitCode) {
            this(containerId, pid, exitCode, "", false);
        }

        public ContainerStatus withImageDigest(String digest) {
            return new ContainerStatus(containerId, pid, exitCode, digest, hasLocalData);
        }

        public ContainerStatus withLocalData(boolean has) {
            return new ContainerStatus(containerId, pid, exitCode, imageDigest, has);
        }
    }

    /// The ports that only this task publishes on its node.
    public record PortStatus(List<PortConfig> ports) {
        public static final PortStatus NONE = new PortStatus(List.of());

        public PortStatus {
            ports = List.copyOf(ports);
        }
    }

    public TaskStatus {
        portStatus = portStatus == null || portStatus.ports().isEmpty() ? PortStatus.NONE : portStatus;
    }

    public static TaskStatus of(Instant at, TaskState state, String message) {
        return new TaskStatus(at, state, message, "", Optional.empty(), PortStatus.NONE);
    }

    /// The same status with another time.
    public TaskStatus observedAt(Instant at) {
        return new TaskStatus(at, state, message, err, containerStatus, portStatus);
    }

    /// The same state with another message and error.
    public TaskStatus told(String otherMessage, String otherErr) {
        return new TaskStatus(timestamp, state, otherMessage, otherErr, containerStatus, portStatus);
    }

    public TaskStatus because(String reason) {
        return new TaskStatus(timestamp, state, message, reason, containerStatus, portStatus);
    }

    public TaskStatus publishing(List<PortConfig> ports) {
        return new TaskStatus(timestamp, state, message, err, containerStatus, new PortStatus(ports));
    }

    public TaskStatus inContainer(ContainerStatus container) {
        return new TaskStatus(timestamp, state, message, err, Optional.of(container), portStatus);
    }

    /// As in [ContainerStatus]; empty without a container.
    public String imageDigest() {
        return containerStatus.map(ContainerStatus::imageDigest).orElse("");
    }

    /// As in [ContainerStatus].
    public boolean hasLocalData() {
        return containerStatus.filter(ContainerStatus::hasLocalData).isPresent();
    }

    /// Whether the container's process has been started. In the state `starting`, that may still fail.
    public boolean hasProcess() {
        return containerStatus.filter(container -> container.pid() > 0).isPresent();
    }
}
