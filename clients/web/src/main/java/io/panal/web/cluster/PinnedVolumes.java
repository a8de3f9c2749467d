package io.panal.web.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.model.Label;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.view.StandbyView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The swarm's pinned volumes (volumes bound to one node), as JSON for the dashboard.
///
/// A read-only user gets neither the backup repository, nor commands, nor the output of programs, all of which may
/// contain credentials.
///
/// @param pins whether the engine supports pinned volumes; false for Docker
public record PinnedVolumes(boolean pins, List<VolumeSummary> volumes) {
    /// A pinned volume, as the dashboard displays it.
    ///
    /// @param node the ID of the node that owns the volume
    /// @param notice the condition for which the node waits; empty for a read-only user, who only sees the state
    ///     `not ready`
    /// @param size the size in bytes
    /// @param standby the volume's replica; null if there is none
    public record VolumeSummary(
            String name,
            String stack,
            String node,
            String hostname,
            String state,
            String notice,
            long size,
            String createdAt,
            List<String> services,
            Moves moves,
            Backups backups,
            @Nullable Standby standby) {
        @JsonProperty
        ObjectNode noticeReason() {
            return ReasonJson.of(notice);
        }
    }

    /// The state of a volume's standby replica, for the dashboard.
    ///
    /// @param hostname the name of the standby's node; empty if no node is suitable
    /// @param copiedAt the time of the copy; empty until there is a complete copy
    /// @param lossSeconds the period whose writes the standby may lack; -1 while a task may write
    /// @param isFit whether a failover would be possible if the volume's node were lost
    /// @param takeoverEpoch the volume's epoch if a user may start a failover now; otherwise 0
    /// @param trouble the reason why a failover is impossible, or why the last replication round has failed
    /// @param volumes the names of all volumes that fail over together
    /// @param isStopPlanned whether the volume's node or daemon was stopped in order, so that waiting loses nothing
    public record Standby(
            String node,
            String hostname,
            String copiedAt,
            long lossSeconds,
            long intervalSeconds,
            boolean isAutomatic,
            boolean isFit,
            long takeoverEpoch,
            String trouble,
            List<String> volumes,
            boolean isStopPlanned) {}

    /// The transfers of a volume between nodes, for the dashboard.
    ///
    /// @param atDrain whether the volume moves when the node is drained
    /// @param current the running move or restore, or null
    /// @param last the outcome of the previous transfer, or null
    public record Moves(
            boolean atDrain,
            @Nullable Transfer current,
            @Nullable Outcome last) {}

    /// The progress of a volume's running move or restore.
    ///
    /// @param done the bytes that have been copied
    /// @param total the bytes to copy in all
    public record Transfer(String kind, String hostname, String phase, long done, long total) {}

    /// The backup settings of a volume and the latest results, for the dashboard. An outcome is null if there has
    /// been no such run.
    ///
    /// @param keep the retention rules
    /// @param dueAt the first scheduled time that no successful backup has followed
    public record Backups(
            String repository,
            String schedule,
            String keep,
            boolean isRunning,
            String nextAt,
            String dueAt,
            @Nullable Outcome last,
            @Nullable Outcome lastGood,
            @Nullable Outcome lastCheck,
            @Nullable Outcome lastGoodCheck) {}

    /// The result of a finished transfer, backup or backup check.
    ///
    /// @param result the word `good`, `failed` or `cancelled`
    /// @param text the error or a warning
    public record Outcome(String at, String result, String text) {
        @JsonProperty
        ObjectNode textReason() {
            return ReasonJson.of(text);
        }
    }

