package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Volume;
import io.panal.core.text.Printable;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// A node's complete report about volumes to the leader. Each message replaces the previous message.
///
/// The node may be faulty or malicious: the leader accepts a report only from the node that has the matching
/// order.
///
/// @param unclaimed the node's other named volumes
/// @param freeBytes the approximate free space for more volumes; empty if not reported
/// @param inDocker the names of volumes that have files in a Docker on the same server, but not in Panal
public record VolumeReports(
        List<Report> reports, Map<String, Volume.Content> unclaimed, Optional<Long> freeBytes, List<String> inDocker) {
    /// Limits the unclaimed volumes, and separately Docker's volumes, in a node's message.
    public static final int UNCLAIMED_MAX = 2000;

    /// Limits the reports about pinned volumes in a node's message.
    public static final int REPORTS_MAX = 10_000;

    private static final int NAME_CHARACTERS_MAX = 255;
    private static final int TEXT_CHARACTERS_MAX = 1024;

    public VolumeReports {
        if (reports.size() > REPORTS_MAX
                || inDocker.size() > UNCLAIMED_MAX
                || inDocker.stream().anyMatch(name -> name.length() > NAME_CHARACTERS_MAX)
                || unclaimed.size() > UNCLAIMED_MAX
                || unclaimed.keySet().stream().anyMatch(name -> name.length() > NAME_CHARACTERS_MAX)) {
            throw new IllegalArgumentException("a node reports more volumes than the leader can remember");
        }
        reports = List.copyOf(reports);
        inDocker = List.copyOf(inDocker);
        unclaimed = Collections.unmodifiableMap(new TreeMap<>(unclaimed));
    }

    /// Creates a message without free space or Docker's volumes.
    public VolumeReports(List<Report> reports, Map<String, Volume.Content> unclaimed) {
        this(reports, unclaimed, Optional.empty(), List.of());
    }

    /// A node's status for a single pinned volume.
    ///
    /// @param epoch the epoch of the order to which the report responds
    /// @param diskFault the way in which writes to the volume's file system fail; empty if writes work
    public record Report(Id<Volume> volume, long epoch, OrderStatus news, Optional<Volume.DiskFault> diskFault) {
        /// Creates a report for a volume without a disk fault.
        public Report(Id<Volume> volume, long epoch, OrderStatus news) {
            this(volume, epoch, news, Optional.empty());
        }

        public Report {
            Objects.requireNonNull(volume, "a report needs a volume");
            Objects.requireNonNull(news, "a report needs news");
        }
    }

    /// The progress or result of a volume order on a node.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface OrderStatus {}

    /// Reports that the owner, or a previous owner that must hold a copy, has the volume's data.
    ///
    /// @param ownEpoch the epoch of the node's copy
    /// @param sizeBytes the volume's size; negative until measured
    /// @param notice the step that is still needed before the data is complete; empty if none
    public record Kept(long ownEpoch, long sizeBytes, String notice) implements OrderStatus {
        public Kept {
            notice = truncate(notice);
        }
    }

    /// Reports that the owner cannot carry out the volume's order yet, with the reason.
    public record Waiting(String why) implements OrderStatus {
        public Waiting {
            why = truncate(why);
        }
    }

    /// Reports a copy of a volume for which the node has no order. The report carries that copy's epoch.
    public record Unordered() implements OrderStatus {}

    /// Reports that the owner does not have the volume's data.
    public record Missing() implements OrderStatus {}

    /// Reports that the volume was removed on purpose, or is not eligible for pinning.
    public record Gone() implements OrderStatus {}

    /// Reports that a previous owner no longer has a copy under the volume's name.
    public record Released() implements OrderStatus {}

    /// Reports the target node's progress in a phase of a volume transfer.
    public record Copied(String transfer, Volume.Phase phase, Volume.Progress progress) implements OrderStatus {
        public Copied {
            Objects.requireNonNull(progress, "a report of a copy needs its progress");
        }
    }

    /// Reports that a replication round is durably stored on the standby's disk.
    ///
    /// @param capturedAfter an upper bound for the time from the round's start on this node to the captured
    ///     instant
    /// @param pause the time for which the tasks were paused; zero if not paused
    /// @param notice the reason why an image for a failover is missing; empty if all images are present
    /// @param isEmpty whether the round found no file in any volume
    public record RoundDone(
            String standby, long round, Duration capturedAfter, Duration pause, String notice, boolean isEmpty)
            implements OrderStatus {
        public RoundDone {
            Objects.requireNonNull(capturedAfter, "a report of a round needs its moment");
            Objects.requireNonNull(pause, "a report of a round needs its pause");
            notice = truncate(notice);
        }

        /// Returns a copy with a different explanation of a missing failover image.
        public RoundDone withNotice(String next) {
            return new RoundDone(standby, round, capturedAfter, pause, next, isEmpty);
        }
    }

    /// Reports that a replication round has failed and left the standby unchanged. The leader schedules the next
    /// round.
    ///
    /// @param isFull whether the standby's node lacks disk space
    public record RoundFailed(String standby, long round, String reason, boolean isFull) implements OrderStatus {
        public RoundFailed {
            reason = reason.isBlank() ? "the node gave no reason" : truncate(reason);
        }
    }

    /// Reports that the node has no complete copy of this standby, either not yet or no longer.
    public record NoStandby(String standby) implements OrderStatus {}

    /// Reports that a backup has completed, or has passed verification.
    ///
    /// @param sizeBytes the size of the backed-up files; empty for a verification
    public record Saved(String run, String snapshot, String warning, Optional<Long> sizeBytes) implements OrderStatus {
        public Saved {
            snapshot = truncate(snapshot);
            warning = truncate(warning);
        }
    }

    /// Reports that a transfer or backup has failed, with the reason.
    ///
    /// @param work the ID of the transfer or backup
    public record Failed(String work, String why) implements OrderStatus {
        public Failed {
            why = why.isBlank() ? "the node gave no reason" : truncate(why);
        }
    }

    private static String truncate(String text) {
        return Printable.line(text, TEXT_CHARACTERS_MAX);
    }
}
