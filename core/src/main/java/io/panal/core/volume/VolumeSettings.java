package io.panal.core.volume;

import io.panal.core.model.Deployment;
import io.panal.core.model.Label;
import io.panal.core.model.Secret;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.core.schedule.Cron;
import io.panal.core.store.View;
import io.panal.core.text.Booleans;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the labels of a volume say about moves and backups.
///
/// @param movesAtDrain whether the volume leaves a node that is drained
/// @param repository the name of the secret with restic's settings; empty if there is none
/// @param method how a backup becomes consistent; empty for a snapshot on btrfs, and a pause elsewhere
/// @param dump the shell command whose output is saved; empty if there is none
/// @param load the shell command that reads such an output after a restore; empty if there is none
/// @param keep restic's `--keep-KEY N`, with `last=3` unless the label says otherwise; empty to keep all snapshots
public record VolumeSettings(
        boolean movesAtDrain,
        String repository,
        Optional<Cron> schedule,
        Optional<Method> method,
        String dump,
        String load,
        Map<String, Integer> keep,
        Extras extras) {
    public static final String MOVE = "io.panal.volume.move";
    public static final String FLUSH = "io.panal.volume.flush";
    public static final String BACKUP = "io.panal.backup.";

    public static final String REPOSITORY = BACKUP + "to";

    /// Why a service is refused for which [#isKeptBy] is false.
    public static final String NOT_PINNED = "only a pinned volume is backed up, and this service does not pin it:"
            + " use a named local volume, and one replica or {{.Task.Slot}} in the name";

    private static final String VOLUME = "io.panal.volume.";
    private static final List<String> VOLUME_KEYS = Label.below(VOLUME);
    private static final List<String> BACKUP_KEYS = Label.below(BACKUP);
    private static final Pattern KEEP = Pattern.compile("(last|hourly|daily|weekly|monthly|yearly)=([1-9][0-9]{0,5})");
    private static final VolumeSettings NONE = new VolumeSettings(
            false, "", Optional.empty(), Optional.empty(), "", "", Map.of(), new Extras("", Optional.empty(), ""));

    /// @param flush the shell command that runs before the last round of a copy; empty if there is none
    /// @param verification when the last backup is checked
    /// @param check the shell command that succeeds on a good backup; empty for the service's health check
    public record Extras(String flush, Optional<Cron> verification, String check) {}

    /// How a backup becomes consistent.
    public enum Method {
        PAUSE,
        DUMP,
        SNAPSHOT,
        /// Not at all: files are read while they change.
        LIVE
    }

    /// A label is unknown or invalid. Users see the message.
    public static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String label;

        Malformed(String label, String why) {
            super("label %s: %s".formatted(label, why));
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /// @throws Malformed if a label that begins with `io.panal.volume.` or `io.panal.backup.` is unknown or invalid
    public static VolumeSettings of(Map<String, String> labels) {
        labels.keySet().forEach(VolumeSettings::refuseUnknown);
        if (Booleans.parse(labels.getOrDefault(VolumeUse.PIN, "true")).isEmpty()) {
            throw new Malformed(VolumeUse.PIN, "write true or false");
        }
        String move = labels.getOrDefault(MOVE, "never");
        if (!List.of("never", "drain").contains(move)) {
            throw new Malformed(MOVE, "write never or drain");
        }
        if (!List.of("one", "many").contains(labels.getOrDefault(VolumeUse.WRITERS, "one"))) {
            throw new Malformed(VolumeUse.WRITERS, "write one or many");
        }
        return new VolumeSettings(
                move.equals("drain"),
                backup(labels, "to"),
                schedule(labels, "schedule"),
                method(labels),
                backup(labels, "dump"),
                backup(labels, "load"),
                keep(backup(labels, "keep")),
                new Extras(
                        labels.getOrDefault(FLUSH, "").strip(), schedule(labels, "verify"), backup(labels, "check")));
    }

    /// Labels that cannot be read say nothing: the leader that accepted them may have known newer time zones.
    public static VolumeSettings of(Volume volume) {
        return orNone(volume.labels());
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

    /// As [#of(Volume)], for the labels in an order.
    public static VolumeSettings orNone(Map<String, String> labels) {
        try {
            return of(labels);
        } catch (Malformed _) {
            return NONE;
        }
    }

    /// Finds a repository's secret by the name that a user wrote: first that of the volume's stack, as in a compose
    /// file.
    public static Optional<Secret> secret(String name, Map<String, String> labels, View view) {
        return Optional.ofNullable(labels.get("com.docker.stack.namespace"))
                .flatMap(stack -> view.secretNamed(stack + "_" + name)
                        // `shop` could name a secret as if it were of `shop_eu`.
                        .filter(own -> own.spec()
                                .labels()
                                .getOrDefault(Deployment.STACK, stack)
                                .equals(stack)))
                .or(() -> view.secretNamed(name));
    }

    /// Whether a service with these uses keeps the promise of a schedule.
    ///
    /// @param labels from which these settings were read
    public boolean isKeptBy(List<VolumeUse> uses, Map<String, String> labels) {
        return schedule.isEmpty()
                || uses.stream().anyMatch(use -> use.isPinned() && hasSameSettings(use.labels(), labels));
    }

    /// The user's own labels may differ in their values, which can be templates.
    private static boolean hasSameSettings(Map<String, String> one, Map<String, String> other) {
        return one.keySet().equals(other.keySet())
                && one.keySet().stream()
                        .filter(name -> name.startsWith(ServiceExtensions.PREFIX))
                        .allMatch(name -> Objects.equals(one.get(name), other.get(name)));
    }

    /// Whether the label is one of these settings.
    public static boolean isSetting(String label) {
        return label.startsWith(VOLUME) || label.startsWith(BACKUP);
    }

    private static String backup(Map<String, String> labels, String key) {
        return labels.getOrDefault(BACKUP + key, "").strip();
    }

    private static void refuseUnknown(String label) {
        refuseUnknown(label, VOLUME, VOLUME_KEYS);
        refuseUnknown(label, BACKUP, BACKUP_KEYS);
    }

    private static void refuseUnknown(String label, String prefix, List<String> keys) {
        if (label.startsWith(prefix) && !keys.contains(label.substring(prefix.length()))) {
            throw new Malformed(
                    label, "it is unknown; after %s write one of %s".formatted(prefix, String.join(", ", keys)));
        }
    }

    private static Optional<Cron> schedule(Map<String, String> labels, String key) {
        if (backup(labels, key).isEmpty()) {
            return Optional.empty();
        }
        if (backup(labels, "to").isEmpty()) {
            throw new Malformed(BACKUP + key, "name the repository's secret too, in " + BACKUP + "to");
        }
        try {
            return Optional.of(Cron.of(backup(labels, key), backup(labels, "timezone")));
        } catch (Cron.Malformed wrong) {
            throw new Malformed(BACKUP + key, String.valueOf(wrong.getMessage()));
        }
    }

    private static Optional<Method> method(Map<String, String> labels) {
        boolean hasDump = !backup(labels, "dump").isEmpty();
        String by = backup(labels, "by").isEmpty() && hasDump ? "dump" : backup(labels, "by");
        if (!List.of("", "pause", "dump", "snapshot", "live").contains(by)) {
            throw new Malformed(BACKUP + "by", "write pause, dump, snapshot or live");
        }
        if (by.equals("dump") != hasDump) {
            throw new Malformed(BACKUP + "by", "the method dump and a command in " + BACKUP + "dump need each other");
        }
        return by.isEmpty() ? Optional.empty() : Optional.of(Method.valueOf(by.toUpperCase(Locale.ROOT)));
    }

    private static Map<String, Integer> keep(String text) {
        Map<String, Integer> keep = new TreeMap<>();
        for (String rule : text.isEmpty() ? List.<String>of() : List.of(text.split(",", -1))) {
            Matcher parts = KEEP.matcher(rule.strip());
            if (!parts.matches()) {
                throw new Malformed(
                        BACKUP + "keep",
                        "write numbers above 0 for last, hourly, daily, weekly, monthly or yearly, as in last=3,daily=7");
            }
            keep.put(parts.group(1), Integer.valueOf(parts.group(2)));
        }
        if (!keep.isEmpty()) {
            // Of one day, `daily` keeps only the last: a backup of a volume that was just emptied would delete the good
            // one.
            keep.putIfAbsent("last", 3);
        }
        return keep;
    }

    /// Whether its backups are dumps.
    public boolean isDump() {
        return method.equals(Optional.of(Method.DUMP));
    }
}
