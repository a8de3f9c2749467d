package io.panal.core.agent;

import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// All orders for a node. The leader always computes the complete set, but sends only the changes: [LastOrders].
///
/// @param generation increases with each set of a session; the agent ignores older sets
/// @param tasks every task for the node, including those to stop, in the order of their ids; the agent removes
///     containers of Panal's tasks that are not in this list
/// @param volumes the orders for volumes, in the order of their keys
/// @param network the wanted configuration of the node's kernel
/// @param managers the managers' addresses, host:port
/// @param heartbeat how often the node must send a heartbeat
/// @param role the node's role from now on
/// @param trust the root certificates that the node should trust, and the issuer of its own certificate
/// @param membership the leader's orders always have it
/// @param logs empty from a leader of 0.2.0
/// @param checklist empty from a leader before 0.3.1
public record Assignments(
        long generation,
        List<Assignment> tasks,
        List<VolumeOrder> volumes,
        NetworkOrders network,
        List<String> managers,
        Duration heartbeat,
        Node.Role role,
        Trust trust,
        Optional<Membership.Orders> membership,
        Optional<LogRetention> logs,
        Optional<HostChecklist> checklist) {
    public Assignments {
        tasks = List.copyOf(tasks);
        volumes = List.copyOf(volumes);
        managers = List.copyOf(managers);
    }

    Assignments mapTasks(UnaryOperator<Assignment> change) {
        List<Assignment> changed = tasks.stream().map(change).toList();
        return new Assignments(
                generation, changed, volumes, network, managers, heartbeat, role, trust, membership, logs, checklist);
    }

    Assignments withChecklist(Optional<HostChecklist> next) {
        return new Assignments(
                generation, tasks, volumes, network, managers, heartbeat, role, trust, membership, logs, next);
    }

    /// @param roots PEM; empty for no change
    /// @param issuer public key (DER, base 64) of the wanted issuer of the node's certificate
    public record Trust(String roots, String issuer) {
        /// No change.
        public static final Trust UNCHANGED = new Trust("", "");
    }
}
