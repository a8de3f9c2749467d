package io.panal.node.swarm;

import io.panal.api.model.Membership;
import io.panal.api.reason.MembershipText;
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
            return Optional.of(MembershipText.DEMOTION_AWAITS_ORDER.format());
        }
        return status.facts()
                .flatMap(NodeFacts::orders)
                .filter(orders -> orders.phase() == Membership.Phase.JOINING)
                .map(_ -> MembershipText.PROMOTION_AWAITS_LOG.format());
    }

    /// Returns a message for the operator on why the node is blocked, and how to fix the cause; empty without a
    /// problem.
    ///
    /// The leader stores the message, so the text changes only with the cause.
    static String describeProblem(Wait wait, ActiveMembership node, SwarmFiles files) {
        String rejoin = MembershipText.JOIN_AGAIN_HERE.format(
                node.identity().name().role() == NodeRole.MANAGER ? "manager" : "worker");
        X509Certificate certificate = node.identity().credentials().certificate();
        return switch (wait) {
            case NOTHING, DISMISSAL -> "";
            case TOKEN ->
                node.identity().credentials().isExpired(Instant.now())
                        ? MembershipText.OWN_CERTIFICATE_EXPIRED.format(
                                certificate.getNotAfter().toInstant(), rejoin)
                        : MembershipText.OWN_CERTIFICATE_EARLY.format(
                                certificate.getNotBefore().toInstant(), rejoin);
            case IDENTITY -> MembershipText.ASKS_ABOUT_COPY.format();
            case ROOM ->
                new LogDiskSpace(files.log()).findShortageForRestart().isPresent()
                        ? MembershipText.LOG_DISK_FULL.format(files.log())
                        : MembershipText.LOG_DISK_BROKEN.format(files.log());
            case QUORUM -> node.manager().flatMap(ManagerRole::haltReason).orElse("");
            case ADDRESS ->
                MembershipText.HOST_ADDRESS_LOST.format(
                        node.details().hostAddress().orElseThrow().address(), rejoin);
            case LEADER ->
                MembershipText.REACHES_NO_LEADER.format(
                        String.join(", ", node.contactState().managers()),
                        node.agent().lastFailure(),
                        rejoin);
        };
    }

    /// Returns the error for a host whose node identity is already in use at the address `other`.
    static String clonedDiskMessage(String other, SwarmFiles files) {
        return MembershipText.CLONED_DISK.format(other, files.directory().resolve("intent"));
    }

    /// Returns the error for a data root that holds Docker's swarm state.
    static String dockerDirectoryMessage(SwarmFiles files) {
        return MembershipText.DOCKERS_DIRECTORY.format(files.directory(), files.dockerArchiveDirectory());
    }

    /// Returns the error, with recovery steps, for unreadable swarm membership files.
    static String damageMessage(String damage) {
        return MembershipText.MEMBERSHIP_DAMAGED.format(damage);
    }
}
