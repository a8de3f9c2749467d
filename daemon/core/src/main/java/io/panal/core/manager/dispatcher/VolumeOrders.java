package io.panal.core.manager.dispatcher;

import io.panal.api.codec.Feature;
import io.panal.api.model.Handover;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.volume.Repositories;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.store.Memo;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.NodeRepositories;
import io.panal.core.volume.RepositoryPermit;
import io.panal.core.volume.SecretTags;
import io.panal.core.volume.StackTags;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Computes and caches the leader's instructions (orders) to one node about node-pinned volumes: ownership,
/// transfers, backups and standby replicas.
final class VolumeOrders {
    /// The node that receives these volume instructions.
    private final Id<Node> node;
    /// Caches the desired state of each volume that the leader sends to this node, sorted by [VolumeOrder#key].
    private final NavigableMap<String, VolumeOrder> byKey = new TreeMap<>();
    /// The leader's cached instructions to this node, by volume, so that a changed volume's instructions can be
    /// invalidated.
    private final Map<Id<Volume>, List<VolumeOrder>> byVolume = new LinkedHashMap<>();
    /// The volumes whose cached instructions must be recomputed. Always includes volumes in a transfer or backup,
    /// because these instructions also depend on other objects.
    private final Set<Id<Volume>> outdated = new LinkedHashSet<>();

    /// The cached result of [#update]; empty forces a full recomputation.
    private Optional<List<VolumeOrder>> orders = Optional.empty();

    /// The cache key for a service's container image, which is computed once per snapshot of the cluster state.
    private record ServiceImageKey(Id<Service> service) implements Memo.Key<TaskImage> {}

    VolumeOrders(Id<Node> node) {
        this.node = node;
    }

    /// Invalidates the cached desired state of these volumes. Called when a volume, a service that mounts the
    /// volume, or the owner node's address changes.
    void invalidate(Collection<Id<Volume>> volumes) {
        outdated.addAll(volumes);
    }

    /// Makes the next [#update] recompute the instructions for all of the node's volumes.
    void invalidateAll() {
        orders = Optional.empty();
    }

    /// Returns the leader's volume instructions for the node, sorted by key. Recomputes only the instructions that
    /// may have changed.
    List<VolumeOrder> update(Orders.SharedInputs common) {
        View view = common.view();
        if (orders.isEmpty()) {
            outdated.addAll(byVolume.keySet());
            view.volumesOn(node).forEach(volume -> outdated.add(volume.id()));
        } else if (outdated.isEmpty()) {
            return orders.get();
        }

        outdated.forEach(id -> Objects.requireNonNullElse(byVolume.remove(id), List.<VolumeOrder>of())
                .forEach(order -> byKey.remove(order.key())));
        List<Volume> volumes = outdated.stream()
                .flatMap(id -> view.volumes().find(id).stream())
                .filter(volume -> volume.nodes().contains(node))
                .toList();
        outdated.clear();
        for (Volume volume : volumes) {
            List<VolumeOrder> next = compute(volume, node, common);
            byVolume.put(volume.id(), next);
            next.forEach(order -> byKey.put(order.key(), order));
            if (volume.transfer().isPresent() || volume.backups().current().isPresent()) {
                outdated.add(volume.id());
            }
        }
        orders = Optional.of(List.copyOf(byKey.values()));
        return orders.get();
    }

    /// Returns one instruction for each role that the node has for a volume: current or previous owner, transfer
    /// target, or host of the standby replica.
    private static List<VolumeOrder> compute(Volume volume, Id<Node> node, Orders.SharedInputs common) {
        return Stream.of(
                        ownerRole(volume, node, common).stream(),
                        receiverRole(volume, node, common).stream(),
                        standbyRoles(volume, node, common.view()))
                .flatMap(roles -> roles)
                .map(role -> new VolumeOrder(
                        volume.id(),
                        volume.name(),
                        volume.labels(),
                        volume.home().epoch(),
                        role))
                .toList();
    }

