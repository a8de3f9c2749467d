package io.panal.cli.volume;

import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.SnapshotView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Implements `stack backup`, `stack verify` and `stack restore`. Each applies the `volume` command of the same
/// name to all of a stack's pinned (node-bound) volumes.
public final class StackBackups {
    /// The option definitions of the stack backup commands. The placeholder names the repository option: `to` or
    /// `from`.
    private static final String OPTIONS = StackNames.OPTION + """
            --%s string   Secret with the repository's settings (default: the label io.panal.backup.to)
            -q, --quiet   Suppress progress output
            """;

    private StackBackups() {}

    /// Returns the command `panal stack backup`, which backs up a stack's volumes sequentially.
    public static Subcommand backup() {
        var usage = CommandUsage.of(
                "panal stack backup",
                "[OPTIONS] [STACK]",
                "Back up the volumes of a stack, one after the other",
                OPTIONS.formatted("to"),
                CommandUsage.Arity.OPTIONAL);
        return new Subcommand.Leaf(
                usage,
                (arguments, session) ->
                        runOnAllVolumes(Operation.VOLUME_BACKUP, arguments.text("to"), arguments, session));
    }

    /// Returns the command `panal stack verify`, which tests the last backup of each of a stack's volumes.
    public static Subcommand verify() {
        var usage = CommandUsage.of(
                "panal stack verify",
                "[OPTIONS] [STACK]",
                "Try the last backup of each volume of a stack, with the services that it needs",
                OPTIONS.formatted("from"),
                CommandUsage.Arity.OPTIONAL);
        return new Subcommand.Leaf(
                usage,
                (arguments, session) ->
                        runOnAllVolumes(Operation.VOLUME_VERIFY, arguments.text("from"), arguments, session));
    }

    /// Returns the command `panal stack restore`, which replaces all of a stack's volumes with backups at the same
    /// moment.
    public static Subcommand restore() {
        var usage = CommandUsage.of(
                "panal stack restore",
                "[OPTIONS] STACK [VOLUME=SNAPSHOT...]",
                "Replace all volumes of a stack by their last good backups, at one moment",
                OPTIONS.formatted("from"),
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, StackBackups::restore);
    }

