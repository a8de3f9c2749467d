package io.panal.node.swarm;

import io.panal.api.model.Membership;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.LogDiskSpace;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.member.NodeFacts;
import io.panal.manager.runtime.Halt;
import io.panal.manager.runtime.ManagerRole;
import io.panal.node.swarm.MembershipFile.Details;
import io.panal.node.swarm.SwarmMembership.State;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Builds the swarm section of `docker info`, and the messages about this node's membership problems.
final class MembershipInfo {

    private MembershipInfo() {}

    /// Builds the swarm section of `docker info` from the node's current membership state.
    static Swarm.Membership of(SwarmMembership membership) {
        return switch (membership.state()) {
            case State.Outside _ -> Swarm.Membership.none();
            case State.Joining(Details joining) -> of(joining, "pending");
            case State.Locked(Details details) ->
                new Swarm.Membership(
                        "",
                        NodeAddresses.hostOf(details.advertiseAddress()),
                        "locked",
                        false,
                        new SwarmStanding.Locked().refusal().orElseThrow(),
                        List.of());
            case State.Unusable(String reason) -> new Swarm.Membership("", "", "error", false, reason, List.of());
            case State.Inside(ActiveMembership active) -> ofActive(active, membership.status());
        };
    }

    /// Builds the swarm section of `docker info` from stored details.
    ///
    /// @param state the `LocalNodeState`, such as `pending`
    static Swarm.Membership of(Details details, String state) {
        String address = NodeAddresses.hostOf(details.advertiseAddress());
        return new Swarm.Membership(
                details.nodeId(), address, state, details.manager(), "", peersWithoutIds(details.managers()));
    }

    /// Builds the swarm section of `docker info` for a node that has joined, including any error.
    private static Swarm.Membership ofActive(ActiveMembership now, SwarmMembership.Status status) {
        Optional<ManagerRole> manager = now.manager();
        Optional<String> error = manager.flatMap(ManagerRole::halt)
                .filter(halt -> halt.cause() != Halt.Cause.FULL_DISK)
                .map(Halt::reason);
        if (status.next() == Wait.TOKEN) {
            error = Optional.of(error.map(reason -> reason + " Also, ").orElse("") + status.problem());
        }
        String trouble = manager.filter(role -> role.leader().isEmpty())
                .map(role -> role.haltReason().orElse(Responses.NO_LEADER.why()))
                .orElse("");
        List<Swarm.Peer> peers = manager.stream()
                .flatMap(role -> role.view().nodesWithManagerAddress().stream())
                .map(node ->
                        new Swarm.Peer(node.id().value(), node.managerAddress().orElseThrow()))
                .toList();
        return new Swarm.Membership(
                now.nodeId().value(),
                NodeAddresses.hostOf(now.details().advertiseAddress()),
                error.isPresent() ? "error" : "active",
                manager.isPresent(),
                error.orElse(trouble),
                peers.isEmpty() ? peersWithoutIds(now.contactState().managers()) : peers);
    }

    /// Converts manager addresses to `RemoteManagers` entries with empty node IDs.
    private static List<Swarm.Peer> peersWithoutIds(List<String> addresses) {
        return addresses.stream().map(address -> new Swarm.Peer("", address)).toList();
    }

    /// Returns a message that says what this node's promotion or demotion is waiting for; empty unless a role
    /// change is progressing normally.
    static Optional<String> describeRoleChange(SwarmMembership.Status status) {
        if (status.next() == Wait.DISMISSAL) {
            return Optional.of("the demotion waits for the leader's order to erase the log");
        }
        return status.facts()
                .flatMap(NodeFacts::orders)
                .filter(orders -> orders.phase() == Membership.Phase.JOINING)
                .map(_ -> "the promotion waits until this node has received the log");
    }

    /// Returns a message for the operator on why the node is blocked, and how to fix the cause; empty without a
    /// problem.
    ///
    /// The leader stores the message, so the text changes only with the cause.
    static String describeProblem(Wait wait, ActiveMembership node, SwarmFiles files) {
        String rejoin =
                "run \"docker swarm join --token <token> <manager>:2377\" here, with the token of \"docker swarm join-token %s\" on a manager. The node keeps its id, labels and volumes"
                        .formatted(node.identity().name().role() == NodeRole.MANAGER ? "manager" : "worker");
        X509Certificate certificate = node.identity().credentials().certificate();
        return switch (wait) {
            case NOTHING, DISMISSAL -> "";
            case TOKEN ->
                "this node's certificate %s. If this host's clock is wrong, set it. Otherwise %s"
                        .formatted(
                                node.identity().credentials().isExpired(Instant.now())
                                        ? "expired at "
                                                + certificate.getNotAfter().toInstant()
                                        : "is not valid before "
                                                + certificate.getNotBefore().toInstant(),
                                rejoin);
            case IDENTITY -> "this host has a new address, and asks the leader whether it is a copy of another";
            case ROOM ->
                new LogDiskSpace(files.log()).findShortageForRestart().isPresent()
                        ? "the disk of %s is full: the manager continues when 64 MiB are free".formatted(files.log())
                        : "the disk of %s takes no writes: the manager continues when it is repaired"
                                .formatted(files.log());
            case QUORUM -> node.manager().flatMap(ManagerRole::haltReason).orElse("");
            case ADDRESS ->
                "this host no longer has the address %s, at which the swarm expects it. Give it back, or add --advertise-addr <new> and %s"
                        .formatted(node.details().hostAddress().orElseThrow().address(), rejoin);
            case LEADER ->
                "this node reaches no leader at %s (%s). If it was removed from the swarm, run \"docker swarm leave\". If the managers have other addresses now, %s"
                        .formatted(
                                String.join(", ", node.contactState().managers()),
                                node.agent().lastFailure(),
                                rejoin);
        };
    }

    /// Returns the error for a host whose node identity is already in use at the address `other`.
    static String clonedDiskMessage(String other, SwarmFiles files) {
        return """
                The host at %s already runs this node, so this disk seems to be a clone, and runs no tasks. To make it \
                a node of its own, run "docker swarm leave --force" here, and then "docker swarm join". If this host is \
                the original, switch the other one off, delete %s here, and restart the daemon.""".formatted(other, files.directory().resolve("intent"));
    }

    /// Returns the error for a data root that holds Docker's swarm state.
    static String dockerDirectoryMessage(SwarmFiles files) {
        return """
                %s belongs to Docker, whose swarm Panal cannot continue. Start Panal with another --data-root, or run \
                "docker swarm leave --force", which moves that directory to %s.""".formatted(files.directory(), files.dockerArchiveDirectory());
    }

    /// Returns the error, with recovery steps, for unreadable swarm membership files.
    static String damageMessage(String damage) {
        return """
                This node cannot read its membership in the swarm: %s. Containers keep running. Restore the directory from \
                a backup and restart the daemon, or run "docker swarm leave --force" here, which removes this node's tasks, \
                and then "docker swarm join".""".formatted(damage);
    }
}
