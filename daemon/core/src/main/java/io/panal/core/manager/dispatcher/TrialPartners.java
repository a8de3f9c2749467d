package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.store.View;
import io.panal.core.volume.NodeRepositories;
import io.panal.core.volume.RepositoryPermit;
import io.panal.core.volume.VolumeClaims;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the additional (partner) services that run alongside a volume's own services in the test restore of a
/// backup. Records why any such service is left out.
final class TrialPartners {
    /// Limits the total size of the secrets and configs for the supporting services that run in a backup's test
    /// restore. The limit is needed because one message to a node may contain many test restores, each with a
    /// separate copy of these files.
    private static final long FILE_CHARACTERS_MAX = 1 << 20;

    /// The backup check (test restore) for which additional services are collected.
    private final Volume.Run run;
    /// The node that runs the backup check.
    private final Id<Node> node;
    /// The cluster-wide inputs for building task assignments.
    private final Orders.SharedInputs common;
    /// The snapshot of the cluster state from which services and volumes are read.
    private final View view;
    /// The additional services accepted for the backup check, each with the backups to restore.
    private final List<VolumeOrder.Partner> partners = new ArrayList<>();
    /// The messages that explain which supporting services or data are missing when a backup is verified by a test
    /// restore.
    private final List<String> gaps = new ArrayList<>();
    /// The total length of the secrets and configs in a backup's test restore so far, for enforcing the size
    /// limit.
    private long fileCharacters;

    TrialPartners(Volume.Run run, Id<Node> node, Orders.SharedInputs common) {
        this.run = run;
        this.node = node;
        this.common = common;
        view = common.view();
    }

    /// Creates a temporary task that runs a service on restored backup data. The task is never stored, and has the
    /// service's aliases in each overlay, but no IP address.
    static Task createTrialTask(Service service, int slot, Id<Node> node, View view) {
        List<Task.Attachment> networks = Attachments.namedBy(service.spec(), view).stream()
                .map(view.networks()::require)
                .filter(network -> !network.isNodeLocal())
                .map(network ->
                        new Task.Attachment(network.id(), List.of(), Attachments.aliases(service.spec(), network)))
                .toList();
        var origin = new Task.Origin(service.id(), slot, service.revision(), 0);
        return Task.create(new Id<>("trial" + service.id()), origin, TaskState.RUNNING, Instant.EPOCH)
                .boundTo(node)
                .withAllocation(networks, Instant.EPOCH);
    }

    /// Adds a supporting service to the test restore of a volume's backup, alongside the services that mount the
    /// volume. If the service cannot run on this node, records the reason instead.
    void add(Service service) {
        String name = service.spec().name();
        if (!BackupRuns.mayRunPartnerOn(node, service, view)) {
            gaps.add(VolumeCommandText.PARTNER_KEPT_OFF_WORKER.format(name, Label.BACKUP_CHECK_ANYWHERE.key()));
            return;
        }
        Task task = createTrialTask(service, 1, node, view);
        List<Volume> elsewhere = VolumeClaims.of(task, view).stream()
                .filter(volume -> !volume.isOwnedBy(node))
                .toList();
        if (!elsewhere.isEmpty() && !CopyNodes.of(elsewhere, view).allows(node, view)) {
            gaps.add(VolumeCommandText.PARTNER_DATA_KEPT_OFF_NODE.format(name, Label.VOLUME_COPY_NODES));
            return;
        }
        Optional<Assignment> order = Orders.assignment(task, TaskState.RUNNING, common);
        long characters = order.stream()
                .flatMap(found -> found.files().values().stream())
                .mapToLong(String::length)
                .sum();
        if (order.isEmpty() || fileCharacters + characters > FILE_CHARACTERS_MAX) {
            gaps.add(VolumeCommandText.PARTNER_FILES_TOO_LARGE.format(name));
            return;
        }
        fileCharacters += characters;
        List<VolumeOrder.Copy> copies = new ArrayList<>();
        for (VolumeUse use : VolumeClaims.pinningUses(task, view)) {
            findBackupToRestore(use)
                    .ifPresentOrElse(
                            copies::add,
                            () -> gaps.add(VolumeCommandText.PARTNER_WITHOUT_BACKUP.format(name, use.name())));
        }
        partners.add(new VolumeOrder.Partner(order.get(), copies));
    }

    /// Selects the data for a volume that a supporting service mounts while a backup is tested. Returns the
    /// instruction to restore that volume's last good backup; empty if there is no backup.
    private Optional<VolumeOrder.Copy> findBackupToRestore(VolumeUse use) {
        return view.volumeNamed(use.name())
                .flatMap(volume -> volume.backups().lastGood().map(last -> {
                    Id<Secret> repository = BackupRuns.findRepository("", volume, view)
                            .map(Secret::id)
                            .orElse(run.repository());
                    return new VolumeOrder.Copy(
                            new VolumeOrder.FromBackup(
                                    NodeRepositories.settingsFor(
                                            new RepositoryPermit.Use(repository, use.name(), run.id(), false),
                                            node,
                                            view),
                                    use.name(),
                                    last.result()),
                            VolumeSettings.of(use.labels()).stringValue(Label.BACKUP_LOAD));
                }));
    }

    /// Returns the additional services that run in the backup check, each with the backups to restore.
    List<VolumeOrder.Partner> partners() {
        return partners;
    }

    /// Returns the messages that explain which supporting services or data are missing when a backup is verified
    /// by a test restore.
    List<String> gaps() {
        return gaps;
    }
}
