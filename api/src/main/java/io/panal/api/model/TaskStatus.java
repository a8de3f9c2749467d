package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The last reported state of a task. The leader sets the status until the task is assigned, and the node
/// afterwards.
///
/// @param message Docker's text for the state ("pending task scheduling", "started")
/// @param err the reason why the task cannot continue; empty if there is no error
/// @param reason the category of `err`, present exactly if there is an error; hidden from clients
/// @param pull the result of pre-pulling the images for the task's successor; hidden from clients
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

    /// The result of a node's pre-pull of the images for an update.
    ///
    /// @param id the id of the pull request from the leader
    /// @param error the pull's error message; empty if the node has the images
    public record Pull(String id, String error) {
        /// Returns the error message of the image pull; empty if the pull succeeded.
        public Optional<String> failure() {
            return error.isEmpty() ? Optional.empty() : Optional.of(error);
        }
    }

    /// The machine-readable category of a task's error, for the errors that affect decisions.
    public enum Reason {
        /// The scheduler has found no node that can run the task.
        NO_SUITABLE_NODE,
        /// The task waits for another service, or for the `pre_start` commands of the task's own service.
        DEPENDENCY,
        /// The task waits for a volume, for example because the volume is moving or on a node that is down.
        VOLUME_UNAVAILABLE,
        /// Another service writes to a volume of the task.
        VOLUME_IN_USE,
        /// The kernel's OOM killer has killed a process of the task.
        OUT_OF_MEMORY,
        /// The task's image is neither on the node nor available from a registry.
        IMAGE_UNAVAILABLE,
        /// Split-brain protection delays the task, because the replica's previous task may still be running.
        SLOT_FENCED,
        /// Split-brain protection has stopped the task, because the leader's lease (permission to run) has
        /// expired.
        LEASE_ENDED,
        /// The task's error fits no specific category.
        OTHER;

        /// Derives the category from an error message that has arrived without a category: through the Engine
        /// API, or from release 0.2.0.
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

    /// The id, PID and exit code of a task's container.
    ///
    /// @param exitCode the exit code; 0 while the container is running
    /// @param imageDigest the digest of the container's image; may be empty if the task's spec has the digest.
    ///     Hidden from clients
    /// @param hasLocalData whether the container writes to a volume that binds a directory on a local disk
    /// @param isSubstitute whether the image is made from Debian's packages, under an official image's name
    /// @param anonymousVolumes the volumes that the task passes on to its successor. Hidden from clients
    /// @param imageStack the stack for which the image was built, if any. Hidden from clients
    /// @param hasResponded whether the task has responded to its probe without a 5xx. Hidden from clients
    public record ContainerStatus(
            String containerId,
            long pid,
            int exitCode,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String imageDigest,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasLocalData,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isSubstitute,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<AnonymousVolume> anonymousVolumes,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) String imageStack,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasResponded) {
        public ContainerStatus {
            containerId = containerId == null ? "" : containerId;
            anonymousVolumes = List.copyOf(anonymousVolumes);
        }

        /// Creates a container status with no image digest and no local data.
        public ContainerStatus(String containerId, long pid, int exitCode) {
            this(containerId, pid, exitCode, "", false, false, List.of(), "", false);
        }

        /// Returns a copy with the digest of the image that the container runs.
        public ContainerStatus withImageDigest(String digest) {
            return new ContainerStatus(
                    containerId,
                    pid,
                    exitCode,
                    digest,
                    hasLocalData,
                    isSubstitute,
                    anonymousVolumes,
                    imageStack,
                    hasResponded);
        }

        /// Returns a copy that records whether the container writes to a volume bound to a directory on a
        /// local disk.
        public ContainerStatus withLocalData(boolean has) {
            return new ContainerStatus(
                    containerId,
                    pid,
                    exitCode,
                    imageDigest,
                    has,
                    isSubstitute,
                    anonymousVolumes,
                    imageStack,
                    hasResponded);
        }

        /// Returns a copy with the volumes that the task passes on.
        ContainerStatus withAnonymousVolumes(List<AnonymousVolume> volumes) {
            return new ContainerStatus(
                    containerId,
                    pid,
                    exitCode,
                    imageDigest,
                    hasLocalData,
                    isSubstitute,
                    volumes,
                    imageStack,
                    hasResponded);
        }

        private ContainerStatus markResponded() {
            return new ContainerStatus(
                    containerId,
                    pid,
                    exitCode,
                    imageDigest,
                    hasLocalData,
                    isSubstitute,
                    anonymousVolumes,
                    imageStack,
                    true);
        }
    }

    /// The ports that a task publishes in host mode.
    public record PortStatus(List<PortConfig> ports) {
        /// The status of a task that publishes no host-mode ports.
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

    /// Creates a status without an error, a container or ports.
    public static TaskStatus of(Instant at, TaskState state, String message) {
        return new TaskStatus(
                at, state, message, "", Optional.empty(), Optional.empty(), PortStatus.NONE, Optional.empty());
    }

    /// Returns whether the task is running without an error. A running task has an error while being stopped as
    /// unhealthy.
    public boolean isReady() {
        return state == TaskState.RUNNING && err.isEmpty();
    }

    /// Returns whether the status has an error of the category `kind`.
    public boolean hasReason(Reason kind) {
        return reason.isPresent() && reason.get() == kind;
    }

    /// Returns a copy with another timestamp.
    public TaskStatus observedAt(Instant at) {
        return new TaskStatus(at, state, message, err, reason, containerStatus, portStatus, pull);
    }

    /// Returns a copy with the same state, but another message and error text.
    public TaskStatus withMessageAndError(String otherMessage, String otherErr) {
        return new TaskStatus(timestamp, state, otherMessage, otherErr, reason, containerStatus, portStatus, pull);
    }

    /// Returns a copy with an error message and the error's category.
    public TaskStatus withError(Reason kind, String error) {
        return new TaskStatus(timestamp, state, message, error, Optional.of(kind), containerStatus, portStatus, pull);
    }

    /// Returns a copy with the ports that the task publishes in host mode.
    public TaskStatus withPorts(List<PortConfig> ports) {
        return new TaskStatus(timestamp, state, message, err, reason, containerStatus, new PortStatus(ports), pull);
    }

    /// Returns a copy with the status of the task's container.
    public TaskStatus withContainer(ContainerStatus container) {
        return new TaskStatus(timestamp, state, message, err, reason, Optional.of(container), portStatus, pull);
    }

    /// Returns the digest of the container's image; empty without a container, or if the task's spec has the
    /// digest.
    public String imageDigest() {
        return containerStatus.map(ContainerStatus::imageDigest).orElse("");
    }

    /// Returns the id of the task's container; empty if no container was reported.
    public Optional<String> containerId() {
        return containerStatus.map(ContainerStatus::containerId);
    }

    /// Returns whether the task's container writes to a volume that binds a directory on a local disk.
    public boolean hasLocalData() {
        return containerStatus.filter(ContainerStatus::hasLocalData).isPresent();
    }

    /// Returns the anonymous volumes that the task passes on to its successor.
    public List<AnonymousVolume> anonymousVolumes() {
        return containerStatus.map(ContainerStatus::anonymousVolumes).orElse(List.of());
    }

    /// Returns whether the task has reported an anonymous volume of this name.
    public boolean hasAnonymousVolume(String name) {
        return anonymousVolumes().stream().anyMatch(volume -> volume.name().equals(name));
    }

    /// Returns a copy with the anonymous volumes of the task's container; the same status without a container.
    public TaskStatus withAnonymousVolumes(List<AnonymousVolume> volumes) {
        return containerStatus.isEmpty() || volumes.equals(anonymousVolumes())
                ? this
                : withContainer(containerStatus.get().withAnonymousVolumes(volumes));
    }

    /// Returns whether the task has responded to its probe without a 5xx.
    public boolean hasResponded() {
        return containerStatus.filter(ContainerStatus::hasResponded).isPresent();
    }

    /// Returns a copy that records a good response to the probe; the same status without a container.
    public TaskStatus markResponded() {
        return containerStatus
                .map(container -> withContainer(container.markResponded()))
                .orElse(this);
    }

    /// Returns whether the task's image is made from Debian's packages, under an official image's name.
    public boolean hasSubstituteImage() {
        return containerStatus.filter(ContainerStatus::isSubstitute).isPresent();
    }

    /// Returns whether the container's process has been started. In the state `starting`, the start may still
    /// fail.
    public boolean hasProcess() {
        return containerStatus.filter(container -> container.pid() > 0).isPresent();
    }

    /// Returns a copy with the result of pre-pulling the images for the task's successor.
    public TaskStatus withPull(Optional<Pull> result) {
        return new TaskStatus(timestamp, state, message, err, reason, containerStatus, portStatus, result);
    }

    /// Returns whether the task exists only to record that an update could not pull the image. Such a task never
    /// had an address.
    public boolean isFailedPull() {
        return state == TaskState.REJECTED && pull.isPresent();
    }
}