    /// Backs up or verifies each volume of the stack. A failed volume does not stop the others; all failures are
    /// reported at the end.
    private static int runOnAllVolumes(Operation operation, String repository, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        String kind = operation == Operation.VOLUME_BACKUP ? "Backup" : "Check";
        String last = "Last" + kind + ".ID";
        List<String> failures = new ArrayList<>();
        for (VolumeView volume : listStackVolumes(StackNames.resolve(arguments, session), repository, session)) {
            String name = volume.name();
            String lastId = VolumeCommands.fetchVolume(session.engine(), name).text(last);
            var backup = new VolumeBackup(name, arguments, session, kind);
            try {
                if (!lastId.equals(volume.text(last))) {
                    // The volume was already processed together with another volume of the same task.
                    backup.await(lastId);
                } else if (hasRepository(volume, repository)) {
                    backup.run(RequestPath.of(operation, name).with("repository", repository));
                } else {
                    session.err().println("Warning: volume %s names no repository, and is left out.".formatted(name));
                }
            } catch (RefusedException | CommandFailure failed) {
                failures.add(name + ": " + failed.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw CommandFailure.because(String.join("\n", failures));
        }
        return 0;
    }

    /// Implements `stack restore`: restores all backed-up volumes of a stack together, and waits until the
    /// services run.
    private static int restore(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<VolumeView> volumes =
                listStackVolumes(StackNames.resolve(arguments, session), arguments.text("from"), session);
        List<Map.Entry<String, String>> snapshots =
                new ArrayList<>(chooseSnapshots(volumes, arguments).entrySet());
        Map.Entry<String, String> first = snapshots.removeFirst();
        JsonObject begun = session.engine()
                .post(
                        RequestPath.of(Operation.VOLUME_RESTORE, first.getKey())
                                .with("snapshot", first.getValue())
                                .with("repository", arguments.text("from"))
                                .with(
                                        "with",
                                        snapshots.stream()
                                                .map(other -> other.getKey() + "=" + other.getValue())
                                                .collect(Collectors.joining(","))),
                        null);
        Set<String> ids =
                new HashSet<>(Set.of(VolumeRestore.announce(first.getKey(), new SnapshotView.Restore(begun), session)));
        for (JsonObject other : begun.trees("Others")) {
            ids.add(VolumeRestore.announce(other.text("Name"), new SnapshotView.Restore(other), session));
        }
        for (VolumeView volume :
                listStackVolumes(StackNames.resolve(arguments, session), arguments.text("from"), session)) {
            String name = volume.name();
            if (ids.contains(volume.transferId())
                    || ids.contains(volume.lastTransfer().id())) {
                continue;
            }
            session.err()
                    .println("Warning: volume %s has no backup in a known repository, and stays as it is."
                            .formatted(name));
        }
        new TransferWatch(session, first.getKey(), ids, "restore", arguments.isOn("quiet")).await();
        return 0;
    }

    /// Selects the snapshot to restore for each volume.
    ///
    /// The user's explicit choices come first in the map: choosing one snapshot also selects the snapshots of the
    /// other volumes in the same backup.
    ///
    /// @return the snapshot by volume name; an empty string means the last good backup
    private static Map<String, String> chooseSnapshots(List<VolumeView> volumes, Arguments arguments)
            throws CommandFailure {
        Map<String, String> snapshots = new LinkedHashMap<>();
        for (String choice :
                arguments.operands().subList(1, arguments.operands().size())) {
            String[] words = choice.split("=", 2);
            if (words.length < 2
                    || volumes.stream().noneMatch(volume -> volume.name().equals(words[0]))) {
                throw CommandFailure.because(
                        "\"%s\" is not VOLUME=SNAPSHOT with a volume of this stack: see `panal volume ls`"
                                .formatted(choice));
            }
            snapshots.put(words[0], words[1]);
        }
        // A new swarm has no record of any backup.
        boolean knowsNone = volumes.stream().noneMatch(volume -> volume.hasLastGoodBackup());
        for (VolumeView volume : volumes) {
            if (hasRepository(volume, knowsNone || volume.hasLastGoodBackup() ? arguments.text("from") : "")) {
                snapshots.putIfAbsent(volume.name(), "");
            }
        }
        return snapshots;
    }

    /// Lists a stack's pinned (node-bound) volumes, starting with the volumes that name a backup repository. Fails
    /// if no volume has a repository.
    private static List<VolumeView> listStackVolumes(String stack, String repository, Session session)
            throws CommandFailure, IOException {
        Set<String> services = ServiceView.listOf(session.engine().list(Operation.SERVICE_LIST)).stream()
                .filter(service -> stack.equals(service.labels().get(Deployment.STACK)))
                .map(service -> service.name())
                .collect(Collectors.toSet());
        List<VolumeView> volumes = VolumeView.listOf(session.engine().list(Operation.VOLUME_LIST)).stream()
                .filter(volume -> belongsToStack(stack, services, volume))
                .sorted(Comparator.comparing(volume -> !hasRepository(volume, "")))
                .toList();
        if (volumes.stream().noneMatch(volume -> hasRepository(volume, repository))) {
            throw CommandFailure.because(
                    "stack %s has no pinned volume with a repository: see `panal volume ls`, and the label %s"
                            .formatted(stack, Label.BACKUP_TO.key()));
        }
        return volumes;
    }

    /// Returns whether a volume belongs to a stack. An external volume counts if no other stack mounts the volume;
    /// a volume that the running stack no longer uses does not count.
    private static boolean belongsToStack(String stack, Set<String> services, VolumeView volume) {
        List<String> users = volume.services();
        boolean isLabelled = stack.equals(volume.labels().get(Deployment.STACK));
        return users.isEmpty() ? isLabelled && services.isEmpty() : isLabelled || services.containsAll(users);
    }

    /// Returns whether a volume has a backup repository, from the command line value `requested` or from a label.
    private static boolean hasRepository(VolumeView volume, String requested) {
        return !requested.isEmpty() || volume.labels().containsKey(Label.BACKUP_TO.key());
    }
}
