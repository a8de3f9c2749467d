package io.panal.core.manager.control;

import io.panal.api.model.Cluster;
import io.panal.api.model.Cluster.JoinTokens;
import io.panal.api.model.Cluster.RootCa;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.reason.ConflictText;
import io.panal.core.manager.allocator.PublishedPorts;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.OutdatedVolumes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Validates and applies the commands that create and update the swarm object.
public final class ClusterControl {
    /// The shortest lifetime of node certificates that a swarm may set.
    private static final Duration CERTIFICATE_EXPIRY_MIN = Duration.ofHours(1);

    /// The spec of the ingress network for published ports, which Docker also creates at `swarm init`.
    private static final NetworkSpec INGRESS =
            new NetworkSpec("ingress", Map.of(), "overlay", Map.of(), false, false, true, false, Optional.empty());

    private ClusterControl() {}

    /// Applies `swarm init`: stores the swarm, the first manager, and the ingress and predefined networks.
    static Response create(Command.CreateCluster command, Turn turn) {
        if (turn.view().cluster().isPresent()) {
            return new Response.Conflict(
                    "This node is already part of a swarm. Use \"docker swarm leave\" to leave this"
                            + " swarm and join another one.");
        }
        turn.put(command.cluster());
        turn.put(command.self());
        turn.put(Network.create(turn.newId(), INGRESS));
        // The networks that every node has are in the state too, so that services can name them.
        for (String driver : NetworkSpec.PREDEFINED_DRIVERS) {
            turn.put(Network.create(turn.newId(), NetworkSpec.forPredefinedDriver(driver)));
        }
        return Responses.success(command.cluster().id());
    }

    /// Makes this node the only manager, for `--force-new-cluster`. The other managers become workers, with status
    /// unknown until the next connection.
    static Response forceNew(Command.ForceNewCluster command, Turn turn) {
        Optional<Node> self = turn.view().nodes().find(command.self());
        if (self.isEmpty()) {
            return Responses.notFound("node", command.self());
        }
        // With fewer than three managers, nothing is committed without this one.
        if (turn.view().nodes().all().stream().filter(Node::isManager).count() > 2) {
            markVolumesOutdated(turn);
        }
        for (Node node : List.copyOf(turn.view().nodes().all())) {
            if (node.isManager() && !node.id().equals(command.self())) {
                turn.put(node.withRole(Node.Role.WORKER).withoutManagerAddress().withState(Node.State.UNKNOWN, ""));
            }
        }
        turn.put(self.get().withRole(Node.Role.MANAGER).withManagerAddress(command.managerAddress()));
        // Rewrites the cluster object, so that the object's version marks the start of the new cluster.
        // The state may be a backup or lag behind, so a new epoch keeps ended sessions and used links from returning.
        turn.view()
                .cluster()
                .map(cluster -> cluster.withDashboard(cluster.dashboard()
                        .map(dashboard -> dashboard.withEpoch(turn.newId().value()))))
                .ifPresent(turn::put);
        return Responses.success(command.self());
    }

    /// Makes the volumes wait for all nodes' reports, because the other managers may have given them to other nodes.
    private static void markVolumesOutdated(Turn turn) {
        View view = turn.view();
        for (Volume volume : view.volumes().all()) {
            // The swarm must come back even if its volumes do not fit into one entry.
            if (!turn.isFull()) {
                turn.put(OutdatedVolumes.mark(volume, turn.now()));
                OutdatedVolumes.stopStartingTasks(volume, view).forEach(turn::put);
            }
        }
        view.cluster().ifPresent(cluster -> turn.put(OutdatedVolumes.awaitAllNodes(cluster, view)));
    }

