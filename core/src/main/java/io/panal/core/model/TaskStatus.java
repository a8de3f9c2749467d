package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The last reported state of a task. The leader reports it until the task is assigned, and its node afterwards.
///
/// @param message Docker's text for the state ("pending task scheduling", "started")
/// @param err why the task cannot continue; empty if it can
/// @param reason the kind of `err`, and present if that is; clients do not see it
/// @param pull how its node's pull for its successor has ended; clients do not see it
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record TaskStatus(
        Instant timestamp,
        TaskState state,
        String message,
        String err,
        Optional<Reason> reason,
        Optional<ContainerStatus> containerStatus,
        @JsonInclude(JsonInclude.Include.ALWAYS) PortStatus portStatus,
        Optional<Pull> pull) {

    /// @param id the id of the request
    /// @param error empty if the node has the images
    public record Pull(String id, String error) {
        /// Returns why the pull has failed; empty if the pull has succeeded.
        public Optional<String> failure() {
            return error.isEmpty() ? Optional.empty() : Optional.of(error);
        }
    }

    /// The errors by which something is decided.
    public enum Reason {
        NO_SUITABLE_NODE,
        /// It waits for another service, or for the `pre_start` commands of its own.
        DEPENDENCY,
        VOLUME_UNAVAILABLE,
        /// Another service writes to its volume.
        VOLUME_IN_USE,
        /// The kernel has killed one of its processes.
        OUT_OF_MEMORY,
        /// Neither its node nor a registry gives its image.
        IMAGE_UNAVAILABLE,
        /// The previous task of its fenced slot may still act.
        SLOT_FENCED,
        /// Its fence has ended it.
        LEASE_ENDED,
        OTHER;

        /// Classifies an error that arrives without a kind: through the Engine API, or from release 0.2.0.
        public static Reason fromMessage(String error) {
            return switch (error) {
                case String _ when error.startsWith("no suitable node") -> NO_SUITABLE_NODE;
                case String _ when error.startsWith("waits for ") -> DEPENDENCY;
                case String _ when error.startsWith("out of memory") -> OUT_OF_MEMORY;
                case String _ when error.startsWith("No such image") -> IMAGE_UNAVAILABLE;
                case String _
                when error.startsWith("volume ") ->
                    error.contains(" has a writer, ") ? VOLUME_IN_USE : VOLUME_UNAVAILABLE;
                default -> OTHER;
            };
        }
    }

    /// @param exitCode 0 while the container is running
    /// @param imageDigest the digest of the container's image; empty if the task's spec has it. Clients do not see
    ///     it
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
        if (err.isEmpty()) {
            reason = Optional.empty();
        } else if (reason.isEmpty()) {
            reason = Optional.of(Reason.fromMessage(err));
        }
        portStatus = portStatus == null || portStatus.ports().isEmpty() ? PortStatus.NONE : portStatus;
    }

    public static TaskStatus of(Instant at, TaskState state, String message) {
        return new TaskStatus(
                at, state, message, "", Optional.empty(), Optional.empty(), PortStatus.NONE, Optional.empty());
    }

    /// A running task has an error while its node stops it as unhealthy.
    public boolean isReady() {
        return state == TaskState.RUNNING && err.isEmpty();
    }

    public boolean hasReason(Reason kind) {
        return reason.isPresent() && reason.get() == kind;
    }

    /// The same status with another time.
    public TaskStatus observedAt(Instant at) {
        return new TaskStatus(at, state, message, err, reason, containerStatus, portStatus, pull);
    }

    /// The same state with another message and error.
    public TaskStatus withMessageAndError(String otherMessage, String otherErr) {
        return new TaskStatus(timestamp, state, otherMessage, otherErr, reason, containerStatus, portStatus, pull);
    }

    public TaskStatus withError(Reason kind, String error) {
        return new TaskStatus(timestamp, state, message, error, Optional.of(kind), containerStatus, portStatus, pull);
    }

    public TaskStatus withPorts(List<PortConfig> ports) {
        return new TaskStatus(timestamp, state, message, err, reason, containerStatus, new PortStatus(ports), pull);
    }

    public TaskStatus withContainer(ContainerStatus container) {
        return new TaskStatus(timestamp, state, message, err, reason, Optional.of(container), portStatus, pull);
    }

    /// As in [ContainerStatus]; empty without a container.
    public String imageDigest() {
        return containerStatus.map(ContainerStatus::imageDigest).orElse("");
    }

    public Optional<String> containerId() {
        return containerStatus.map(ContainerStatus::containerId);
    }

    /// As in [ContainerStatus].
    public boolean hasLocalData() {
        return containerStatus.filter(ContainerStatus::hasLocalData).isPresent();
    }

    /// Whether the container's process has been started. In the state `starting`, that may still fail.
    public boolean hasProcess() {
        return containerStatus.filter(container -> container.pid() > 0).isPresent();
    }

    public TaskStatus withPull(Optional<Pull> result) {
        return new TaskStatus(timestamp, state, message, err, reason, containerStatus, portStatus, result);
    }

    /// Whether the task only records that an update could not pull its image. It never had an address.
    public boolean isFailedPull() {
        return state == TaskState.REJECTED && pull.isPresent();
    }
}