    /// Returns the instruction for the volume's owning node, or the instruction for a previous owner to keep or
    /// release the old copy. Returns empty for other nodes.
    private static Optional<VolumeOrder.Role> ownerRole(Volume volume, Id<Node> node, Orders.SharedInputs common) {
        if (volume.isOwnedBy(node)) {
            return Optional.of(ownOrder(volume, common));
        }
        boolean isConfirmed = volume.condition().state() == Volume.State.PRESENT;
        boolean mayGetItBack =
                volume.standbys().failback().map(Standbys.Failback::node).equals(Optional.of(node));
        Optional<Standbys.Fallback> fallback =
                volume.fallback().filter(copy -> copy.node().equals(node));
        return volume.home().former().stream()
                .filter(previous -> previous.node().equals(node))
                .findFirst()
                .map(previous -> {
                    if (fallback.filter(Standbys.Fallback::isPromised).isPresent()) {
                        return new VolumeOrder.Release(
                                previous.isMoved(), fallback.get().standby());
                    }
                    if ((previous.isMoved() && !isConfirmed) || mayGetItBack) {
                        return new VolumeOrder.Hold(false);
                    }
                    return fallback.isPresent()
                            ? new VolumeOrder.Hold(true)
                            : new VolumeOrder.Release(previous.isMoved(), "");
                });
    }

    /// Builds a volume's desired state for the node that stores the volume. Includes any outgoing move, backup,
    /// backup verification and replication.
    private static VolumeOrder.Own ownOrder(Volume volume, Orders.SharedInputs common) {
        View view = common.view();
        return new VolumeOrder.Own(
                volume.condition().state(),
                volume.home().arrival(),
                view.servicesMounting(volume.name()).stream()
                        .map(service -> service.spec().name())
                        .toList(),
                volume.transfer()
                        .filter(transfer -> transfer.backup().isEmpty()
                                && transfer.handover()
                                        .filter(Handover::isRescue)
                                        .isEmpty())
                        .map(move -> new VolumeOrder.Send(
                                move.id(), move.target(), move.phase() == Volume.Phase.FINISHING, move.isFailback())),
                volume.backups()
                        .current()
                        .filter(run -> run.check().isEmpty())
                        .map(run -> backupOrder(volume, run, view)),
                volume.backups()
                        .current()
                        .flatMap(run -> run.check().map(check -> backupCheckOrder(volume, run, check, common))),
                volume.standby()
                        .map(standby -> new VolumeOrder.ServeStandby(
                                standby.id(), standby.node(), runningRoundNumber(volume), findHandoverRound(volume))));
    }

    /// Returns the kind of replication pass needed while the volume switches over to the standby replica; empty if
    /// no switchover is running.
    private static Optional<VolumeOrder.HandoverRound> findHandoverRound(Volume volume) {
        Optional<Volume.Transfer> transfer =
                volume.transfer().filter(move -> move.handover().isPresent() && !move.isFailback());
        return transfer.map(move -> switch (move.phase()) {
            case COPYING, STOPPING -> VolumeOrder.HandoverRound.CATCH_UP;
            case FINISHING ->
                move.handover().orElseThrow().isRescue()
                        ? VolumeOrder.HandoverRound.RESCUE
                        : VolumeOrder.HandoverRound.LAST;
        });
    }

    /// Returns the number of the running replication round; 0 if no round is running.
    private static long runningRoundNumber(Volume volume) {
        return volume.runningRound().map(Standby.Round::number).orElse(0L);
    }

    /// Returns the instructions for a node to maintain the volume's standby replica, or to delete a previous
    /// replica.
    private static Stream<VolumeOrder.Role> standbyRoles(Volume volume, Id<Node> node, View view) {
        return Stream.concat(
                volume.standby().stream()
                        .filter(standby -> standby.node().equals(node))
                        .map(standby -> new VolumeOrder.KeepStandby(
                                standby.id(),
                                runningRoundNumber(volume),
                                standby.round().isRunning() ? ownerAsSource(volume, view) : Optional.empty(),
                                imagesOfMountingServices(volume, view),
                                findHandoverRound(volume)
                                        .filter(kind -> kind != VolumeOrder.HandoverRound.CATCH_UP)
                                        .isPresent())),
                volume.standbys().previous().stream()
                        .filter(standby ->
                                standby.node().equals(node) && standby.copy().isEmpty())
                        .map(standby -> new VolumeOrder.DeleteStandby(standby.id())));
    }

