package io.panal.core.manager.control;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Node.Role;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.Voters;
import io.panal.api.reason.DataText;
import io.panal.api.reason.LeaderText;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.BackupDependency;
import java.util.List;
import java.util.Optional;

/// Validates and applies the commands that add, update, promote, demote and remove nodes.
final class NodeControl {
    private NodeControl() {}

    /// Adds a joining node to the cluster state. Idempotent: an existing node stays unchanged.
    static Response admit(Command.AdmitNode command, Turn turn) {
        if (turn.view().nodes().find(command.id()).isEmpty()) {
            Node admitted = Node.create(command.id(), command.role(), command.address());
            Node arrived = command.arrival().map(admitted::withJoinInfo).orElse(admitted);
            Optional<Response> refusal = validateIpFamily(arrived.status().addr(), turn.view());
            if (refusal.isPresent()) {
                return refusal.get();
            }
            turn.put(arrived);
        }
        return Responses.success(command.id());
    }

    /// Returns an error response if a joining node's address is not in the IP family of the managers' addresses.
    ///
    /// A VXLAN device sends packets only within one IP family, so the node would receive no packets from
    /// containers on other nodes. Only managers are compared, because a worker can claim any address.
    private static Optional<Response> validateIpFamily(String address, View view) {
        return view.managers().stream()
                .filter(node -> !node.isDown())
                .map(node -> node.status().addr())
                .filter(other -> !other.isEmpty() && !address.isEmpty())
                .filter(other -> isIpv6(other) != isIpv6(address))
                .findFirst()
                .map(other -> new Response.Refused(
                        "the swarm's nodes use %1$s addresses, such as %2$s, but this node's address is %3$s: join with --advertise-addr, or --data-path-addr, and an %1$s address"
                                .formatted(isIpv6(other) ? "IPv6" : "IPv4", other, address)));
    }

    private static boolean isIpv6(String address) {
        return address.contains(":");
    }

