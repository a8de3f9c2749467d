package io.panal.core.model;

import io.panal.core.schedule.Cron;
import io.panal.core.setting.LabelPlace;
import io.panal.core.setting.Setting;
import io.panal.core.setting.ValueType;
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
    static final ValueType<Map<String, Integer>> RETENTION = ValueType.text(
                    "a number above 0 for last, hourly, daily, weekly, monthly or yearly",
                    "daily=7",
                    "(last|hourly|daily|weekly|monthly|yearly)=[1-9][0-9]{0,5}")
            .list()
            .map(VolumeSettings::parseRetention);

    /// The value type for constraints on the nodes that may get a volume's copy. Accepts only attributes that
    /// managers set, because a node controls its own host name and engine labels.
    static final ValueType<List<String>> NODE_CONSTRAINTS = ValueType.text(
                    "a constraint on node.role, node.id or node.labels",
                    "node.labels.data==true",
                    "node\\.role *[=!]= *(manager|worker)|node\\.(id|labels\\.[\\w.-]+) *[=!]= *[\\w.:/-]+")
            .list();

    /// The technique that makes a backup of a volume consistent.
    public enum Method {
        PAUSE,
        DUMP,
        SNAPSHOT,
        /// Reads the files while tasks may change the data, with no guarantee of consistency.
        LIVE
    }

    /// The policy for moving a volume to another node automatically.
    public enum Move {
        NEVER,
        DRAIN
    }

    /// Selects whether a user or the leader starts the failover to a volume's standby.
    public enum FailoverMode {
        MANUAL,
        AUTO
    }

    /// The number of tasks that may write to a volume at once.
    public enum Writers {
        ONE,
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
                        (hasDump ? "it must be dump beside %s" : "the method dump needs a command in %s")
                                .formatted(Label.BACKUP_DUMP)));
    }

    /// Returns the first scheduled time that no successful backup has followed; empty without a schedule.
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

    /// Returns whether the label forbids a drain to move the volume, even to its standby.
    public boolean staysAtDrain() {
        return settings.find(Label.VOLUME_MOVE).equals(Optional.of(Move.NEVER));
    }

    /// Returns the time between the starts of two replication rounds; empty if no standby is configured.
    public Optional<Duration> standbyInterval() {
        return settings.find(Label.VOLUME_STANDBY);
    }

    /// Returns whether the volume is configured with a standby and fails over without a user's request.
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

    /// Returns the configured backup method. Empty means the default: a snapshot on btrfs, and a pause elsewhere.
    /// If stored labels contradict each other, the dump wins.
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

    private static Map<String, Integer> parseRetention(List<String> rules) {
        if (rules.isEmpty()) {
            throw new IllegalArgumentException("write at least one rule, such as daily=7");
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
