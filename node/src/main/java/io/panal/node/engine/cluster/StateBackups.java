package io.panal.node.engine.cluster;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.api.Standing;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Answer;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.model.Cluster;
import io.panal.core.model.Label;
import io.panal.core.model.Secret;
import io.panal.core.model.Settings;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.schedule.Cron;
import io.panal.core.setting.LabelPlace;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.LastingThreads;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.Saved;
import io.panal.volumes.backup.SwarmBackups;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Backs up the swarm's state when a user asks, and on the leader by a schedule.
///
/// The swarm has the same labels for this as a volume. Two more say when the last backup was made and why it failed,
/// so that a new leader continues the schedule, and `panal doctor` sees a failure.
final class StateBackups implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StateBackups.class.getName());
    private static final List<String> SETTINGS = List.of("to", "schedule", "timezone", "keep");
    private static final String LAST = "io.panal.backup." + "last";
    private static final String ERROR = "io.panal.backup." + "error";
    private static final Duration LOOK = Duration.ofSeconds(20);
    private static final int ATTEMPTS = 3;
    private static final Duration RETRY = Duration.ofMinutes(5);

    private final Swarm swarm;
    private final Restic.Setup setup;
    private final BuiltImages images;

    /// Two restics must not work on one repository.
    private final ReentrantLock saving = new ReentrantLock();

    private final Thread schedule = LastingThreads.virtual("swarm-backups").unstarted(this::follow);

    StateBackups(Swarm swarm, Restic.Setup setup, BuiltImages images) {
        this.images = images;
        this.swarm = swarm;
        this.setup = setup;
        schedule.start();
    }

    /// @param asked settings that replace the swarm's. They are stored if they contain a schedule, which may be
    ///   empty
    Saved backUp(Map<String, String> asked) throws IOException, InterruptedException {
        Instant began = Instant.now();
        View view = swarm.view();
        Map<String, String> labels = settingsOf(view);
        if (asked.containsKey("to") && !asked.get("to").equals(labels.get(Label.BACKUP_TO.key()))) {
            // The rules of one repository must delete nothing in another.
            labels.clear();
        }
        SETTINGS.stream()
                .filter(asked::containsKey)
                .forEach(key -> labels.put("io.panal.backup." + key, asked.getOrDefault(key, "")));
        Saved saved = save(view, labels);
        if (asked.containsKey("schedule") || labels.equals(settingsOf(view))) {
            SETTINGS.forEach(key -> labels.putIfAbsent("io.panal.backup." + key, ""));
            note(labels, began, saved.notice());
        }
        return saved;
    }

    private static Map<String, String> labelsOf(View view) {
        return view.cluster().map(cluster -> cluster.spec().labels()).orElse(Map.of());
    }

    private static Map<String, String> settingsOf(View view) {
        Map<String, String> labels = new TreeMap<>(labelsOf(view));
        labels.keySet()
                .retainAll(SETTINGS.stream().map("io.panal.backup."::concat).toList());
        return labels;
    }

    private static VolumeSettings read(Map<String, String> labels) throws HttpRefusal {
        Settings settings = Settings.of(labels, LabelPlace.SWARM);
        if (!settings.errors().isEmpty()) {
            throw new HttpRefusal(400, settings.errors().getFirst().message());
        }
        return new VolumeSettings(settings);
    }

    private Saved save(View view, Map<String, String> labels) throws IOException, InterruptedException {
        VolumeSettings settings = read(labels);
        if (settings.repository().isEmpty()) {
            throw new HttpRefusal(400, "the swarm has no repository for backups: name its secret with --to");
        }
        Secret secret = view.secretNamed(settings.repository())
                .orElseThrow(() -> new HttpRefusal(404, BackupRuns.lacking(settings.repository())));
        var repository = new SwarmBackups(Repository.of(secret), setup);
        saving.lockInterruptibly();
        try {
            List<String> lacking = new ArrayList<>();
            Saved saved = repository.save(view, images.of(view, lacking::add), settings.keep());
            LOG.log(INFO, () -> "swarm backed up snapshot=" + saved.snapshot());
            return lacking.isEmpty()
                    ? saved
                    : saved.noting(
                            "the backup lacks %s, which neither a registry nor a manager has: push that, or load it on a manager"
                                    .formatted(String.join(", ", lacking)));
        } finally {
            saving.unlock();
        }
    }

    /// @param secret a name; false if there is no such secret
    boolean hasWeakPassword(String secret) throws IOException {
        Optional<Secret> found = swarm.view().secretNamed(secret);
        return found.isPresent() && Repository.of(found.get()).hasWeakPassword();
    }

    /// Stores the end of a backup together with other labels; an empty value removes one.
    private void note(Map<String, String> changes, Instant began, String error) throws IOException {
        var nothing = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Cluster cluster = swarm.view().cluster().orElseThrow();
            Map<String, String> changed = new TreeMap<>(changes);
            changed.put(LAST, Codec.text(began));
            changed.put(ERROR, error);
            Map<String, String> labels = new TreeMap<>(cluster.spec().labels());
            labels.putAll(changed);
            changed.keySet().forEach(key -> labels.remove(key, ""));
            var update = new Command.UpdateCluster(
                    cluster.meta().version().index(), cluster.spec().withLabels(labels), nothing);
            if (swarm.submit(update) instanceof Answer.Done) {
                return;
            }
        }
        throw new IOException("could not store the backup's schedule and time in the swarm: try again");
    }

    private void follow() {
        try {
            while (true) {
                Thread.sleep(LOOK);
                try {
                    backUpIfDue();
                } catch (IOException failed) {
                    LOG.log(WARNING, () -> "could not follow the schedule of backups reason=" + failed.getMessage());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void backUpIfDue() throws IOException, InterruptedException {
        if (!isDue(swarm.copy().orElse(View.EMPTY))
                || !(swarm.standing() instanceof Standing.Manager manager)
                || !manager.leader().equals(Optional.of(manager.self()))) {
            return;
        }
        Instant began = Instant.now();
        View view = swarm.view();
        String error;
        try {
            error = save(view, settingsOf(view)).notice();
        } catch (IOException failed) {
            error = String.valueOf(failed.getMessage());
            LOG.log(WARNING, () -> "could not back up the swarm reason=" + failed.getMessage());
        }
        note(Map.of(), began, error);
    }

    /// A restore takes the snapshots that the state records, so the state also follows each backup of a volume.
    private static boolean isDue(View view) throws HttpRefusal {
        Instant last = last(view);
        Optional<Cron> cron = read(settingsOf(view)).schedule();
        if (cron.isEmpty()) {
            return false;
        }
        Stream<Instant> others = labelsOf(view).containsKey(ERROR)
                ? Stream.of(last.plus(RETRY))
                : view.volumes().all().stream()
                        .flatMap(volume -> volume.backups().lastGood().stream())
                        .map(Volume.Outcome::at)
                        .filter(last::isBefore);
        return Stream.concat(cron.get().next(last).stream(), others).anyMatch(Instant.now()::isAfter);
    }

    /// A time far ahead is from a wrong clock, and must not hold the schedule.
    private static Instant last(View view) {
        try {
            Instant last = Instant.parse(labelsOf(view).getOrDefault(LAST, ""));
            return last.isAfter(Instant.now().plus(Duration.ofHours(3))) ? Instant.EPOCH : last;
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }

    @Override
    public void close() {
        schedule.interrupt();
    }
}
