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

/// All that a node has to say about volumes. Each message replaces the one before.
///
/// The node may be faulty or malicious: the leader takes a report only from the node that has the order for it.
///
/// @param unclaimed the node's other named volumes
/// @param freeBytes roughly the room that the node has for more volumes; empty if it does not say
/// @param inDocker the names under which a Docker on the node's server has files, and the node has none
public record VolumeReports(
        List<Report> reports, Map<String, Volume.Content> unclaimed, Optional<Long> freeBytes, List<String> inDocker) {
    /// The most unclaimed volumes that a node reports.
    public static final int UNCLAIMED_MAX = 2000;

    /// The most reports of a node.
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

    public VolumeReports(List<Report> reports, Map<String, Volume.Content> unclaimed) {
        this(reports, unclaimed, Optional.empty(), List.of());
    }

    /// @param epoch the epoch of the order that it answers
    /// @param diskFault how writes to the volume's file system go wrong; empty if they work
    public record Report(Id<Volume> volume, long epoch, OrderStatus news, Optional<Volume.DiskFault> diskFault) {
        public Report(Id<Volume> volume, long epoch, OrderStatus news) {
            this(volume, epoch, news, Optional.empty());
        }

        public Report {
            Objects.requireNonNull(volume, "a report needs a volume");
            Objects.requireNonNull(news, "a report needs news");
        }
    }

    /// What has become of an order.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface OrderStatus {}

    /// The owner has the data, or a previous owner that must hold its copy has that.
    ///
    /// @param ownEpoch the epoch of its copy
    /// @param sizeBytes negative before it was measured
    /// @param notice what must still happen before the data is whole; empty if nothing
    public record Kept(long ownEpoch, long sizeBytes, String notice) implements OrderStatus {
        public Kept {
            notice = truncate(notice);
        }
    }

    /// The owner cannot follow its order yet.
    public record Waiting(String why) implements OrderStatus {
        public Waiting {
            why = truncate(why);
        }
    }

    /// The node has a copy for which it has no order. The report has the epoch of that copy.
    public record Unordered() implements OrderStatus {}

    /// The owner does not have the data.
    public record Missing() implements OrderStatus {}

    /// The volume was removed on purpose, or is not one to pin.
    public record Gone() implements OrderStatus {}

    /// A former owner no longer has a copy under the volume's name.
    public record Released() implements OrderStatus {}

    /// The target's progress in one phase of a transfer.
    public record Copied(String transfer, Volume.Phase phase, Volume.Progress progress) implements OrderStatus {
        public Copied {
            Objects.requireNonNull(progress, "a report of a copy needs its progress");
        }
    }

    /// A round is on the standby's disk, and survives a power failure.
    ///
    /// @param capturedAfter the time from the round's start on this node to the moment that the copy shows, at
    ///     most
    /// @param pause how long the tasks were paused; zero if they were not
    /// @param notice why the node lacks an image that a take-over needs; empty if it does not
    /// @param isEmpty whether the round found no file in any of its volumes
    public record RoundDone(
            String standby, long round, Duration capturedAfter, Duration pause, String notice, boolean isEmpty)
            implements OrderStatus {
        public RoundDone {
            Objects.requireNonNull(capturedAfter, "a report of a round needs its moment");
            Objects.requireNonNull(pause, "a report of a round needs its pause");
            notice = truncate(notice);
        }

        public RoundDone withNotice(String next) {
            return new RoundDone(standby, round, capturedAfter, pause, next, isEmpty);
        }
    }

    /// A round has failed, and the standby is as it was. The leader orders the next one.
    ///
    /// @param isFull whether the standby's node lacks room
    public record RoundFailed(String standby, long round, String reason, boolean isFull) implements OrderStatus {
        public RoundFailed {
            reason = reason.isBlank() ? "the node gave no reason" : truncate(reason);
        }
    }

    /// The node has no whole copy of this standby: not yet, or no longer.
    public record NoStandby(String standby) implements OrderStatus {}

    /// A backup is made, or has passed its check.
    ///
    /// @param sizeBytes the size of its files; empty for a check
    public record Saved(String run, String snapshot, String warning, Optional<Long> sizeBytes) implements OrderStatus {
        public Saved {
            snapshot = truncate(snapshot);
            warning = truncate(warning);
        }
    }

    /// @param work the id of a transfer or a backup
    public record Failed(String work, String why) implements OrderStatus {
        public Failed {
            why = why.isBlank() ? "the node gave no reason" : truncate(why);
        }
    }

    private static String truncate(String text) {
        return Printable.line(text, TEXT_CHARACTERS_MAX);
    }
}