    /// Validates and applies `swarm update`, including rotations of join tokens, the CA and the unlock key.
    static Response update(Command.UpdateCluster command, Turn turn) {
        Optional<Cluster> found = turn.view().cluster();
        if (found.isEmpty()) {
            return new Response.Missing("there is no swarm: run \"docker swarm init\" first");
        }
        Cluster cluster = found.get();
        if (Responses.isOutOfSequence(cluster, command.version())) {
            return Responses.OUT_OF_SEQUENCE;
        }
        boolean isTooShort = command.spec()
                .caConfig()
                .nodeCertExpiry()
                .filter(expiry -> expiry.compareTo(CERTIFICATE_EXPIRY_MIN) < 0)
                .isPresent();
        if (isTooShort) {
            return Responses.invalid("minimum certificate expiry time is: 1h0m0s");
        }
        boolean isBackwards = command.spec()
                .dispatcher()
                .heartbeatPeriod()
                .filter(Duration::isNegative)
                .isPresent();
        if (isBackwards) {
            return Responses.invalid("heartbeat time period cannot be a negative duration");
        }
        Optional<Response> refusal = validateRegistry(cluster, command.spec(), turn.view())
                .or(() -> RouteControl.validateSettings(cluster.withSpec(command.spec()), turn)
                        .map(Responses::invalid));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Command.FreshKeys fresh = command.fresh();
        RootCa readmitting = cluster.authority().withJoinTokens(mergeJoinTokens(cluster.authority(), fresh.tokens()));
        turn.put(cluster.withBackups(
                        command.backup().map(cluster.backups()::withLast).orElse(cluster.backups()))
                .withSpec(command.spec())
                .withRootCa(fresh.rotation().map(readmitting::startRotation).orElse(readmitting))
                .withUnlockKey(unlockKey(cluster, command)));
        return Responses.success(cluster.id());
    }

    /// Returns an error response if the spec moves the built-in registry to an unknown node, or a service occupies
    /// the registry's port.
    ///
    /// An unchanged registry setting is not validated again, even if the node is gone, so that users can still
    /// change other settings.
    private static Optional<Response> validateRegistry(Cluster cluster, Cluster.ClusterSpec next, View view) {
        Optional<Id<Node>> keeper = next.registryNode();
        if (keeper.isEmpty() || keeper.equals(cluster.spec().registryNode())) {
            return Optional.empty();
        }
        if (view.nodes().find(keeper.get()).isEmpty()) {
            return Optional.of(Responses.notFound("node", keeper.get()));
        }
        return PublishedPorts.findServiceOnRegistryPort(view)
                .map(service -> Responses.invalid(ConflictText.REGISTRY_PORT_IN_USE.format(
                        Cluster.ClusterSpec.REGISTRY_PORT, service.spec().name(), service.id())));
    }

    /// Returns the unlock key after the update: the new or the current key with autolock, and empty without
    /// autolock.
    private static Optional<String> unlockKey(Cluster cluster, Command.UpdateCluster command) {
        return command.spec().encryptionConfig().autoLockManagers()
                ? command.fresh().unlockKey().or(cluster::unlockKey)
                : Optional.empty();
    }

    /// Returns the current join tokens, with each token replaced for which `fresh` has a non-empty value.
    private static JoinTokens mergeJoinTokens(RootCa ca, JoinTokens fresh) {
        JoinTokens current = ca.joinTokens();
        return new JoinTokens(
                fresh.worker().isEmpty() ? current.worker() : fresh.worker(),
                fresh.manager().isEmpty() ? current.manager() : fresh.manager());
    }

    /// Completes a CA rotation: replaces the root certificate once every node has a certificate signed by the new
    /// CA. As in Swarm, a node that is down blocks the rotation until the node returns or is removed.
    public static void endRotation(Turn turn) {
        Optional<Cluster> cluster = turn.view().cluster();
        Optional<Cluster.Rotation> rotation =
                cluster.flatMap(stored -> stored.authority().rotation());
        if (cluster.isEmpty() || rotation.isEmpty()) {
            return;
        }
        Node.TlsInfo next = rotation.get().tlsInfo();
        boolean allNodesRotated = turn.view().nodes().all().stream()
                .allMatch(node -> node.description()
                        .filter(description -> description.tlsInfo().hasSameIssuerAs(next))
                        .isPresent());
        if (allNodesRotated) {
            turn.put(cluster.get().completeCaRotation());
        }
    }
}
