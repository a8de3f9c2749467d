package io.panal.web.play;

import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.ProgressTimeout;
import io.panal.core.access.Operation;
import io.panal.kernel.system.HeldLock;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Joins machines to a swarm.
final class SwarmEnrollment {
    private static final String LISTEN_ADDRESS = "0.0.0.0:2377";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int JOIN_ATTEMPTS_MAX = 5;

    private final MachineEngines engines;
    /// Managers join one after the other, because each join changes the swarm's quorum.
    private final ReentrantLock managerJoinLock = new ReentrantLock(true);

    SwarmEnrollment(MachineEngines engines) {
        this.engines = engines;
    }

    /// What a machine needs to join.
    ///
    /// @param address the address of a manager
    record JoinInfo(String address, String managerToken, String workerToken) {
        String token(String role) {
            return role.equals("manager") ? managerToken : workerToken;
        }
    }

    /// Creates a swarm with one machine.
    JoinInfo initSwarm(Machine machine) throws IOException {
        var request =
                Map.of("ListenAddr", LISTEN_ADDRESS, "AdvertiseAddr", machine.address().toString());
        engines.call(machine.name(), MachineEngines.LONG_TIMEOUT, engine -> engine.postText(Operation.SWARM_INIT, request));
        return fetchJoinInfo(machine);
    }

    /// Gets the join data from a manager.
    JoinInfo fetchJoinInfo(Machine manager) throws IOException {
        JsonObject swarm =
                engines.call(manager.name(), MachineEngines.LONG_TIMEOUT, engine -> engine.get(Operation.SWARM_INSPECT));
        return new JoinInfo(
                manager.address() + ":2377", swarm.text("JoinTokens.Manager"), swarm.text("JoinTokens.Worker"));
    }

    /// @param role `manager` or `worker`
    void join(Machine machine, String role, JoinInfo invitation) throws IOException {
        if (role.equals("manager")) {
            try (var _ = HeldLock.lock(managerJoinLock)) {
                join(machine, invitation, invitation.token(role));
            }
        } else {
            join(machine, invitation, invitation.token(role));
        }
    }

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
                engines.call(machine.name(), MachineEngines.LONG_TIMEOUT, engine -> engine.post(Operation.SWARM_JOIN, request));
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

    /// Waits until a joining node has finished.
    private boolean awaitJoinResult(MachineName machine) throws IOException {
        long deadline = System.nanoTime() + MachineEngines.LONG_TIMEOUT.toNanos();
        String state = localNodeState(machine);
        while (state.equals("pending") && System.nanoTime() < deadline) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            state = localNodeState(machine);
        }
        return state.equals("active");
    }

    private String localNodeState(MachineName machine) throws IOException {
        return engines.call(
                machine,
                MachineEngines.LONG_TIMEOUT,
                engine -> engine.get(Operation.SYSTEM_INFO).text("Swarm.LocalNodeState"));
    }

    /// Sets the labels of a machine's node.
    void setNodeLabels(MachineName manager, MachineName machine, Map<String, String> labels) throws IOException {
        engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> {
            JsonObject node = findNode(engine.list(Operation.NODE_LIST), machine);
            JsonObject spec = node.tree("Spec").put("Labels", labels);
            return engine.post(
                    RequestPath.of(Operation.NODE_UPDATE, node.text("ID"))
                            .with("version", node.number("Version.Index")),
                    spec.map());
        });
    }

    /// Waits until a manager reports this number of nodes as ready.
    void awaitReady(MachineName manager, int nodes) throws IOException {
        var timeout = new ProgressTimeout(MachineEngines.LONG_TIMEOUT, System::nanoTime);
        for (long ready = countReadyNodes(manager); ready < nodes; ready = countReadyNodes(manager)) {
            if (timeout.isOver(ready)) {
                throw new IOException(
                        "only %d of %d machines are ready in the swarm %s".formatted(ready, nodes, timeout.describeElapsed()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private long countReadyNodes(MachineName manager) throws IOException {
        return engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> engine.list(Operation.NODE_LIST)).stream()
                .filter(node -> node.text("Status.State").equals("ready"))
                .count();
    }

    /// Makes a machine leave the swarm; a manager is demoted first.
    void removeNode(MachineName manager, MachineName machine) throws IOException {
        engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> {
            JsonObject node = findNode(engine.list(Operation.NODE_LIST), machine);
            if (node.text("Spec.Role").equals("manager")) {
                JsonObject spec = node.tree("Spec").put("Role", "worker");
                engine.post(
                        RequestPath.of(Operation.NODE_UPDATE, node.text("ID"))
                                .with("version", node.number("Version.Index")),
                        spec.map());
            }
            engine.delete(RequestPath.of(Operation.NODE_REMOVE, node.text("ID")).with("force", true));
            return true;
        });
    }

    private static JsonObject findNode(List<JsonObject> nodes, MachineName machine) throws IOException {
        return nodes.stream()
                .filter(node -> node.text("Description.Hostname").equals(machine.text()))
                .findFirst()
                .orElseThrow(() -> new IOException("%s is not in the swarm".formatted(machine)));
    }
}
