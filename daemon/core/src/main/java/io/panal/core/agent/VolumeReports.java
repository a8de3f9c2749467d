package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Volume;
import io.panal.api.reason.TaskText;
import io.panal.api.text.Printable;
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
/// @param storage the node's shares, and its volumes with driver options; empty if not reported
public record VolumeReports(
        List<Report> reports,
        Map<String, Volume.Content> unclaimed,
        Optional<Long> freeBytes,
        List<String> inDocker,
        @Since("0.5.0") Optional<NodeStorage> storage) {
    /// The maximum number of unmanaged volumes in a node's report to the leader. These are local volumes that the
    /// swarm does not track. The same limit applies separately to Docker's volumes.
    public static final int UNCLAIMED_MAX = 2000;

    /// Limits the swarm-managed volumes in a node's report to the leader.
    public static final int REPORTS_MAX = 10_000;

    /// Limits the length of a volume name that a node reports to the leader.
    private static final int NAME_CHARACTERS_MAX = 255;
    /// The length at which a node's error or notice about a volume is truncated.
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

    /// Creates a node's volume report that omits the free disk space and Docker's volumes.
    public VolumeReports(List<Report> reports, Map<String, Volume.Content> unclaimed) {
        this(reports, unclaimed, Optional.empty(), List.of(), Optional.empty());
    }

    /// A node's status for a single swarm-managed volume.
    ///
    /// @param epoch the ownership epoch in the desired state to which the report responds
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

    /// A node's progress or result in bringing a volume to the desired state.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface OrderStatus {}

    /// Reports that the node has a volume's data, either as the owner or as a previous owner that must keep a
    /// copy.
    ///
    /// @param ownEpoch the ownership version of the node's copy
    /// @param sizeBytes the volume's size; negative until measured
    /// @param notice the step that is still needed before the data is complete; empty if none
    public record Kept(long ownEpoch, long sizeBytes, String notice) implements OrderStatus {
        public Kept {
            notice = truncate(notice);
        }
    }

    /// Reports why the node cannot bring its volume to the desired state yet.
    public record Waiting(String why) implements OrderStatus {
        public Waiting {
            why = truncate(why);
        }
    }

    /// Reports that the node has a copy of a volume that the leader has not assigned to the node. The report
    /// carries the copy's epoch (ownership version).
    public record Unordered() implements OrderStatus {}

    /// Reports that a volume's data is missing from the node that should store the volume.
    public record Missing() implements OrderStatus {}

    /// Reports that the volume was removed on purpose, or cannot be bound to a node.
    public record Gone() implements OrderStatus {}

    /// Reports that a volume's previous owner node has given up the volume, and keeps no copy under the volume's
    /// name.
    public record Released() implements OrderStatus {}

    /// Reports that a volume's previous owner has turned its copy into the whole standby with this ID.
    @Since("0.5.0")
    public record Inherited(String standby) implements OrderStatus {}

    /// Reports the target node's progress in a phase of a volume transfer.
    public record Copied(String transfer, Volume.Phase phase, Volume.Progress progress) implements OrderStatus {
        public Copied {
            Objects.requireNonNull(progress, "a report of a copy needs its progress");
        }
    }

    /// Reports that a replication pass has finished, and that the standby node has stored the volume's data
    /// durably.
    ///
    /// @param capturedAfter the longest possible time between the start of the pass on this node and the point in
    ///     time that the replica reflects
    /// @param pause the time for which the tasks were paused; zero if not paused
    /// @param notice the reason why an image needed for a failover is missing; empty if all images are present
    /// @param isEmpty whether the pass found no file in any volume
    public record RoundDone(
            String standby, long round, Duration capturedAfter, Duration pause, String notice, boolean isEmpty)
            implements OrderStatus {
        public RoundDone {
            Objects.requireNonNull(capturedAfter, "a report of a round needs its moment");
            Objects.requireNonNull(pause, "a report of a round needs its pause");
            notice = truncate(notice);
        }

        /// Returns a copy of this replication report with a new notice. The notice explains why a container
        /// image that a failover needs is missing.
        public RoundDone withNotice(String next) {
            return new RoundDone(standby, round, capturedAfter, pause, next, isEmpty);
        }
    }

    /// Reports that a replication pass has failed, and left the volume's standby replica unchanged. The leader
    /// schedules the next pass.
    ///
    /// @param isFull whether the replica's node lacks disk space
    public record RoundFailed(String standby, long round, String reason, boolean isFull) implements OrderStatus {
        public RoundFailed {
            reason = reason.isBlank() ? TaskText.NONE_GIVEN.format() : truncate(reason);
        }
    }

    /// Reports that the node has no complete standby replica of the volume, either not yet or no longer.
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
    /// @param isInconclusive whether a check could not try its snapshot, and so says nothing about the data
    public record Failed(
            String work,
            String why,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean isInconclusive)
            implements OrderStatus {
        /// Creates the report of an ordinary failure.
        public Failed(String work, String why) {
            this(work, why, false);
        }

        public Failed {
            why = why.isBlank() ? TaskText.NONE_GIVEN.format() : truncate(why);
        }
    }

    /// Reduces a node's untrusted message to a single printable line of limited length.
    private static String truncate(String text) {
        return Printable.line(text, TEXT_CHARACTERS_MAX);
    }
}
