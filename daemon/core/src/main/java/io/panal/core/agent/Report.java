package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.TaskStatus.ContainerStatus;
import io.panal.api.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A node's report of a task's status to the leader.
///
/// The node may be faulty or malicious. Incomplete reports are rejected, and long strings and lists of ports are
/// truncated, so that a report always fits into a Raft log entry.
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

    /// Limits the anonymous volumes of a report to as many as an image may declare.
    private static final int ANONYMOUS_VOLUMES_MAX = 256;
    /// The estimated memory size of one reported anonymous volume.
    private static final int ANONYMOUS_VOLUME_BYTES = 400;
    /// The weight of a report without texts and ports, which limits a message to 4,096 reports.
    private static final int RECORD_BYTES = 256;

    public Report {
        Objects.requireNonNull(task, "a report needs a task");
        Objects.requireNonNull(status.timestamp(), "a report needs a time");
        Objects.requireNonNull(status.state(), "a report has a state");
        if (bytes(status.portStatus().ports()) > PORTS_BYTES_MAX) {
            status = status.withPorts(truncate(status.portStatus().ports()));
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
                        container.hasLocalData(),
                        container.isSubstitute(),
                        container.anonymousVolumes().stream()
                                .limit(ANONYMOUS_VOLUMES_MAX)
                                .toList(),
                        Printable.lines(container.imageStack(), ID_CHARACTERS_MAX),
                        container.hasResponded()))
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

    /// Returns the first ports, as many as a report holds.
    private static List<PortConfig> truncate(List<PortConfig> ports) {
        long bytes = 0;
        int count = 0;
        for (PortConfig port : ports) {
            bytes += bytes(List.of(port));
            count += bytes <= PORTS_BYTES_MAX ? 1 : 0;
        }
        return List.copyOf(ports.subList(0, count));
    }

    /// Splits reports into messages that the leader accepts.
    static List<List<Report>> partition(List<Report> reports) {
        List<List<Report>> messages = new ArrayList<>();
        long bytes = 0;
        for (Report report : reports) {
            long weight = report.bytes() + RECORD_BYTES;
            if (messages.isEmpty() || bytes + weight > PORTS_BYTES_MAX) {
                messages.add(new ArrayList<>());
                bytes = 0;
            }
            messages.getLast().add(report);
            bytes += weight;
        }
        return messages;
    }

    /// Estimates the heap bytes of the report's strings and ports. The serialized size would underestimate the
    /// heap, because an empty port serializes to only two bytes.
    public long bytes() {
        int container = status.containerStatus()
                .map(state -> state.containerId().length()
                        + state.imageDigest().length()
                        + state.imageStack().length())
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
                + (long) ANONYMOUS_VOLUME_BYTES * status.anonymousVolumes().size()
                + bytes(status.portStatus().ports());
    }

    /// Estimates the memory size of a task's reported ports.
    private static long bytes(List<PortConfig> ports) {
        return ports.stream()
                .mapToLong(port -> PORT_BYTES + 3L * port.name().length())
                .sum();
    }
}