    /// Stores the Raft address of a manager that wants to join the Raft group; rejects a worker.
    static Response recordManagerAddress(Command.EnlistMember command, Turn turn) {
        Optional<Node> node = turn.view().nodes().find(command.id());
        if (node.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        if (!node.get().isManager()) {
            return Responses.failedPrecondition(LeaderText.NODE_MUST_BE_PROMOTED.format(command.id()));
        }
        turn.put(node.get().withManagerAddress(command.managerAddress()));
        return Responses.success(command.id());
    }

    /// Marks a node as down because the host is shutting down, so that the tasks move without waiting for missed
    /// heartbeats.
    static Response onHostShutdown(Command.PartNode command, Turn turn) {
        Optional<Node> node = turn.view().nodes().find(command.id());
        if (node.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        GuestControl.detachAll(command.id(), turn);
        turn.put(node.get()
                .withState(Node.State.DOWN, Node.Reason.SHUTTING_DOWN, LeaderText.HOST_WAS_SHUT_DOWN.format())
                .withStopAnnouncedAt(Optional.of(turn.now())));
        return Responses.success(command.id());
    }

    /// Records a graceful stop of a node's daemon. For a grace period, the node's volumes then do not fail over to
    /// their replicas.
    static Response announceStop(Command.AnnounceStop command, Turn turn) {
        Optional<Node> node = turn.view().nodes().find(command.id());
        if (node.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        turn.put(node.get().withStopAnnouncedAt(Optional.of(turn.now())));
        return Responses.success(command.id());
    }

    /// Marks a node that leaves the swarm as down. A manager is also demoted, unless the other managers would lose
    /// the quorum.
    static Response onNodeLeft(Command.FarewellNode command, Turn turn, Voters members) {
        Optional<Node> node = turn.view().nodes().find(command.id());
        if (node.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        GuestControl.detachAll(command.id(), turn);
        boolean stepsDown = node.get().isManager()
                && validateDemotion(node.get(), turn.view(), members).isEmpty();
        Node leaving = stepsDown ? node.get().withRole(Role.WORKER) : node.get();
        turn.put(leaving.withState(Node.State.DOWN, Node.Reason.LEFT, LeaderText.NODE_LEFT_SWARM.format()));
        return Responses.success(command.id());
    }

    /// Applies `docker node update`, unless the version is stale or a demotion would break the quorum.
    static Response update(Command.UpdateNode command, Turn turn, Voters members) {
        Optional<Node> found = turn.view().nodes().find(command.id());
        if (found.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        Node node = found.get();
        if (!node.hadSpecAt(command.version())) {
            return Responses.OUT_OF_SEQUENCE;
        }
        boolean isDemoted = node.isManager() && command.spec().role() == Role.WORKER;
        Optional<Response> refusal = isDemoted ? validateDemotion(node, turn.view(), members) : Optional.empty();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        turn.put(node.withSpec(command.spec()));
        return Responses.success(command.id());
    }

    /// Returns an error response if the node is the last manager, or if the demotion would break the quorum.
    private static Optional<Response> validateDemotion(Node node, View view, Voters members) {
        long managers = view.managers().size();
        if (managers <= 1) {
            return Optional.of(Responses.failedPrecondition("attempting to demote the last manager of the swarm"));
        }
        // Previously demoted managers are about to leave the Raft group too.
        List<Id<Node>> staying = members.nodesExcept(node.id()).stream()
                .filter(id -> view.nodes().find(id).filter(Node::isManager).isPresent())
                .toList();
        boolean isSafe = !members.members().containsKey(node.id()) || Voters.isMajority(members.answering(), staying);
        return isSafe ? Optional.empty() : Optional.of(Responses.LOSS_OF_QUORUM);
    }

    /// Applies `docker node rm`, and orphans the node's tasks. Rejects a manager; a node that is ready or stores
    /// volumes needs `--force`.
    static Response remove(Command.RemoveNode command, Turn turn, Voters members) {
        Optional<Node> found = turn.view().nodes().find(command.id());
        if (found.isEmpty()) {
            return Responses.notFound("node", command.id());
        }
        Node node = found.get();
        if (node.actsAsManager() || members.members().containsKey(node.id())) {
            return Responses.failedPrecondition(("node %s is a cluster manager and is a member of the raft cluster."
                            + " It must be demoted to worker before removal")
                    .formatted(node.id()));
        }
        List<String> volumes = turn.view().volumesOn(node.id()).stream()
                .filter(volume -> volume.isOwnedBy(node.id()))
                .map(Volume::name)
                .sorted()
                .toList();
        if (!command.force() && !volumes.isEmpty()) {
            String data = (volumes.size() == 1 ? DataText.THE_VOLUME : LeaderText.THE_VOLUMES)
                    .format(String.join(", ", volumes));
            return Responses.failedPrecondition(volumes.stream()
                    .flatMap(name -> turn
                            .view()
                            .volumeNamed(name)
                            .flatMap(volume -> BackupDependency.of(volume, turn.view()))
                            .map(dependency -> LeaderText.NODE_HAS_DATA_AND_BACKUP.format(
                                    node.hostname(), data, name, dependency.description()))
                            .stream())
                    .findFirst()
                    .orElseGet(() -> LeaderText.NODE_HAS_DATA.format(node.hostname(), data)));
        }
        if (!command.force() && node.status().state() == Node.State.READY) {
            return Responses.failedPrecondition("node %s is not down and can't be removed".formatted(node.id()));
        }
        // The orchestrator ends the tasks that do not fit in this turn. A fenced task ends when the lease expires.
        for (Task task : turn.view().tasksOn(node.id())) {
            if (task.isEnded() || task.isLeased() || turn.isFull()) {
                continue;
            }
            // A node that is up needs time to stop its tasks, so a task that must have no second writer gets a
            // lease that nobody renews.
            turn.put(
                    task.isHeld() && !node.isDown()
                            ? task.withFence(task.fence().map(Task.Fence::markEnforced))
                            : task.markOrphaned(turn.now()));
        }
        GuestControl.detachAll(node.id(), turn);
        turn.delete(Kind.NODE, node.id());
        return Responses.success(node.id());
    }
}