    /// Builds the instruction to test-restore a backup: the snapshot, the services to run on the restored data,
    /// and the check command.
    private static VolumeOrder.Check backupCheckOrder(
            Volume volume, Volume.Run run, Volume.Check check, Orders.SharedInputs common) {
        View view = common.view();
        Id<Node> node = volume.owner().orElseThrow();
        List<Assignment> writers = trialAssignments(
                volume.name(), service -> check.admits(service) && mayLoad(service, run, view), node, common);
        var partners = new TrialPartners(run, node, common);
        check.partners().stream()
                .flatMap(id -> view.revisions().find(id).stream())
                .flatMap(revision -> view
                        .services()
                        .find(revision.serviceId())
                        .filter(service -> service.revision().equals(revision.id()))
                        .stream())
                .filter(service -> writers.stream()
                        .noneMatch(writer -> writer.service().id().equals(service.id())))
                .forEach(partners::add);
        return new VolumeOrder.Check(
                run.id(),
                new VolumeOrder.FromBackup(writableRepository(volume, run, view), volume.name(), check.snapshot()),
                check.command(),
                new VolumeOrder.Trial(writers, volume.name(), loadCommand(volume.name(), view), true),
                partners.partners(),
                Stream.concat(check.gaps().stream(), partners.gaps().stream()).toList(),
                view.cluster().map(Repositories::author).orElse(""));
    }

    /// Builds the instruction for the owning node to back up a volume, with the repository settings and retention
    /// policy.
    private static VolumeOrder.Backup backupOrder(Volume volume, Volume.Run run, View view) {
        Volume labelled = VolumeSettings.of(volume).repository().isEmpty()
                ? view.volumeNamed(run.origin()).orElse(volume)
                : volume;
        Optional<String> proven = volume.backups().provenSnapshot();
        // An older node would delete the proven snapshot too.
        boolean mayDelete = proven.isEmpty()
                || volume.owner().flatMap(view.nodes()::find).stream()
                        .allMatch(owner -> owner.supports(Feature.PROVEN_SNAPSHOTS));
        return new VolumeOrder.Backup(
                run.id(),
                writableRepository(volume, run, view),
                view.cluster().map(Repositories::author).orElse(""),
                mayDelete ? VolumeSettings.of(labelled).keep() : Map.of(),
                volume.backups().plausibleBytes(),
                Stream.concat(
                                Stream.of(StackTags.tagOf(volume)),
                                view.secrets().find(run.repository()).stream()
                                        .flatMap(repository ->
                                                new SecretTags(repository, volume.name()).currentTags(view).stream()))
                        .toList(),
                run.awaitsBudget(),
                proven.orElse(""),
                volume.backups().failedSnapshot().orElse(""));
    }

    /// Returns the instruction to receive the volume's data, if the node is the target of a move or restore.
    private static Optional<VolumeOrder.Role> receiverRole(Volume volume, Id<Node> node, Orders.SharedInputs common) {
        return volume.transfer()
                .filter(transfer ->
                        transfer.target().equals(node) && transfer.handover().isEmpty())
                .flatMap(transfer -> transferSource(volume, transfer, common.view())
                        .map(source -> new VolumeOrder.Receive(
                                transfer.id(),
                                transfer.phase(),
                                source,
                                imagesOfMountingServices(volume, common.view()),
                                transfer.backup()
                                        .filter(backup -> backup.repository().isPresent())
                                        .flatMap(backup -> findLoadTrial(volume, backup, node, common)))));
    }

    /// Returns the temporary tasks and the command that import a restored dump into the volume; empty if there is
    /// no load command. Falls back to the services of the backed-up volume, as needed for `restore --as`.
    private static Optional<VolumeOrder.Trial> findLoadTrial(
            Volume volume, Volume.RestoreSource backup, Id<Node> node, Orders.SharedInputs common) {
        return Stream.of(volume.name(), backup.volume())
                .map(name -> new VolumeOrder.Trial(
                        trialAssignments(name, service -> mayLoad(service, name, common.view()), node, common),
                        name,
                        loadCommand(name, common.view()),
                        backup.isAlone() || !name.equals(volume.name())))
                .filter(trial -> !trial.load().isEmpty() && !trial.services().isEmpty())
                .findFirst();
    }

    /// Returns the command that imports a dump into the volume ([Label#BACKUP_LOAD]); empty if there is none.
    private static String loadCommand(String volume, View view) {
        return VolumeSettings.of(VolumeClaims.labels(volume, view)).stringValue(Label.BACKUP_LOAD);
    }

