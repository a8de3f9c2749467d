package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.schedule.Cron;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The backup, move and standby settings from the labels of a volume or of the swarm. A string is empty if the
/// label is missing.
public record VolumeSettings(Settings settings) {
    /// The label value type for backup retention rules, such as `daily=7,weekly=4`.
    static final ValueType<Map<String, Integer>> RETENTION = ValueType.text(
                    LabelText.VALUE_RETENTION.format(),
                    "daily=7",
                    "(last|hourly|daily|weekly|monthly|yearly)=[1-9][0-9]{0,5}")
            .list()
            .map(VolumeSettings::parseRetention);

    /// The value type for constraints on the nodes that may get a volume's copy. Accepts only attributes that
    /// managers set, because a node controls its own host name and engine labels.
    static final ValueType<List<String>> NODE_CONSTRAINTS = ValueType.text(
                    LabelText.VALUE_CONSTRAINT.format(),
                    "node.labels.data==true",
                    "node\\.role *[=!]= *(manager|worker)|node\\.(id|labels\\.[\\w.-]+) *[=!]= *[\\w.:/-]+")
            .list();

    /// The technique that makes a backup of a volume consistent.
    public enum Method {
        /// Pauses the volume's tasks, so that the backup gets consistent files.
        PAUSE,
        /// Saves the output of a dump command instead of the volume's files.
        DUMP,
        /// Reads the files from a file system snapshot.
        SNAPSHOT,
        /// Reads the files while tasks may change the data, with no guarantee of consistency.
        LIVE
    }

    /// The policy for moving a volume to another node automatically.
    public enum Move {
        /// The volume never moves automatically.
        NEVER,
        /// The volume moves to another node when the owner node is drained.
        DRAIN
    }

    /// Selects who starts the failover to a volume's standby replica: a user or the leader.
    public enum FailoverMode {
        /// A user must request the failover to the volume's standby replica.
        MANUAL,
        /// The leader promotes the standby replica when the volume's node is lost.
        AUTO
    }

    /// The number of tasks that may write to a volume at once.
    public enum Writers {
        /// Allows only a single task to write to the volume at a time.
        ONE,
        /// Several tasks may write to the volume concurrently.
        MANY
    }

    /// Parses the settings in a volume's labels.
    public static VolumeSettings of(Map<String, String> labels) {
        return new VolumeSettings(Settings.of(labels, LabelPlace.VOLUME));
    }

    /// Returns the settings from a stored volume's labels.
    public static VolumeSettings of(Volume volume) {
        return of(volume.labels());
    }

    /// Records a label error if the backup method and the dump command contradict each other.
    static void validate(Settings settings) {
        boolean hasDump = settings.find(Label.BACKUP_DUMP).isPresent();
        settings.find(Label.BACKUP_BY)
                .ifPresent(method -> settings.require(
                        (method == Method.DUMP) == hasDump,
                        Label.BACKUP_BY,
                        (hasDump ? LabelText.MUST_BE_DUMP : LabelText.DUMP_NEEDS_COMMAND).format(Label.BACKUP_DUMP)));
    }

    /// Returns when the volume's next backup is or was due: the first scheduled time after the last successful
    /// backup. Empty without a schedule.
    public static Optional<Instant> backupDueAt(Volume volume) {
        return volume.backups()
                .lastGood()
                .or(volume.backups()::last)
                .map(Volume.Outcome::at)
                .or(volume.backups()::settledUntil)
                .flatMap(since -> of(volume).schedule().flatMap(cron -> cron.next(since)));
    }

    /// Returns whether the labels request a move of the volume when the owner node is drained.
    public boolean movesAtDrain() {
        return settings.value(Label.VOLUME_MOVE) == Move.DRAIN;
    }

    /// Returns whether a label explicitly keeps the volume on a drained node, even if another node has a standby
    /// replica.
    public boolean staysAtDrain() {
        return settings.find(Label.VOLUME_MOVE).equals(Optional.of(Move.NEVER));
    }

    /// Returns how often replication to the volume's standby replica starts; empty if no replica is configured.
    public Optional<Duration> standbyInterval() {
        return settings.find(Label.VOLUME_STANDBY);
    }

    /// Returns whether the volume is configured with a standby replica, and fails over without a user's request.
    public boolean hasAutomaticFailover() {
        return standbyInterval().isPresent() && settings.value(Label.VOLUME_FAILOVER) == FailoverMode.AUTO;
    }

    /// Returns the name of the secret with the restic repository's settings; empty if not set.
    public String repository() {
        return stringValue(Label.BACKUP_TO);
    }

    /// Returns the value of a string label; empty if the label is missing or invalid.
    public String stringValue(Setting<String> setting) {
        return settings.find(setting).orElse("");
    }

    /// Returns the cron schedule of backups in the configured time zone, if set.
    public Optional<Cron> schedule() {
        return settings.find(Label.BACKUP_SCHEDULE).map(cron -> cron.withZone(settings.value(Label.BACKUP_TIMEZONE)));
    }

    /// Returns the cron schedule for verifying backups in the configured time zone, if set.
    public Optional<Cron> verification() {
        return settings.find(Label.BACKUP_VERIFY).map(cron -> cron.withZone(settings.value(Label.BACKUP_TIMEZONE)));
    }

    /// Returns how the volume's backups are made consistent, according to the labels. Empty means the default: a
    /// file system snapshot on btrfs, and pausing the containers elsewhere. If the labels request both a database
    /// dump and another method, the dump applies.
    public Optional<Method> method() {
        return isDump()
                ? Optional.of(Method.DUMP)
                : settings.find(Label.BACKUP_BY).filter(by -> by != Method.DUMP);
    }

    /// Returns whether backups save the output of a dump command instead of the files.
    public boolean isDump() {
        return settings.find(Label.BACKUP_DUMP).isPresent();
    }

    /// Returns the retention counts for restic's `--keep-KEY N` options; empty to keep all snapshots.
    public Map<String, Integer> keep() {
        return settings.find(Label.BACKUP_KEEP).orElse(Map.of());
    }

    /// Parses backup retention rules such as `daily=7` into snapshot counts by period. `last` defaults to 3.
    private static Map<String, Integer> parseRetention(List<String> rules) {
        if (rules.isEmpty()) {
            throw new IllegalArgumentException(LabelText.NEEDS_RULE.format());
        }
        // `daily` keeps only a day's last snapshot, so without `last` the backup of a volume that was just emptied
        // would delete the good snapshot.
        Map<String, Integer> counts = new TreeMap<>(Map.of("last", 3));
        for (String rule : rules) {
            String[] parts = rule.split("=", 2);
            counts.put(parts[0], Integer.valueOf(parts[1]));
        }
        return Collections.unmodifiableMap(counts);
    }
}
