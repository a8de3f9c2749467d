package io.panal.cli.volume;

import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.SnapshotView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Implements `swarm recover`, which removes all nodes that are not ready, and restores the lost volumes on the
/// remaining nodes. The command is idempotent.
public final class SwarmRecover {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm recover",
            "[OPTIONS] [VOLUME=SNAPSHOT...]",
            "Remove all nodes that are not ready, and restore their volumes on the others",
            """
            -f, --force   Do not prompt for confirmation
            --from string   Secret with the repository's settings (default: the label io.panal.backup.to)
            --latest   Take each volume's newest snapshot, even if the swarm has no record of it
            """,
            CommandUsage.Arity.ANY);

    private final Arguments arguments;
    private final Session session;
    private final EngineClient engine;

    /// Maps the ID of each lost node to the ID of the node that receives the lost volumes.
    private final Map<String, String> replacementNodes = new HashMap<>();

    /// The snapshots that the user has named, by volume.
    private final Map<String, String> namedSnapshots = new HashMap<>();

    private SwarmRecover(Arguments arguments, Session session) throws CommandFailure {
        this.arguments = arguments;
        this.session = session;
        engine = session.engine();
    }

    /// Returns the command `panal swarm recover`.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, (arguments, session) -> new SwarmRecover(arguments, session).run());
    }

    /// Removes all nodes that are not ready, after confirmation. Then recovers the lost volumes from replicas or
    /// backups, and waits for the result.
    private int run() throws CommandFailure, IOException {
        Map<Boolean, List<NodeView>> byReadiness = NodeView.listOf(engine.list(Operation.NODE_LIST)).stream()
                .collect(Collectors.partitioningBy(node -> node.state().equals("ready")));
        List<NodeView> lost = byReadiness.getOrDefault(false, List.of());
        Set<String> lostIds = lost.stream().map(node -> node.id()).collect(Collectors.toSet());
        Map<Boolean, List<VolumeView>> byLoss = VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                .collect(Collectors.partitioningBy(volume -> isLost(volume) || lostIds.contains(volume.nodeId())));
        List<VolumeView> volumes = byLoss.getOrDefault(true, List.of());
        readNamedSnapshots(volumes);
        rejectFailedChecks(volumes, lostIds);
        for (VolumeView volume : byLoss.getOrDefault(false, List.of())) {
            rejectOutdatedFiles(volume);
        }
        String question =
                """
                WARNING! This removes %s from the swarm, and restores their volumes from standbys or the last backups.
                If a node is only cut off, its newer data no longer counts: switch it off first, or wait for it.
                Are you sure you want to continue? [y/N]\s""".formatted(lost.stream().map(node -> node.hostname()).collect(Collectors.joining(", ")));
        if (!lost.isEmpty() && !arguments.isOn("force") && !Confirmation.confirm(session, question)) {
            throw CommandFailure.because("the swarm stays as it was");
        }
        for (NodeView node : lost) {
            removeLostNode(node, byReadiness.getOrDefault(true, List.of()));
        }
        List<String> failures = new ArrayList<>();
        Set<String> transfers = new HashSet<>();
        // Volumes with a named snapshot or a repository go first, because others are restored together with them.
        for (VolumeView volume : VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                .filter(SwarmRecover::isLost)
                .sorted(Comparator.comparing((VolumeView volume) -> !namedSnapshots.containsKey(volume.name()))
                        .thenComparing(volume -> !volume.labels().containsKey(Label.BACKUP_TO.key())))
                .toList()) {
            try {
                restore(volume).ifPresent(transfers::add);
            } catch (RefusedException refused) {
                failures.add(
                        "volume %1$s is not restored: %2$s. `panal volume forget %1$s` starts its services without data"
                                .formatted(volume.name(), refused.getMessage()));
            }
        }
        try {
            if (!transfers.isEmpty()) {
                new TransferWatch(session, "VOLUME", transfers, "recovery", false).await();
            }
        } catch (CommandFailure failure) {
            failures.add(String.valueOf(failure.getMessage()));
        }
        if (!failures.isEmpty()) {
            throw CommandFailure.because(String.join("\n", failures));
        }
        session.out().println("No volume is left on a lost node. `panal doctor` shows what else is open.");
        return 0;
    }

    /// Reads the operands, which name snapshots for some of the volumes to recover.
    private void readNamedSnapshots(List<VolumeView> volumes) throws CommandFailure {
        for (String choice : arguments.operands()) {
            String[] words = choice.split("=", 2);
            if (words.length < 2
                    || words[1].isEmpty()
                    || volumes.stream().noneMatch(volume -> volume.name().equals(words[0]))) {
                throw CommandFailure.because(
                        "\"%s\" is not VOLUME=SNAPSHOT with a volume of a lost node: see `panal volume ls`"
                                .formatted(choice));
            }
            namedSnapshots.put(words[0], words[1]);
        }
    }

    /// Fails before anything changes if a volume would get a snapshot that a failed check has put in doubt.
    private void rejectFailedChecks(List<VolumeView> volumes, Set<String> lostNodes)
            throws CommandFailure, IOException {
        // A named snapshot also selects those of the volumes that were saved with it.
        Set<String> namedRuns = volumes.stream()
                .filter(volume -> namedSnapshots.containsKey(volume.name()) && volume.hasLastGoodBackup())
                .map(volume -> volume.lastGoodBackup().id())
                .collect(Collectors.toSet());
        List<String> refusals = new ArrayList<>();
        for (VolumeView volume : volumes) {
            String name = volume.name();
            boolean getsStandby = volume.standby().hasCopiedAt()
                    && !lostNodes.contains(volume.standby().nodeId())
                    && prefersStandby(volume);
            boolean hasOtherSource =
                    getsStandby || namedRuns.contains(volume.lastGoodBackup().id());
            if (!volume.hasTransfer() && (namedSnapshots.containsKey(name) || !hasOtherSource)) {
                refusals.add(listSnapshots(name).refusal());
            }
        }
        refusals.removeIf(String::isEmpty);
        if (!refusals.isEmpty()) {
            throw CommandFailure.because(String.join("\n", refusals)
                    + "\nThe swarm stays as it was. Name the snapshots: `panal swarm recover VOLUME=SNAPSHOT...`");
        }
    }

    /// Fails if the repository shows that a lost node had the volume after the swarm's state was saved. Removing
    /// that node would start the services on the previous node's old files.
    private void rejectOutdatedFiles(VolumeView volume) throws CommandFailure, IOException {
        String name = volume.name();
        List<SnapshotView> snapshots =
                volume.hasAwaitedNodes() ? listSnapshots(name).snapshots() : List.of();
        if (snapshots.isEmpty()) {
            return;
        }
        SnapshotView newest = snapshots.getLast();
        boolean isRecorded = volume.lastGoodBackup().snapshot().startsWith(newest.id());
        if (!isRecorded && volume.awaitedNodes().contains(newest.hostname())) {
            throw CommandFailure.because("""
                    the files of volume %1$s on %2$s are outdated: %3$s has saved it since, as snapshot %4$s.
                    The swarm stays as it was. First run `panal volume restore %1$s %4$s`, or keep the files with `panal volume adopt %1$s %2$s %1$s`""".formatted(name, volume.hostname(), newest.hostname(), newest.id()));
        }
    }

    /// Lists a volume's snapshots; empty if the repository cannot be read. A restore then reports that, and lets
    /// the other volumes proceed.
    private SnapshotView.Listing listSnapshots(String name) throws IOException {
        try {
            return new SnapshotView.Listing(engine.get(pathOf(Operation.VOLUME_SNAPSHOTS, name)));
        } catch (RefusedException _) {
            return new SnapshotView.Listing(JsonObject.empty());
        }
    }

    /// Returns a request about the snapshot that a volume is to get.
    private RequestPath pathOf(Operation operation, String name) {
        return RequestPath.of(operation, name)
                .with("snapshot", namedSnapshots.getOrDefault(name, arguments.isOn("latest") ? "latest" : ""))
                .with("repository", arguments.text("from"));
    }

    /// Returns whether the node that stored the volume has been removed from the swarm.
    private static boolean isLost(VolumeView volume) {
        return volume.state().equals("node removed");
    }

    /// Demotes and removes a lost node. A ready node with the same hostname inherits the labels, so that placement
    /// constraints match again.
    private void removeLostNode(NodeView node, List<NodeView> ready) throws IOException {
        String name = node.hostname();
        for (NodeView replacement : ready) {
            if (replacement.hostname().equals(name)) {
                replacementNodes.put(node.id(), replacement.id());
                updateNodeSpec(
                        replacement,
                        spec -> node.labels().forEach(spec.make("Labels").map()::putIfAbsent));
            }
        }
        if (node.role().equals("manager")) {
            updateNodeSpec(node, spec -> new ServiceSpecView(spec.put("Role", "worker")));
        }
        engine.delete(RequestPath.of(Operation.NODE_REMOVE, node.id()).with("force", true));
        session.out().println("Removed the lost node %s (%s).".formatted(name, node.id()));
    }

    /// Fetches a node again, applies `change` to the current spec, and sends the update.
    private void updateNodeSpec(NodeView known, Consumer<ServiceSpecView> change) throws IOException {
        NodeView node = new NodeView(engine.get(Operation.NODE_INSPECT, known.id()));
        ServiceSpecView spec = new ServiceSpecView(node.spec()).copy();
        change.accept(spec);
        engine.post(RequestPath.of(Operation.NODE_UPDATE, node.id()).with("version", node.version()), spec.map());
    }

    /// Starts recovering a lost volume from a standby replica or a backup. Volumes of the same lost node stay
    /// together, because a task may need several.
    ///
    /// @return the ID of the volume's transfer; empty if the transfer has already ended
    private Optional<String> restore(VolumeView listedVolume) throws CommandFailure, IOException {
        String name = listedVolume.name();
        VolumeView volume = new VolumeView(VolumeCommands.fetchVolume(engine, name));
        if (!isLost(volume) || volume.hasTransfer()) {
            return Optional.of(volume.transferId()).filter(id -> !id.isEmpty());
        }
        if (!namedSnapshots.containsKey(name) && VolumeFailover.isPossible(volume) && prefersStandby(volume)) {
            session.out().print(VolumeFailover.formatLossWarning(volume, session.now()));
            return Optional.of(VolumeFailover.begin(volume, session));
        }
        String replacement = replacementNodes.getOrDefault(listedVolume.nodeId(), "");
        String id;
        try {
            id = beginRestore(name, replacement);
        } catch (RefusedException refused) {
            if (replacement.isEmpty()) {
                throw refused;
            }
            id = beginRestore(name, "");
        }
        VolumeView begun = new VolumeView(VolumeCommands.fetchVolume(engine, name));
        replacementNodes.putIfAbsent(
                listedVolume.nodeId(), begun.text(begun.hasTransfer() ? "Transfer.NodeID" : "NodeID"));
        return Optional.of(id);
    }

    /// Returns whether to recover a lost volume from its usable standby replica instead of a backup. If there is
    /// a good backup, the replica must lag that backup by less than one replication interval.
    private static boolean prefersStandby(VolumeView volume) {
        if (!volume.hasLastGoodBackup()) {
            return true;
        }
        Instant nextRoundAt = Instant.parse(volume.standby().copiedAt())
                .plusSeconds(volume.standby().intervalSeconds());
        Instant backupAt = Instant.parse(volume.lastGoodBackup().endedAt());
        return nextRoundAt.isAfter(backupAt);
    }

    /// Starts restoring a volume from a backup, and returns the transfer's ID.
    ///
    /// @param node the destination; empty to let the manager choose
    private String beginRestore(String name, String node) throws CommandFailure, IOException {
        return VolumeRestore.begin(name, pathOf(Operation.VOLUME_RESTORE, name).with("node", node), session);
    }
}
