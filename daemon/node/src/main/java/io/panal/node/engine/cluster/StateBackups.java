package io.panal.node.engine.cluster;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Secret;
import io.panal.api.model.Settings;
import io.panal.api.model.SwarmBackupState.Attempt;
import io.panal.api.model.VolumeSettings;
import io.panal.api.setting.LabelPlace;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.store.View;
import io.panal.core.volume.BackupSecrets;
import io.panal.core.volume.StateBackupSchedule;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.LastingThreads;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.BackupResult;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.SwarmBackups;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// Backs up the swarm's state on request, and on a schedule while this node is the leader.
final class StateBackups implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StateBackups.class.getName());
    /// Maps each parameter of a backup request to the swarm label that stores the setting.
    private static final Map<String, String> LABEL_BY_PARAMETER = Map.of(
            "to", Label.BACKUP_TO.key(),
            "schedule", Label.BACKUP_SCHEDULE.key(),
            "timezone", Label.BACKUP_TIMEZONE.key(),
            "keep", Label.BACKUP_KEEP.key());

    /// The time between checks whether a scheduled swarm backup is due.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(20);
    /// The number of attempts to store a backup's outcome in the cluster state.
    private static final int CLUSTER_UPDATE_ATTEMPTS = 3;

    private final Swarm swarm;
    /// The settings for running restic, the backup program.
    private final Restic.Setup setup;
    /// Collects the service images that need a backup because no external registry has a copy.
    private final BuiltImages images;

    /// Serializes backups, because two restic processes must not use the same repository concurrently.
    private final ReentrantLock backupLock = new ReentrantLock();

    private final Thread scheduleThread =
            LastingThreads.virtual("swarm-backups").unstarted(this::runSchedule);

    StateBackups(Swarm swarm, Restic.Setup setup, BuiltImages images) {
        this.images = images;
        this.swarm = swarm;
        this.setup = setup;
        scheduleThread.start();
    }

    /// Backs up the swarm's state now.
    ///
    /// @param overrides the settings that replace the swarm's backup labels; stored only if `schedule` is
    ///     included, even with an empty value
    BackupResult backUp(Map<String, String> overrides) throws IOException, InterruptedException {
        Instant began = Instant.now();
        View view = swarm.view();
        Map<String, String> labels = backupLabels(view);
        if (overrides.containsKey("to") && !overrides.get("to").equals(labels.get(Label.BACKUP_TO.key()))) {
            // The retention rules of the previous repository must not delete snapshots in another repository.
            labels.clear();
        }
        LABEL_BY_PARAMETER.forEach((parameter, label) ->
                Optional.ofNullable(overrides.get(parameter)).ifPresent(text -> labels.put(label, text)));
        BackupResult saved = save(view, parseSettings(labels));
        if (overrides.containsKey("schedule") || labels.equals(backupLabels(view))) {
            LABEL_BY_PARAMETER.values().forEach(key -> labels.putIfAbsent(key, ""));
            recordAttempt(labels, new Attempt(began, "", saved.notice()));
        }
        return saved;
    }

    /// Returns a mutable copy of the swarm labels that configure backups.
    private static Map<String, String> backupLabels(View view) {
        Map<String, String> labels = new TreeMap<>();
        view.cluster().ifPresent(cluster -> labels.putAll(cluster.spec().labels()));
        labels.keySet().retainAll(LABEL_BY_PARAMETER.values());
        return labels;
    }

    /// Parses the swarm's backup labels, or fails with 400.
    private static VolumeSettings parseSettings(Map<String, String> labels) throws HttpRefusal {
        Settings settings = Settings.of(labels, LabelPlace.SWARM);
        if (!settings.errors().isEmpty()) {
            throw new HttpRefusal(400, settings.errors().getFirst().message());
        }
        return new VolumeSettings(settings);
    }

    /// Writes the cluster state and unpublished images to the backup repository, and applies the retention rules
    /// unless an image is missing.
    private BackupResult save(View view, VolumeSettings settings) throws IOException, InterruptedException {
        if (settings.repository().isEmpty()) {
            throw new HttpRefusal(400, "the swarm has no repository for backups: name its secret with --to");
        }
        Secret secret = view.repositoryNamed(settings.repository(), Map.of())
                .orElseThrow(() -> new HttpRefusal(404, BackupRuns.missingRepositoryMessage(settings.repository())));
        var repository = new SwarmBackups(Repository.of(secret), setup);
        try (var _ = HeldLock.lockInterruptibly(backupLock)) {
            List<String> lacking = new ArrayList<>();
            List<SwarmBackups.Image> found = images.collect(view, lacking::add);
            // An older snapshot may have the last copy of an image that is lacking.
            BackupResult saved = repository.save(view, found, lacking.isEmpty() ? settings.keep() : Map.of());
            LOG.log(INFO, () -> "swarm backed up snapshot=" + saved.snapshot());
            markSecret(secret.id());
            return lacking.isEmpty()
                    ? saved
                    : saved.withNotice(
                            "the backup lacks %s, which neither a registry nor a manager has: push that, or load it on a manager"
                                    .formatted(String.join(", ", lacking)));
        }
    }

    /// Records that a backup was made with a secret, so that the secret is not removed by accident. If the leader
    /// refuses, the next backup tries again.
    private void markSecret(Id<Secret> id) throws IOException {
        View view = swarm.view();
        Optional<Secret> marked = view.secrets().find(id).flatMap(secret -> BackupSecrets.markIfPossible(secret, view));
        if (marked.isPresent()) {
            Secret secret = marked.get();
            Response _ = swarm.submit(new Command.UpdateSecret(
                    id, secret.meta().version().index(), secret.spec().labels(), Optional.empty(), true));
        }
    }

    /// Returns whether the backup repository in the named secret has a weak password. False if there is no such
    /// secret.
    boolean hasWeakPassword(String secret) throws IOException {
        Optional<Secret> found = swarm.view().repositoryNamed(secret, Map.of());
        return found.isPresent() && Repository.of(found.get()).hasWeakPassword();
    }

    /// Stores a backup's outcome and label changes in the cluster state. An empty value removes the label.
    private void recordAttempt(Map<String, String> changes, Attempt backup) throws IOException {
        var nothing = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        for (int attempt = 0; attempt < CLUSTER_UPDATE_ATTEMPTS; attempt++) {
            Cluster cluster = swarm.view().cluster().orElseThrow();
            Map<String, String> labels = new TreeMap<>(cluster.spec().labels());
            labels.putAll(changes);
            changes.keySet().forEach(key -> labels.remove(key, ""));
            var update = new Command.UpdateCluster(
                    cluster.meta().version().index(), cluster.spec().withLabels(labels), nothing, Optional.of(backup));
            if (swarm.submit(update) instanceof Response.Done) {
                return;
            }
        }
        throw new IOException("could not store the backup's schedule and time in the swarm: try again");
    }

    /// Runs scheduled swarm backups until the thread is interrupted.
    private void runSchedule() {
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL);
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

    /// Runs a due swarm backup if this node is the leader, and records the outcome.
    private void backUpIfDue() throws IOException, InterruptedException {
        Instant began = Instant.now();
        if (StateBackupSchedule.dueSince(swarm.localView().orElse(View.EMPTY), began)
                        .isEmpty()
                || !(swarm.standing() instanceof SwarmStanding.Manager manager)
                || !manager.leader().equals(Optional.of(manager.self()))) {
            return;
        }
        View view = swarm.view();
        Attempt backup;
        try {
            backup = new Attempt(
                    began, "", save(view, new VolumeSettings(view.settings())).notice());
        } catch (IOException failed) {
            backup = new Attempt(began, String.valueOf(failed.getMessage()), "");
            LOG.log(WARNING, () -> "could not back up the swarm reason=" + failed.getMessage());
        }
        recordAttempt(Map.of(), backup);
    }

    @Override
    public void close() {
        scheduleThread.interrupt();
    }
}
