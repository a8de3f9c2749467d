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

/// What the labels of a volume, or of the swarm, say about backups. A text is empty if its label is missing.
public record VolumeSettings(Settings settings) {
    static final ValueType<Map<String, Integer>> RETENTION = ValueType.text(
                    "a number above 0 for last, hourly, daily, weekly, monthly or yearly",
                    "daily=7",
                    "(last|hourly|daily|weekly|monthly|yearly)=[1-9][0-9]{0,5}")
            .list()
            .map(VolumeSettings::parseRetention);

    /// Takes only what managers set, because a node chooses its host name and its engine's labels itself.
    static final ValueType<List<String>> NODE_CONSTRAINTS = ValueType.text(
                    "a constraint on node.role, node.id or node.labels",
                    "node.labels.data==true",
                    "node\\.role *[=!]= *(manager|worker)|node\\.(id|labels\\.[\\w.-]+) *[=!]= *[\\w.:/-]+")
            .list();

    /// How a backup becomes consistent.
    public enum Method {
        PAUSE,
        DUMP,
        SNAPSHOT,
        /// Not at all: files are read while they change.
        LIVE
    }

    /// When a volume moves by itself.
    public enum Move {
        NEVER,
        DRAIN
    }

    /// Who lets a standby take over.
    public enum FailoverMode {
        MANUAL,
        AUTO
    }

    /// How many tasks may write to a volume at once.
    public enum Writers {
        ONE,
        MANY
    }

    public static VolumeSettings of(Map<String, String> labels) {
        return new VolumeSettings(Settings.of(labels, LabelPlace.VOLUME));
    }

    public static VolumeSettings of(Volume volume) {
        return of(volume.labels());
    }

    static void validate(Settings settings) {
        boolean hasDump = settings.find(Label.BACKUP_DUMP).isPresent();
        settings.find(Label.BACKUP_BY)
                .ifPresent(method -> settings.require(
                        (method == Method.DUMP) == hasDump,
                        Label.BACKUP_BY,
                        (hasDump ? "it must be dump beside %s" : "the method dump needs a command in %s")
                                .formatted(Label.BACKUP_DUMP)));
    }

    /// The first scheduled time that no good backup has followed; empty without a schedule.
    public static Optional<Instant> backupDueAt(Volume volume) {
        return volume.backups()
                .lastGood()
                .or(volume.backups()::last)
                .map(Volume.Outcome::at)
                .or(volume.backups()::settledUntil)
                .flatMap(since -> of(volume).schedule().flatMap(cron -> cron.next(since)));
    }

    public boolean movesAtDrain() {
        return settings.value(Label.VOLUME_MOVE) == Move.DRAIN;
    }

    /// Returns whether the label forbids a drain to move the volume, even to its standby.
    public boolean staysAtDrain() {
        return settings.find(Label.VOLUME_MOVE).equals(Optional.of(Move.NEVER));
    }

    /// The time from the start of one round of its standby to that of the next; empty without a standby.
    public Optional<Duration> standbyInterval() {
        return settings.find(Label.VOLUME_STANDBY);
    }

    public boolean hasAutomaticFailover() {
        return standbyInterval().isPresent() && settings.value(Label.VOLUME_FAILOVER) == FailoverMode.AUTO;
    }

    /// The name of the secret with restic's settings.
    public String repository() {
        return stringValue(Label.BACKUP_TO);
    }

    public String stringValue(Setting<String> setting) {
        return settings.find(setting).orElse("");
    }

    public Optional<Cron> schedule() {
        return settings.find(Label.BACKUP_SCHEDULE).map(cron -> cron.withZone(settings.value(Label.BACKUP_TIMEZONE)));
    }

    public Optional<Cron> verification() {
        return settings.find(Label.BACKUP_VERIFY).map(cron -> cron.withZone(settings.value(Label.BACKUP_TIMEZONE)));
    }

    /// Empty for a snapshot on btrfs, and a pause elsewhere. If stored labels contradict each other, the dump wins.
    public Optional<Method> method() {
        return isDump()
                ? Optional.of(Method.DUMP)
                : settings.find(Label.BACKUP_BY).filter(by -> by != Method.DUMP);
    }

    public boolean isDump() {
        return settings.find(Label.BACKUP_DUMP).isPresent();
    }

    /// restic's `--keep-KEY N`; empty to keep all snapshots.
    public Map<String, Integer> keep() {
        return settings.find(Label.BACKUP_KEEP).orElse(Map.of());
    }

    private static Map<String, Integer> parseRetention(List<String> rules) {
        if (rules.isEmpty()) {
            throw new IllegalArgumentException("write at least one rule, such as daily=7");
        }
        // `daily` keeps only a day's last snapshot: that of a volume which was just emptied would delete the good one.
        Map<String, Integer> counts = new TreeMap<>(Map.of("last", 3));
        for (String rule : rules) {
            String[] parts = rule.split("=", 2);
            counts.put(parts[0], Integer.valueOf(parts[1]));
        }
        return Collections.unmodifiableMap(counts);
    }
}
