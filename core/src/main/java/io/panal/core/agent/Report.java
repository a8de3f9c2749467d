package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.TaskStatus.ContainerStatus;
import io.panal.core.text.Printable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A node's report of a task's status to the leader.
///
/// The node may be faulty or malicious. Incomplete reports are rejected and long strings are truncated, so that a
/// report always fits into a Raft log entry.
public record Report(Id<Task> task, TaskStatus status) {
    // These texts stay in the state for each task of the node, and for each task in its services' histories.
    /// The length at which a task's reported error is truncated.
    private static final int ERROR_CHARACTERS_MAX = 1024;
    /// The length at which a task's reported status message is truncated.
    private static final int MESSAGE_CHARACTERS_MAX = 256;
    /// The length at which a reported container ID is truncated.
    private static final int ID_CHARACTERS_MAX = 64;
    /// Limits a reported image digest to the length of `sha256:` plus 64 digits.
    private static final int DIGEST_CHARACTERS_MAX = 71;

    /// Limits the estimated size of a task's reported ports, so that the report fits into the Raft log.
    private static final int PORTS_BYTES_MAX = 1 << 20;
    /// The estimated memory size of one reported port, without the name.
    private static final int PORT_BYTES = 64;

    public Report {
        Objects.requireNonNull(task, "a report needs a task");
        Objects.requireNonNull(status.timestamp(), "a report needs a time");
        Objects.requireNonNull(status.state(), "a report has a state");
        if (bytes(status.portStatus().ports()) > PORTS_BYTES_MAX) {
            throw new IllegalArgumentException("a report has more ports than the log can store");
        }
        status = status.withMessageAndError(
                Printable.lines(status.message(), MESSAGE_CHARACTERS_MAX),
                Printable.lines(status.err(), ERROR_CHARACTERS_MAX));
        status = status.containerStatus()
                .map(container -> new ContainerStatus(
                        Printable.lines(container.containerId(), ID_CHARACTERS_MAX),
                        container.pid(),
                        container.exitCode(),
                        Printable.lines(container.imageDigest(), DIGEST_CHARACTERS_MAX),
                        container.hasLocalData()))
                .map(status::withContainer)
                .orElse(status);
        if (status.pull().isPresent()) {
            TaskStatus.Pull reportedPull = status.pull().get();
            var truncated = new TaskStatus.Pull(
                    Printable.lines(reportedPull.id(), MESSAGE_CHARACTERS_MAX),
                    Printable.lines(reportedPull.error(), ERROR_CHARACTERS_MAX));
            // Only the leader records a failed pull as a task.
            status = status.withPull(status.isFailedPull() ? Optional.empty() : Optional.of(truncated));
        }
    }

    /// Estimates the heap bytes of the report's strings and ports. The serialized size would underestimate the
    /// heap, because an empty port serializes to only two bytes.
    public long bytes() {
        int container = status.containerStatus()
                .map(state -> state.containerId().length() + state.imageDigest().length())
                .orElse(0);
        return 2L
                        * (task.value().length()
                                + status.message().length()
                                + status.err().length()
                                + status.pull()
                                        .map(pull -> pull.id().length()
                                                + pull.error().length())
                                        .orElse(0)
                                + container)
                + bytes(status.portStatus().ports());
    }

    /// Estimates the memory size of a task's reported ports.
    private static long bytes(List<PortConfig> ports) {
        return ports.stream()
                .mapToLong(port -> PORT_BYTES + 3L * port.name().length())
                .sum();
    }
}