    /// Returns whether a service's container may run the command that loads a database dump when the volume's
    /// backup is restored.
    private static boolean mayLoad(Service service, String volume, View view) {
        return !VolumeClaims.lacksCommand(service, volume, Label.BACKUP_LOAD, loadCommand(volume, view));
    }

    /// Returns true if the service is allowed to import the dumps during a test restore of a backup. The service
    /// needs that permission for every tested volume that the service mounts, because all volumes of a test share
    /// the same temporary tasks.
    private static boolean mayLoad(Service service, Volume.Run run, View view) {
        return view.mounts()
                .namesOf(service.id())
                .flatMap(name -> view.volumeNamed(name).stream())
                .filter(volume -> volume.backups().current().map(Volume.Run::id).equals(Optional.of(run.id())))
                .allMatch(volume -> mayLoad(service, volume.name(), view));
    }

    /// Returns the temporary tasks that verify a volume's backup by running on the restored data. Each service
    /// that writes to the volume gets a task or, without writers, each service that reads the volume. In both
    /// cases jobs are the last choice, because a job would repeat work.
    private static List<Assignment> trialAssignments(
            String volume, Predicate<Service> isAdmitted, Id<Node> node, Orders.SharedInputs common) {
        View view = common.view();
        NavigableMap<Integer, List<Task>> byRank = new TreeMap<>();
        for (Mounts.User user : view.mounts().usersOf(volume)) {
            Service service = view.services().require(user.service());
            if (!isAdmitted.test(service)) {
                continue;
            }
            Task task = TrialPartners.createTrialTask(service, user.slots().getFirst(), node, view);
            boolean writes = VolumeClaims.uses(task, view).stream()
                    .anyMatch(use -> use.name().equals(volume) && use.isWritable());
            byRank.computeIfAbsent((writes ? 0 : 2) + (service.jobStatus().isEmpty() ? 0 : 1), _ -> new ArrayList<>())
                    .add(task);
        }
        return byRank.values().stream()
                .limit(1)
                .flatMap(List::stream)
                .flatMap(task -> Orders.assignment(task, TaskState.RUNNING, common).stream())
                .toList();
    }

    /// Returns where a transfer's data comes from: a backup or local copy for a restore, or the owning node for a
    /// move.
    private static Optional<VolumeOrder.Source> transferSource(Volume volume, Volume.Transfer transfer, View view) {
        return transfer.backup()
                .map(backup -> restoreSource(backup, transfer, view))
                .or(() -> ownerAsSource(volume, view));
    }

    /// Returns the address and transfer port of the node that owns the volume; empty if there is no such node.
    private static Optional<VolumeOrder.FromNode> ownerAsSource(Volume volume, View view) {
        return volume.owner()
                .flatMap(view.nodes()::find)
                .map(owner ->
                        new VolumeOrder.FromNode(owner.id(), owner.status().addr(), owner.transferPort()));
    }

    /// Returns where a restore reads from: a snapshot in a backup repository, or a local copy if no repository is
    /// named.
    private static VolumeOrder.Source restoreSource(Volume.RestoreSource backup, Volume.Transfer transfer, View view) {
        return backup.repository().isEmpty()
                ? new VolumeOrder.FromCopy(backup.volume(), backup.snapshot().equals(Volume.RestoreSource.IN_USE))
                : new VolumeOrder.FromBackup(
                        NodeRepositories.settingsFor(
                                new RepositoryPermit.Use(
                                        backup.repository().get(), backup.volume(), transfer.id(), false),
                                transfer.target(),
                                view),
                        backup.volume(),
                        backup.snapshot());
    }

    /// Returns the distinct container images of the services that mount the volume.
    private static List<TaskImage> imagesOfMountingServices(Volume volume, View view) {
        return VolumeClaims.users(volume.name(), view).stream()
                .filter(service -> service.spec().taskTemplate().containerSpec().isPresent())
                .map(service -> view.memo()
                        .get(
                                new ServiceImageKey(service.id()),
                                () -> TaskImage.of(service, view.revisions().require(service.revision()))))
                .distinct()
                .toList();
    }

    /// Returns the settings with which a volume's owner makes or checks a backup.
    private static String writableRepository(Volume volume, Volume.Run run, View view) {
        var use = new RepositoryPermit.Use(run.repository(), volume.name(), run.id(), true);
        return NodeRepositories.settingsFor(use, volume.owner().orElseThrow(), view);
    }
}
