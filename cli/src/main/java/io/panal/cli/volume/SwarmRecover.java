package io.panal.cli.volume;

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
import io.panal.core.access.Operation;
import io.panal.core.model.Label;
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
            "[OPTIONS]",
            "Remove all nodes that are not ready, and restore their volumes on the others",
            """
            -f, --force   Do not prompt for confirmation
            --from string   Secret with the repository's settings (default: the label io.panal.backup.to)
            --latest   Take each volume's newest snapshot, even if the swarm has no record of it
            """,
            CommandUsage.Arity.NONE);

    private final Arguments arguments;
    private final Session session;
    private final EngineClient engine;

    /// Maps the ID of each lost node to the ID of the node that receives the lost volumes.
    private final Map<String, String> replacementNodes = new HashMap<>();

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
        Map<Boolean, List<JsonObject>> byReadiness = engine.list(Operation.NODE_LIST).stream()
                .collect(Collectors.partitioningBy(
                        node -> node.text("Status.State").equals("ready")));
        List<JsonObject> lost = byReadiness.getOrDefault(false, List.of());
        String question = """
                WARNING! This removes %s from the swarm, and restores their volumes from standbys or the last backups.
                If a node is only cut off, its newer data no longer counts: switch it off first, or wait for it.
                Are you sure you want to continue? [y/N]\s""".formatted(
                lost.stream().map(node -> node.text("Description.Hostname")).collect(Collectors.joining(", ")));
        if (!lost.isEmpty() && !arguments.isOn("force") && !Confirmation.confirm(session, question)) {
            throw CommandFailure.because("the swarm stays as it was");
        }
        for (JsonObject node : lost) {
            removeLostNode(node, byReadiness.getOrDefault(true, List.of()));
        }
        List<String> failures = new ArrayList<>();
        Set<String> transfers = new HashSet<>();
        // Volumes with a repository go first: a volume without a repository is restored together with such a
        // volume.
        for (JsonObject volume : engine.list(Operation.VOLUME_LIST).stream()
                .filter(SwarmRecover::isLost)
                .sorted(Comparator.comparing(volume -> !volume.strings("Labels").containsKey(Label.BACKUP_TO.key())))
                .toList()) {
            try {
                restore(volume).ifPresent(transfers::add);
            } catch (RefusedException refused) {
                failures.add(
                        "volume %1$s is not restored: %2$s. `panal volume forget %1$s` starts its services without data"
                                .formatted(volume.text("Name"), refused.getMessage()));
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

    /// Returns whether the node that stored the volume has been removed from the swarm.
    private static boolean isLost(JsonObject volume) {
        return volume.text("State").equals("node removed");
    }

    /// Demotes and removes a lost node. A ready node with the same hostname inherits the labels, so that placement
    /// constraints match again.
    private void removeLostNode(JsonObject node, List<JsonObject> ready) throws IOException {
        String name = node.text("Description.Hostname");
        for (JsonObject replacement : ready) {
            if (replacement.text("Description.Hostname").equals(name)) {
                replacementNodes.put(node.text("ID"), replacement.text("ID"));
                updateNodeSpec(
                        replacement,
                        spec -> node.strings("Spec.Labels")
                                .forEach(spec.make("Labels").map()::putIfAbsent));
            }
        }
        if (node.text("Spec.Role").equals("manager")) {
            updateNodeSpec(node, spec -> spec.put("Role", "worker"));
        }
        engine.delete(RequestPath.of(Operation.NODE_REMOVE, node.text("ID")).with("force", true));
        session.out().println("Removed the lost node %s (%s).".formatted(name, node.text("ID")));
    }

    /// Fetches a node again, applies `change` to the current spec, and sends the update.
    private void updateNodeSpec(JsonObject known, Consumer<JsonObject> change) throws IOException {
        JsonObject node = engine.get(Operation.NODE_INSPECT, known.text("ID"));
        JsonObject spec = node.tree("Spec").copy();
        change.accept(spec);
        engine.post(
                RequestPath.of(Operation.NODE_UPDATE, node.text("ID")).with("version", node.number("Version.Index")),
                spec.map());
    }

    /// Starts recovering a lost volume from a standby replica or a backup. Volumes of the same lost node stay
    /// together, because a task may need several.
    ///
    /// @return the ID of the volume's transfer; empty if the transfer has already ended
    private Optional<String> restore(JsonObject listedVolume) throws CommandFailure, IOException {
        String name = listedVolume.text("Name");
        JsonObject volume = VolumeCommands.fetchVolume(engine, name);
        if (!isLost(volume) || volume.has("Transfer")) {
            return Optional.of(volume.text("Transfer.ID")).filter(id -> !id.isEmpty());
        }
        if (prefersStandby(volume)) {
            session.out().print(VolumeFailover.formatLossWarning(volume, session.now()));
            return Optional.of(VolumeFailover.begin(volume, session));
        }
        String replacement = replacementNodes.getOrDefault(listedVolume.text("NodeID"), "");
        String id;
        try {
            id = beginRestore(name, replacement);
        } catch (RefusedException refused) {
            if (replacement.isEmpty()) {
                throw refused;
            }
            id = beginRestore(name, "");
        }
        JsonObject begun = VolumeCommands.fetchVolume(engine, name);
        replacementNodes.putIfAbsent(
                listedVolume.text("NodeID"), begun.text(begun.has("Transfer") ? "Transfer.NodeID" : "NodeID"));
        return Optional.of(id);
    }

    /// Returns whether to recover a lost volume from the standby replica instead of a backup. The replica must be
    /// usable. If there is a good backup, the replica must lag that backup by less than one replication interval.
    private static boolean prefersStandby(JsonObject volume) {
        if (!VolumeFailover.isPossible(volume)) {
            return false;
        }
        if (!volume.has("LastGoodBackup")) {
            return true;
        }
        Instant nextRoundAt =
                Instant.parse(volume.text("Standby.CopiedAt")).plusSeconds(volume.number("Standby.IntervalSeconds"));
        Instant backupAt = Instant.parse(volume.text("LastGoodBackup.At"));
        return nextRoundAt.isAfter(backupAt);
    }

    /// Starts restoring a volume from a backup, and returns the transfer's ID.
    ///
    /// @param node the destination; empty to let the manager choose
    private String beginRestore(String name, String node) throws CommandFailure, IOException {
        return VolumeRestore.begin(
                name,
                RequestPath.of(Operation.VOLUME_RESTORE, name)
                        .with("snapshot", arguments.isOn("latest") ? "latest" : "")
                        .with("repository", arguments.text("from"))
                        .with("node", node),
                session);
    }
}
