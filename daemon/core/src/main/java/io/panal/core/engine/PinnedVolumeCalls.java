package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.RequestText;
import io.panal.api.request.ApiRefusal;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.manager.orchestrator.BudgetWaits;
import io.panal.core.manager.volumes.Failovers;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.AwaitedNodes;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/panal/volumes` routes for the volumes that the swarm binds (pins) to one node. Docker has no such
/// routes.
///
/// `POST NAME/move?node=`, `NAME/backup?repository=&acceptSize=` and `NAME/verify?repository=&command=` respond
/// with the `ID` of the started operation. The volume shows the operation as `Transfer` or `Backup`, and later as
/// `LastTransfer`, `LastBackup` or `LastCheck`. The daemon handles restores, which must first query a repository
/// or other nodes.
final class PinnedVolumeCalls {
    private PinnedVolumeCalls() {}

    /// Responds to `GET /panal/volumes` with the node-bound volumes that the user may see, sorted by name.
    static ApiResult list(RequestContext context) {
        View view = context.view();
        Map<String, ObjectNode> standbys = new TreeMap<>();
        return new ApiResult.StreamedList(view.volumes().all().stream()
                .filter(context::isVisible)
                .sorted(Comparator.comparing(Volume::name))
                .map(volume -> toJson(volume, view, standbys)));
    }

    /// Responds to `GET /panal/volumes/{name}` with the status of a node-bound volume.
    static ApiResult inspect(View view, String name) {
        return ApiResult.HttpResult.json(200, toJson(require(view, name), view, new TreeMap<>()));
    }

    /// Returns the swarm's volume with this name, or throws a 404 error.
    private static Volume require(View view, String name) {
        return view.volumeNamed(name)
                .orElseThrow(() -> new ApiRefusal(404, RequestText.PINNED_VOLUME_NOT_FOUND.format(name)));
    }

    /// Submits a volume operation, such as a move or backup, to the leader, and responds with the resulting ID.
    static ApiResult submit(String name, VolumeRequest request) {
        return new ApiResult.Submit(
                new Command.ChangeVolume(name, request),
                done -> ApiResult.HttpResult.json(200, Map.of("ID", done.id())));
    }

    /// Serializes a node-bound volume for the API, with tasks, transfers, backups and the standby replica.
    ///
    /// `State` is `ready`, `expected`, `missing`, `removing`, `down`, `node removed` or `no node`. `Problem`
    /// explains why the data cannot be read, and `Notice` why the owner is waiting.
    ///
    /// @param standbys a cache of the replica statuses serialized for this response, by the first volume of each
    ///     group
    private static ObjectNode toJson(Volume volume, View view, Map<String, ObjectNode> standbys) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("ID", volume.id().value())
                .put("Name", volume.name())
                .put("NodeID", volume.owner().map(Id::value).orElse(""))
                .put("Hostname", volume.home().hostname())
                .put("Epoch", volume.home().epoch())
                .put("State", state(volume, view))
                .put(
                        "Problem",
                        VolumeWaits.explainUnreachable(volume, view)
                                .or(() -> volume.transfer().isEmpty()
                                        ? VolumeWaits.explainFailedDisk(volume, view)
                                        : Optional.empty())
                                .orElse(""))
                .put("IsUnwritable", VolumeWaits.findDiskFault(volume, view).isPresent())
                .put("MovesAtDrain", Transfers.movesAtDrain(volume, view))
                .put("Notice", volume.condition().notice())
                .put("SizeBytes", volume.condition().sizeBytes());
        node.set("CreatedAt", Codec.JSON.tree(volume.meta().createdAt()));
        node.set("Labels", Codec.JSON.tree(volume.labels()));
        node.set("Services", names(view.servicesMounting(volume.name())));
        node.set("PinnedServices", names(VolumeClaims.users(volume.name(), view)));
        addTasks(node.putArray("Tasks"), volume, view);
        AwaitedNodes.of(volume, view)
                .forEach(awaited -> node.withArrayProperty("AwaitedNodes").add(awaited.hostname()));
        BudgetWaits.of(volume, view).ifPresent(member -> node.put("WaitsFor", member));
        volume.transfer()
                .ifPresent(transfer -> node.putObject("Transfer")
                        .put("ID", transfer.id())
                        .put("Kind", transfer.backup().isEmpty() ? "move" : "restore")
                        .put("NodeID", transfer.target().value())
                        .put("Hostname", VolumeWaits.hostname(transfer.target(), view))
                        .put("Phase", transfer.phase().name().toLowerCase(Locale.ROOT))
                        .put("DoneBytes", transfer.progress().doneBytes())
                        .put("TotalBytes", transfer.progress().totalBytes()));
        volume.backups()
                .current()
                .ifPresent(run -> node.putObject("Backup")
                        .put("ID", run.id())
                        .put("IsCheck", run.check().isPresent())
                        .set("StartedAt", Codec.JSON.tree(run.startedAt())));
        volume.transfers().last().ifPresent(last -> node.set("LastTransfer", toJson(last, "NodeID")));
        volume.backups().last().ifPresent(last -> node.set("LastBackup", toJson(last, "Snapshot")));
        volume.backups().lastGood().ifPresent(last -> node.set("LastGoodBackup", toJson(last, "Snapshot")));
        volume.backups()
                .settledUntil()
                .flatMap(until -> VolumeSettings.of(volume).schedule().flatMap(cron -> cron.next(until)))
                .ifPresent(next -> node.set("NextBackupAt", Codec.JSON.tree(next)));
        volume.backups()
                .checks()
                .flatMap(Volume.Checks::last)
                .ifPresent(last -> node.set("LastCheck", toJson(last, "Snapshot")));
        volume.backups()
                .checks()
                .flatMap(Volume.Checks::lastGood)
                .ifPresent(last -> node.set("LastGoodCheck", toJson(last, "Snapshot")));
        VolumeSettings.backupDueAt(volume).ifPresent(due -> node.set("BackupDueAt", Codec.JSON.tree(due)));
        StandbyGroup.of(volume, view)
                .ifPresent(group -> node.set(
                        "Standby",
                        standbys.computeIfAbsent(group.volumes().getFirst().name(), _ -> describeStandby(group, view))
                                .deepCopy()));
        volume.standbys().takeover().ifPresent(last -> {
            ObjectNode failover = ((ObjectNode) Codec.JSON.tree(last)).without("Loss");
            last.loss().ifPresent(loss -> failover.put("LossSeconds", loss.toSeconds()));
            node.set("LastTakeover", failover);
        });
        return node;
    }

    /// Serializes the replication and failover status of volumes that share a standby replica on another node.
    ///
    /// `Obstacle` explains why a failover is not possible at all, `Refusal` why not at present, and `Error` why
    /// the last replication failed. `LossSeconds` is the period whose writes the replica may lack, and is absent
    /// while a task may be writing.
    private static ObjectNode describeStandby(StandbyGroup group, View view) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        Optional<Id<Node>> place = group.standby().map(Standby::node);
        node.put("NodeID", place.map(Id::value).orElse(""))
                .put("Hostname", place.map(id -> VolumeWaits.hostname(id, view)).orElse(""))
                .put("IntervalSeconds", group.interval().toSeconds())
                .put("IsAutomatic", group.isAutomatic())
                .put("IsCopying", group.isRunning())
                .put("IsFenced", Failovers.findUnfencedWriter(group, view).isEmpty())
                .put(
                        "Refusal",
                        Failovers.validateManualFailover(group.origin(), view).orElse(""))
                .put("Obstacle", Failovers.obstacle(group, view).orElse(""))
                .put(
                        "Error",
                        group.standby()
                                .flatMap(Standby::failure)
                                .map(Standby.Failure::reason)
                                .orElse(""))
                .set(
                        "Volumes",
                        Codec.JSON.tree(
                                group.volumes().stream().map(Volume::name).toList()));
        group.copy()
                .ifPresent(copy -> node.put("RoundMilliseconds", copy.took().toMillis())
                        .put("PauseMilliseconds", copy.pause().toMillis())
                        .set("CopiedAt", Codec.JSON.tree(copy.at())));
        if (group.copy().isPresent()) {
            group.lastWriteAt()
                    .ifPresent(at -> node.put("LossSeconds", group.loss(at).toSeconds()));
        }
        node.put("IsStopPlanned", Failovers.isOwnerInPlannedStop(group, view));
        node.put("HasExtendedLease", group.writers(view).stream().anyMatch(Task::hasExtendedLease));
        group.standby()
                .flatMap(Standby::outage)
                .filter(outage -> outage.fault() == Standby.Fault.DOWN)
                .ifPresent(outage -> node.set("LostAt", Codec.JSON.tree(outage.since())));
        return node;
    }

    /// Appends the tasks that should run with a volume. `IsBlocked` marks a task that also needs a volume on a
    /// different node.
    private static void addTasks(ArrayNode list, Volume volume, View view) {
        for (Mounts.User user : view.mounts().usersOf(volume.name())) {
            Service service = view.services().require(user.service());
            for (Task task : VolumeClaims.pinnedTo(volume.name(), user, view)) {

                if (task.isDesired() && VolumeClaims.claims(task, volume, view)) {
                    list.addObject()
                            .put("ID", task.id().value())
                            .put("Service", service.spec().name())
                            .put("State", task.status().state().word())
                            .put("Error", task.status().err())
                            .put(
                                    "IsBlocked",
                                    VolumeClaims.of(task, view).stream()
                                            .anyMatch(other -> !other.owner().equals(volume.owner())));
                }
            }
        }
    }

    /// Returns the services' names as a sorted JSON array.
    private static JsonNode names(Collection<Service> services) {
        return Codec.JSON.tree(
                services.stream().map(service -> service.spec().name()).sorted().toList());
    }

    /// Serializes the outcome of a volume's transfer, backup or verification.
    ///
    /// @param resultField the JSON field for the result: `NodeID` or `Snapshot`
    private static ObjectNode toJson(Volume.Outcome outcome, String resultField) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("ID", outcome.id())
                .put("Error", outcome.error())
                .put("IsCancelled", outcome.ending() == Volume.Ending.CANCELLED)
                .put(
                        "IsNearlyEmpty",
                        outcome.size().filter(Volume.Size::isSuspiciouslySmall).isPresent())
                .put(
                        resultField,
                        resultField.equals("Snapshot") ? "%.8s".formatted(outcome.result()) : outcome.result())
                .put("Warning", outcome.warning())
                .set("At", Codec.JSON.tree(outcome.at()));
    }

    /// Returns a volume's `State` for the API, such as `ready`, or `down` if the volume's node is not ready.
    private static String state(Volume volume, View view) {
        Optional<Node> owner = volume.owner().flatMap(view.nodes()::find);
        if (owner.isEmpty()) {
            return volume.owner().isEmpty() ? "no node" : "node removed";
        }
        if (owner.get().status().state() != Node.State.READY) {
            return "down";
        }
        return volume.condition().state() == Volume.State.PRESENT
                ? "ready"
                : volume.condition().state().name().toLowerCase(Locale.ROOT);
    }
}
