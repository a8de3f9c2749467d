package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Codec;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.NodeLog;
import io.panal.consensus.link.NodeSession;
import io.panal.core.agent.Downward;
import io.panal.core.agent.Upward;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Runs the requests with which a node attaches containers, detaches them, or leaves. Each waits for a commit, so
/// each has its own thread.
final class NodeRequests {
    private static final System.Logger LOG = System.getLogger(ManagerRuntime.class.getName());

    private final ManagerRuntime leader;
    private final ClusterState state;
    private final NodeLog nodeLog;
    private final Executor blockingWork;

    /// Limits one node's open requests, so that a single node cannot fill the leader's queue.
    private static final int REQUESTS_PER_NODE = 200;
    /// The number of unfinished requests of each node, counted to enforce a limit.
    private final Map<Id<Node>, Integer> openRequests = new ConcurrentHashMap<>();

    NodeRequests(ManagerRuntime leader, ClusterState state, NodeLog nodeLog, Executor blockingWork) {
        this.leader = leader;
        this.state = state;
        this.nodeLog = nodeLog;
        this.blockingWork = blockingWork;
    }

    /// Runs a node's request on a new thread. Closes the session if the node has too many open requests, so that
    /// other nodes are still served.
    void runRequest(NodeSession from, Id<Node> node, Runnable work) {
        if (openRequests.merge(node, 1, Integer::sum) > REQUESTS_PER_NODE) {
            onRequestEnded(node);
            from.close("%d requests of this node are waiting already: try again later".formatted(REQUESTS_PER_NODE));
            return;
        }
        blockingWork.execute(() -> {
            try {
                work.run();
            } finally {
                onRequestEnded(node);
            }
        });
    }

    /// Stops counting a finished request among the node's in-flight requests to this manager.
    private void onRequestEnded(Id<Node> node) {
        openRequests.computeIfPresent(node, (_, waiting) -> waiting == 1 ? null : waiting - 1);
    }

    /// Executes a node's request to attach a standalone container to a swarm network, and sends the result back.
    void attachContainer(NodeSession from, Id<Node> node, Upward.Hosts request) {
        Command command = new Command.HostGuest(
                request.guest(),
                node,
                request.container(),
                request.network(),
                request.names(),
                request.address(),
                request.disablesIpv6());
        try {
            Response response = leader.execute(command, ManagerRuntime.TIMEOUT);
            from.send(Codec.BINARY.write(toAttachResponse(request.guest(), response)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Removes network attachments of a node's standalone containers from the cluster state. No response is sent:
    /// the node repeats the request until the attachments disappear from the node's desired state.
    void detachContainers(Id<Node> node, List<Id<Guest>> guests) {
        try {
            Response response = leader.execute(new Command.DropGuests(node, guests), ManagerRuntime.TIMEOUT);
            LOG.log(DEBUG, () -> "containers detached from networks node=%s response=%s".formatted(node, response));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Converts the result of attaching a container to a swarm network into an HTTP status and message for the
    /// node.
    private static Downward.Hosted toAttachResponse(Id<Guest> guest, Response response) {
        return switch (response) {
            case Response.Done _ -> new Downward.Hosted(guest, 200, "");
            case Response.Missing(String reason) -> new Downward.Hosted(guest, 404, reason);
            case Response.Conflict(String reason) -> new Downward.Hosted(guest, 409, reason);
            case Response.NameTaken(String reason) -> new Downward.Hosted(guest, 409, reason);
            case Response.Denied(String reason) -> new Downward.Hosted(guest, 403, reason);
            case Response.Refused(String reason) -> new Downward.Hosted(guest, 400, reason);
            case Response.OutOfSequence(String reason) -> new Downward.Hosted(guest, 500, reason);
            case Response.Unsupported(String reason) -> new Downward.Hosted(guest, 501, reason);
            case Response.Unavailable(String reason) -> new Downward.Hosted(guest, 500, reason);
        };
    }

    /// Executes the command of a node that is leaving or shutting down, and on success allows the node to proceed.
    void executeAndRelease(NodeSession from, Command command) {
        try {
            Response response = leader.execute(command, ManagerRuntime.TIMEOUT);
            nodeLog.log(INFO, "node is leaving or shutting down command=" + command, () -> "response=" + response);
            if (!(response instanceof Response.Done)) {
                // The node repeats its announcement to the next leader.
                return;
            }
            // Removing a manager may need that manager's vote. If the leader changes meanwhile, the node retries
            // with the next leader.
            if (command instanceof Command.FarewellNode(Id<Node> gone)
                    && !(state.await(view -> !ManagerRuntime.isLeaving(gone, view), ManagerRuntime.TIMEOUT)
                            && ensureMarkedDown(command, gone))) {
                return;
            }
            from.send(Codec.BINARY.write(new Downward.Released()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ensures that a node that leaves the swarm is marked as down, and returns whether that succeeded. Repeats
    /// the `farewell` command if necessary, because a message from the node in the same turn can undo the mark.
    private boolean ensureMarkedDown(Command farewell, Id<Node> node) throws InterruptedException {
        return state.view().nodes().find(node).stream().allMatch(Node::isDown)
                || leader.execute(farewell, ManagerRuntime.TIMEOUT) instanceof Response.Done;
    }
}
