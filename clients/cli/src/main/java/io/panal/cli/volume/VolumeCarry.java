package io.panal.cli.volume;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.VolumeView;
import io.panal.client.volume.DockerVolumes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Implements `volume carry`, which hands volumes over between Docker and Panal on the same server, without
/// copying.
final class VolumeCarry {
    private VolumeCarry() {}

    /// Returns the command `volume carry`, which hands volumes over between Docker and Panal without copying.
    static Subcommand command() {
        var usage = CommandUsage.of(
                "panal volume carry",
                "[OPTIONS] VOLUME [VOLUME...]",
                "Hand volumes over from Docker to Panal on their server, without copying",
                """
                --as string   Name of the volume on the other side
                --back   Hand them from Panal to Docker
                --list   List Docker's volumes on all nodes, and change nothing
                --node string   Node that has the volumes, if several have; "self" needs no manager
                """,
                CommandUsage.Arity.ANY);
        return new Subcommand.Leaf(usage, VolumeCarry::run);
    }

    /// Implements `volume carry`: lists Docker's volumes with `--list`, or else hands volumes over between Docker
    /// and Panal.
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> names = arguments.operands().stream().distinct().toList();
        if (names.isEmpty() && !arguments.isOn("list")) {
            throw CommandFailure.because("name the volumes to carry: `panal volume carry --list` shows Docker's");
        }
        if (names.size() != 1 && !arguments.text("as").isEmpty()) {
            throw CommandFailure.because("--as names one volume: carry the others with another command");
        }
        try {
            return arguments.isOn("list")
                    ? list(names, arguments.text("node"), session)
                    : carry(names, arguments, session);
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                throw CommandFailure.because(
                        "this daemon cannot carry volumes: talk to Panal, as with `panal -H unix:///run/panal/docker.sock`");
            }
            throw refused;
        }
    }

    /// Hands the named volumes over from Docker to Panal, or back, and prints each result. Returns exit code 1 if
    /// any fails.
    private static int carry(List<String> names, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        boolean isBack = arguments.isOn("back");
        String requestedNode = arguments.text("node");
        Map<String, Server> servers =
                requestedNode.isEmpty() ? locateVolumes(names, isBack, session.engine()) : Map.of();
        Server defaultServer = requestedNode.equals("self") || requestedNode.isEmpty()
                ? new Server("", "")
                : new Server(requestedNode, requestedNode);
        List<DockerVolumes.Carry> carries = names.stream()
                .map(name -> new DockerVolumes.Carry(
                        servers.getOrDefault(name, defaultServer).id(), name, arguments.text("as"), isBack))
                .toList();
        int status = 0;
        for (DockerVolumes.Outcome outcome : DockerVolumes.carry(session.engine(), carries)) {
            DockerVolumes.Carry carry = outcome.carry();
            if (outcome.error().isEmpty()) {
                session.out()
                        .println("Volume %s is %s in %s on %s%s."
                                .formatted(
                                        carry.name(),
                                        outcome.isChanged() ? "now" : "already",
                                        isBack ? "Docker" : "Panal",
                                        displayName(servers.getOrDefault(carry.name(), defaultServer)
                                                .hostname()),
                                        carry.newName().isEmpty() ? "" : ", as " + carry.newName()));
                session.out().flush();
            } else {
                session.err().println(outcome.error());
                status = 1;
            }
        }
        return status;
    }

    /// The node on which a volume is handed over between Docker and Panal. Both fields are empty for the daemon's
    /// own server.
    private record Server(String id, String hostname) {}

    /// Returns the hostname, or `this server` for an empty hostname.
    private static String displayName(String hostname) {
        return hostname.isEmpty() ? "this server" : hostname;
    }

    /// Finds the server of each volume, and fails if the location is ambiguous. Volumes that were already handed
    /// over count too, so that a repeated command does not pick a stale copy.
    ///
    /// @return the server by volume name, omitting volumes that only the daemon's own server can have
    private static Map<String, Server> locateVolumes(List<String> names, boolean isBack, EngineClient engine)
            throws CommandFailure, IOException {
        Map<String, Server> servers = new TreeMap<>();
        if (isBack && engine.info().swarm().isManager()) {
            for (VolumeView pin : SwarmVolumes.list(engine).orElse(List.of())) {
                servers.put(pin.name(), new Server(pin.nodeId(), pin.hostname()));
            }
        }
        List<String> open =
                names.stream().filter(name -> !servers.containsKey(name)).toList();
        if (open.isEmpty()) {
            return servers;
        }
        DockerVolumes.Listing listing = DockerVolumes.list(engine);
        if (!listing.failedNodes().isEmpty()) {
            DockerVolumes.FailedNode silent = listing.failedNodes().getFirst();
            throw CommandFailure.because(describeUnreachableNode(silent)
                    + (silent.nodeId().isEmpty() ? "" : "; or give another node with --node"));
        }
        for (String name : open) {
            List<Server> holders = listing.volumes().stream()
                    .filter(volume -> volume.name().equals(name))
                    .map(volume -> new Server(volume.nodeId(), volume.hostname()))
                    .toList();
            if (holders.size() > 1) {
                throw CommandFailure.because(
                        "Docker has a volume %1$s on %2$s, and some may be old: choose with --node. `panal volume carry --list %1$s` shows their users"
                                .formatted(
                                        name,
                                        holders.stream().map(Server::hostname).collect(Collectors.joining(" and "))));
            }
            holders.forEach(holder -> servers.put(name, holder));
        }
        return servers;
    }

    private static String describeUnreachableNode(DockerVolumes.FailedNode silent) {
        return "Docker's volumes on %s are unknown: %s".formatted(displayName(silent.hostname()), silent.reason());
    }

    /// Prints Docker's volumes on all nodes, optionally only the named volumes. Returns exit code 1 if a node did
    /// not respond.
    private static int list(List<String> names, String node, Session session) throws CommandFailure, IOException {
        if (!node.isEmpty()) {
            throw CommandFailure.because("--list shows all nodes: leave --node out");
        }
        DockerVolumes.Listing listing = DockerVolumes.list(session.engine());
        List<DockerVolumes.ListedVolume> volumes = listing.volumes().stream()
                .filter(volume -> names.isEmpty() || names.contains(volume.name()))
                .toList();
        session.out()
                .print(Columns.align(volumes.stream()
                        .map(VolumeCarry::row)
                        .collect(Collectors.joining("", "NODE\tVOLUME\tSTATUS\tUSED BY\n", ""))));
        session.out().flush();
        for (DockerVolumes.ListedVolume volume : volumes) {
            if (!volume.obstacle().isEmpty()) {
                session.err()
                        .println("Warning: %s on %s: %s"
                                .formatted(volume.name(), displayName(volume.hostname()), volume.obstacle()));
            }
        }
        listing.failedNodes().forEach(silent -> session.err().println(describeUnreachableNode(silent)));
        return listing.failedNodes().isEmpty() ? 0 : 1;
    }

    /// Formats a Docker volume for `volume carry --list`: node, name, status and the containers that mount the
    /// volume.
    private static String row(DockerVolumes.ListedVolume volume) {
        String status = switch (volume.state()) {
            case FILLED, EMPTY ->
                volume.users().stream().anyMatch(DockerVolumes.User::isRunning)
                        ? "In use"
                        : volume.state() == DockerVolumes.State.EMPTY ? "Empty" : "Unused";
            case CARRIED -> "Carried";
            case ELSEWHERE -> "Nothing to carry";
        };
        String users = volume.users().stream()
                .map(user -> (user.service().isEmpty() ? user.container() : user.service()) + ":" + user.target())
                .distinct()
                .collect(Collectors.joining(", "));
        return String.join("\t", displayName(volume.hostname()), volume.name(), status, users) + "\n";
    }
}
