package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The orders for a node: its complete desired state. The leader always computes the complete set, but sends only
/// the changes; see [LastOrders].
///
/// @param generation a counter that increases with each set of a session; the agent ignores older sets
/// @param tasks all tasks of the node, including tasks to stop, sorted by ID; the agent removes the containers of
///     unlisted Panal tasks
/// @param volumes the orders for volumes, sorted by key
/// @param network the desired network configuration of the node's kernel
/// @param managers the managers' addresses, as `host:port`
/// @param heartbeat the interval between the node's heartbeats
/// @param role the node's desired role
/// @param trust the root certificates to trust, and the issuer for the node's certificate
/// @param membership the membership orders; always present in orders from the leader
/// @param logs the retention of removed tasks' logs; always present in orders from the leader
/// @param checklist the host requirements to check; empty from a leader before 0.4.0
/// @param homedServices the services whose anonymous volumes the node must protect from a prune
/// @param backoffMax the longest delay between the node's attempts to open a session; empty for the default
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
        Optional<HostChecklist> checklist,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Id<Service>> homedServices,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<Duration> backoffMax) {
    /// The size of the largest message that a node accepts, which its complete orders must not exceed.
    public static final int MESSAGE_BYTES_MAX = 64 << 20;

    public Assignments {
        tasks = List.copyOf(tasks);
        volumes = List.copyOf(volumes);
        managers = List.copyOf(managers);
        homedServices = List.copyOf(homedServices);
    }

    /// Returns a copy of the node's desired state with a function applied to each task.
    Assignments mapTasks(UnaryOperator<Assignment> change) {
        List<Assignment> changed = tasks.stream().map(change).toList();
        return new Assignments(
                generation,
                changed,
                volumes,
                network,
                managers,
                heartbeat,
                role,
                trust,
                membership,
                logs,
                checklist,
                homedServices,
                backoffMax);
    }

    /// Returns a copy with different host requirements for the node to check.
    Assignments withChecklist(Optional<HostChecklist> next) {
        return new Assignments(
                generation,
                tasks,
                volumes,
                network,
                managers,
                heartbeat,
                role,
                trust,
                membership,
                logs,
                next,
                homedServices,
                backoffMax);
    }

    /// The CA certificates that a node must trust, and the CA that must issue the node's certificate.
    ///
    /// @param roots the root certificates in PEM; empty for no change
    /// @param issuer the public key (DER, Base64) of the desired issuer
    public record Trust(String roots, String issuer) {
        /// The value that leaves a node's trusted roots and issuer unchanged.
        public static final Trust UNCHANGED = new Trust("", "");
    }
}
