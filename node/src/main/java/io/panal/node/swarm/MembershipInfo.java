package io.panal.node.swarm;

import io.panal.core.api.Standing;
import io.panal.core.manager.control.Answers;
import io.panal.node.manager.Halt;
import io.panal.node.manager.ManagerRole;
import java.util.List;

/// The part of `docker info` about this node's swarm.
final class MembershipInfo {
    private MembershipInfo() {}

    static Swarm.Membership of(SwarmMembership membership) {
        return membership
                .inside()
                .map(MembershipInfo::inside)
                .or(() -> membership.pending().map(MembershipInfo::pending))
                .or(() -> membership.locked().map(MembershipInfo::locked))
                .or(() ->
                        membership.unusable().map(why -> new Swarm.Membership("", "", "error", false, why, List.of())))
                .orElseGet(Swarm.Membership::none);
    }

    /// The node's membership before a restart, until it is restored.
    static Swarm.Membership saved(SwarmMembership membership) {
        return membership
                .saved()
                .map(details -> new Swarm.Membership(
                        details.nodeId(),
                        NodeAddresses.hostOf(details.advertiseAddress()),
                        "active",
                        details.manager(),
                        "",
                        unknown(details.managers())))
                .orElseGet(Swarm.Membership::none);
    }

    private static Swarm.Membership locked(MembershipFile.Details details) {
        return new Swarm.Membership(
                "",
                NodeAddresses.hostOf(details.advertiseAddress()),
                "locked",
                false,
                new Standing.Locked().refusal().orElseThrow(),
                List.of());
    }

    private static Swarm.Membership inside(ActiveMembership now) {
        String trouble = now.manager()
                .filter(manager -> manager.leader().isEmpty())
                .map(manager -> manager.halted().orElse(Answers.NO_LEADER.why()))
                .orElse("");
        boolean isBroken = now.manager()
                .flatMap(ManagerRole::halt)
                .filter(halt -> halt.cause() != Halt.Cause.FULL_DISK)
                .isPresent();
        return new Swarm.Membership(
                now.nodeId().value(),
                NodeAddresses.hostOf(now.details().advertiseAddress()),
                isBroken ? "error" : "active",
                now.manager().isPresent(),
                trouble,
                peers(now));
    }

    private static Swarm.Membership pending(MembershipFile.Details details) {
        return new Swarm.Membership(
                "",
                NodeAddresses.hostOf(details.advertiseAddress()),
                "pending",
                false,
                "",
                unknown(details.managers()));
    }

    private static List<Swarm.Peer> peers(ActiveMembership now) {
        return now.manager()
                .map(manager -> manager.view().enlistedManagers().stream()
                        .flatMap(node -> node.managerAddress().stream()
                                .map(address -> new Swarm.Peer(node.id().value(), address)))
                        .toList())
                .filter(known -> !known.isEmpty())
                .orElseGet(() -> unknown(now.managers()));
    }

    private static List<Swarm.Peer> unknown(List<String> addresses) {
        return addresses.stream().map(address -> new Swarm.Peer("", address)).toList();
    }
}