    /// Fetches the swarm's pinned volumes (volumes bound to one node) from a manager.
    ///
    /// @param isReader whether to omit the fields that a read-only user may not see
    public static PinnedVolumes read(DaemonAddress manager, boolean isReader) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            Optional<List<VolumeView>> all = SwarmVolumes.list(engine);
            return new PinnedVolumes(
                    all.isPresent(),
                    all.orElse(List.of()).stream()
                            .map(volume -> summarize(volume, isReader))
                            .toList());
        }
    }

    /// Converts a swarm volume from the API to the dashboard's format.
    ///
    /// @param isReader whether to hide sensitive text from a read-only user
    static VolumeSummary summarize(VolumeView volume, boolean isReader) {
        Map<String, String> labels = volume.labels();
        String notice = volume.notice();
        return new VolumeSummary(
                volume.name(),
                labels.getOrDefault("com.docker.stack.namespace", ""),
                volume.nodeId(),
                volume.hostname(),
                volume.state().equals("ready") && !notice.isEmpty() ? "not ready" : volume.state(),
                isReader ? "" : notice,
                volume.sizeBytes(),
                volume.createdAt(),
                volume.services(),
                new Moves(
                        volume.movesAtDrain()
                                || labels.getOrDefault(Label.VOLUME_MOVE.key(), "")
                                        .equals("drain"),
                        volume.hasTransfer() ? transfer(volume.transfer()) : null,
                        outcome(volume.lastTransfer(), isReader)),
                backups(volume, isReader),
                volume.hasStandby() ? standby(volume, isReader) : null);
    }

    /// Extracts the state of a volume's failover replica for the dashboard. Hides the error text from a read-only
    /// user.
    private static Standby standby(VolumeView volume, boolean isReader) {
        StandbyView standby = volume.standby();
        return new Standby(
                standby.nodeId(),
                standby.hostname(),
                standby.copiedAt(),
                standby.hasLossSeconds() ? standby.lossSeconds() : -1,
                standby.intervalSeconds(),
                standby.isAutomatic(),
                standby.obstacle().isEmpty(),
                standby.refusal().isEmpty() ? volume.epoch() : 0,
                isReader ? "" : standby.text(standby.error().isEmpty() ? "Obstacle" : "Error"),
                standby.volumes(),
                standby.isStopPlanned() || standby.hasExtendedLease());
    }

    /// Converts the progress of a volume's move or restore to the dashboard's format.
    private static Transfer transfer(VolumeView.Transfer transfer) {
        return new Transfer(
                transfer.kind(), transfer.hostname(), transfer.phase(), transfer.doneBytes(), transfer.totalBytes());
    }

    /// Extracts a volume's backup settings and results for the dashboard. Hides the repository and messages from a
    /// read-only user.
    private static Backups backups(VolumeView volume, boolean isReader) {
        Map<String, String> labels = volume.labels();
        String schedule = labels.getOrDefault(Label.BACKUP_SCHEDULE.key(), "");
        String zone = labels.getOrDefault(Label.BACKUP_TIMEZONE.key(), "UTC");
        return new Backups(
                isReader ? "" : labels.getOrDefault(Label.BACKUP_TO.key(), "").strip(),
                schedule.isEmpty() ? "" : "%s (%s)".formatted(schedule, zone),
                labels.getOrDefault(Label.BACKUP_KEEP.key(), ""),
                volume.hasBackup(),
                volume.nextBackupAt(),
                volume.backupDueAt(),
                outcome(volume.lastBackup(), isReader),
                outcome(volume.lastGoodBackup(), isReader),
                outcome(volume.lastCheck(), isReader),
                outcome(volume.lastGoodCheck(), isReader));
    }

    /// Converts the result of a volume's transfer, backup or check; null if none has run. Hides the message from a
    /// read-only user.
    private static @Nullable Outcome outcome(VolumeView.Outcome outcome, boolean isReader) {
        if (!outcome.hasEnded()) {
            return null;
        }
        String error = outcome.error();
        String result = error.isEmpty() ? "good" : outcome.isCancelled() ? "cancelled" : "failed";
        String text = error.isEmpty() ? outcome.warning() : error;
        return new Outcome(outcome.endedAt(), result, isReader ? "" : text);
    }
}
