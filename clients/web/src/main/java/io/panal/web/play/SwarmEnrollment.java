package io.panal.web.play;

import io.panal.api.ProgressTimeout;
import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.SwarmView;
import io.panal.kernel.system.HeldLock;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Initializes a swarm on playground machines, and joins, labels and removes the machines' nodes.
final class SwarmEnrollment {
    /// The `--listen-addr` with which each playground machine initializes or joins the swarm.
    private static final String LISTEN_ADDRESS = "0.0.0.0:2377";
    /// The time between checks of a joining node's state, and the base of the retry backoff.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int JOIN_ATTEMPTS_MAX = 5;

    /// Sends Engine API requests to the daemons in the playground's machines.
    private final MachineEngines engines;
    /// Serializes the joins of managers, because each join changes the swarm's quorum.
    private final ReentrantLock managerJoinLock = new ReentrantLock(true);

    SwarmEnrollment(MachineEngines engines) {
        this.engines = engines;
    }

    /// The address and tokens that a machine needs to join the swarm.
    ///
    /// @param address a manager's `host:port`
    record JoinInfo(String address, String managerToken, String workerToken) {
        /// Returns the swarm's join token for the role `manager` or `worker`.
        String token(String role) {
            return role.equals("manager") ? managerToken : workerToken;
        }
    }

    /// Initializes a new swarm on the machine, and returns the address and tokens for joining.
    JoinInfo initSwarm(Machine machine) throws IOException {
        var request = Map.of(
                "ListenAddr", LISTEN_ADDRESS, "AdvertiseAddr", machine.address().toString());
        engines.call(
                machine.name(), MachineEngines.LONG_TIMEOUT, engine -> engine.postText(Operation.SWARM_INIT, request));
        return fetchJoinInfo(machine);
    }

    /// Fetches the join tokens from a manager, and adds the manager's address.
    JoinInfo fetchJoinInfo(Machine manager) throws IOException {
        SwarmView swarm = engines.call(manager.name(), MachineEngines.LONG_TIMEOUT, engine -> engine.swarm());
        return new JoinInfo(manager.address() + ":2377", swarm.managerToken(), swarm.workerToken());
    }

    /// Joins a machine to the swarm, retrying rejected attempts with backoff.
    ///
    /// @param role the node's role, `manager` or `worker`
    void join(Machine machine, String role, JoinInfo invitation) throws IOException {
        if (role.equals("manager")) {
            try (var _ = HeldLock.lock(managerJoinLock)) {
                join(machine, invitation, invitation.token(role));
            }
        } else {
            join(machine, invitation, invitation.token(role));
        }
    }

    /// Joins a machine to the swarm with the token, and retries a rejection with exponential backoff.
    private void join(Machine machine, JoinInfo invitation, String token) throws IOException {
        var request = Map.of(
                "ListenAddr",
                LISTEN_ADDRESS,
                "AdvertiseAddr",
                machine.address().toString(),
                "RemoteAddrs",
                List.of(invitation.address()),
                "JoinToken",
                token);
        for (int attempt = 1; ; attempt++) {
            try {
                engines.call(
                        machine.name(),
                        MachineEngines.LONG_TIMEOUT,
                        engine -> engine.post(Operation.SWARM_JOIN, request));
                return;
            } catch (RefusedException refused) {
                // The request timed out, but the join continues in the background.
                if (awaitJoinResult(machine.name())) {
                    return;
                }
                // The swarm cannot accept nodes during an election.
                if (attempt == JOIN_ATTEMPTS_MAX) {
                    throw refused;
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos() << attempt);
            }
        }
    }

    /// Waits up to a minute while the machine's join is pending, and returns whether the machine is now in the
    /// swarm.
    private boolean awaitJoinResult(MachineName machine) throws IOException {
        long deadline = System.nanoTime() + MachineEngines.LONG_TIMEOUT.toNanos();
        String state = localNodeState(machine);
        while (state.equals("pending") && System.nanoTime() < deadline) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            state = localNodeState(machine);
        }
        return state.equals("active");
    }

    /// Returns a machine's swarm state from `/info`, such as `pending` or `active`.
    private String localNodeState(MachineName machine) throws IOException {
        return engines.call(
                machine,
                MachineEngines.LONG_TIMEOUT,
                engine -> engine.info().swarm().localNodeState());
    }

    /// Replaces the labels of a machine's swarm node, through a manager.
    void setNodeLabels(MachineName manager, MachineName machine, Map<String, String> labels) throws IOException {
        engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> {
            NodeView node = findNode(NodeView.listOf(engine.list(Operation.NODE_LIST)), machine);
            ServiceSpecView spec = new ServiceSpecView(node.spec().put("Labels", labels));
            return engine.post(
                    RequestPath.of(Operation.NODE_UPDATE, node.id()).with("version", node.version()), spec.map());
        });
    }

    /// Waits until a manager reports at least this number of ready nodes.
    ///
    /// @throws IOException on timeout
    void awaitReady(MachineName manager, int nodes) throws IOException {
        var timeout = new ProgressTimeout(MachineEngines.LONG_TIMEOUT, System::nanoTime);
        for (long ready = countReadyNodes(manager); ready < nodes; ready = countReadyNodes(manager)) {
            if (timeout.isOver(ready)) {
                throw new IOException("only %d of %d machines are ready in the swarm %s"
                        .formatted(ready, nodes, timeout.describeElapsed()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private long countReadyNodes(MachineName manager) throws IOException {
        return engines
                .call(manager, MachineEngines.LONG_TIMEOUT, engine -> NodeView.listOf(engine.list(Operation.NODE_LIST)))
                .stream()
                .filter(node -> node.state().equals("ready"))
                .count();
    }

    /// Forcibly removes a machine's node from the swarm. A manager node is demoted first.
    void removeNode(MachineName manager, MachineName machine) throws IOException {
        engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> {
            NodeView node = findNode(NodeView.listOf(engine.list(Operation.NODE_LIST)), machine);
            if (node.role().equals("manager")) {
                ServiceSpecView spec = new ServiceSpecView(node.spec().put("Role", "worker"));
                engine.post(
                        RequestPath.of(Operation.NODE_UPDATE, node.id()).with("version", node.version()), spec.map());
            }
            engine.delete(RequestPath.of(Operation.NODE_REMOVE, node.id()).with("force", true));
            return true;
        });
    }

    /// Returns the swarm node with the machine's host name, and throws if there is none.
    private static NodeView findNode(List<NodeView> nodes, MachineName machine) throws IOException {
        return nodes.stream()
                .filter(node -> node.hostname().equals(machine.text()))
                .findFirst()
                .orElseThrow(() -> new IOException(RequestText.MACHINE_OUTSIDE_SWARM.format(machine)));
    }
}
