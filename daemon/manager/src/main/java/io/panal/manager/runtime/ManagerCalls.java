package io.panal.manager.runtime;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.link.ManagerServices;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Member;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Handles the requests of other nodes to this manager.
///
/// A forwarded request has one byte for the kind, followed by the content: a command, a query for the version of
/// the leader's state, a health request, or a request to relay a node's stream.
final class ManagerCalls implements ManagerServices {
    /// The first byte of a forwarded request that has the leader execute a command.
    static final byte COMMAND_REQUEST = 1;
    /// The first byte of a follower's query for the version of the leader's cluster state.
    static final byte VERSION_REQUEST = 2;
    /// The first byte of a request that has the leader relay a node's stream to another manager.
    static final byte RELAY_REQUEST = 3;
    /// The first byte of a forwarded request to the leader's health monitoring.
    static final byte HEALTH_REQUEST = 4;

    private final ClusterState state;
    /// Executes forwarded commands, and handles the nodes' sessions.
    private final ManagerRuntime runtime;
    /// Supplies the leader's address for redirecting nodes; empty unless another manager leads.
    private final Supplier<Optional<String>> leaderAddress;
    /// Confirms this manager's Raft leadership, announces commits, and responds to health requests.
    private final LeaderOperations lead;

    /// The operations that forwarded requests need from this manager as the Raft leader.
    interface LeaderOperations {
        /// Confirms with the other managers that this manager is still the leader; false otherwise or on
        /// timeout.
        boolean verifyLeadership(Duration timeout) throws InterruptedException;

        /// Sends the commit index to the other managers immediately, because the requesting manager waits
        /// until the change is applied there.
        void announceCommits();

        /// Returns the serialized response to a health request from [ManagerRole#queryLeaderHealth].
        default byte[] respondToHealthRequest(byte[] question) {
            return new byte[1];
        }
    }

    ManagerCalls(
            ClusterState state,
            ManagerRuntime runtime,
            Supplier<Optional<String>> leaderAddress,
            LeaderOperations lead) {
        this.state = state;
        this.runtime = runtime;
        this.leaderAddress = leaderAddress;
        this.lead = lead;
    }

    @Override
    public ManagerServices.SessionDecision onSessionOpened(NodeSession session) {
        if (!runtime.isLeading()) {
            return leaderAddress
                    .get()
                    .<ManagerServices.SessionDecision>map(ManagerServices.SessionDecision.Redirect::new)
                    .orElseGet(
                            () -> new ManagerServices.SessionDecision.Refused("the swarm has no leader at the moment"));
        }
        return new ManagerServices.SessionDecision.Accepted();
    }

    @Override
    public void onSessionMessage(NodeSession session, byte[] message) {
        runtime.sessions().onNodeMessage(session, message);
    }

    @Override
    public void onSessionClosed(NodeSession session, String reason) {
        runtime.sessions().onSessionClosed(session);
    }

    @Override
    public Optional<byte[]> onForwardedRequest(NodeName peer, byte[] request, Duration left) {
        if (!runtime.isLeading()) {
            return Optional.empty();
        }
        if (request[0] == VERSION_REQUEST) {
            return confirmedVersion(left);
        }
        byte[] content = new byte[request.length - 1];
        System.arraycopy(request, 1, content, 0, content.length);
        return Optional.of(
                switch (request[0]) {
                    case COMMAND_REQUEST ->
                        Codec.BINARY.write(execute(Codec.BINARY.read(content, Command.class), left));
                    case HEALTH_REQUEST -> lead.respondToHealthRequest(content);
                    case RELAY_REQUEST -> relay(Codec.BINARY.read(content, StreamRelays.RelayRequest.class));
                    default ->
                        Codec.BINARY.write(new Response.Unsupported(
                                "a request of unknown kind %d; do all managers run the same version?"
                                        .formatted(request[0])));
                });
    }

    /// Returns the serialized version of the state, after confirming the leadership; empty if this manager no
    /// longer leads, so that the state may be stale.
    private Optional<byte[]> confirmedVersion(Duration left) {
        try {
            if (!lead.verifyLeadership(left)) {
                return Optional.empty();
            }
            long version = state.view().version();
            lead.announceCommits();
            return Optional.of(ByteBuffer.allocate(Long.BYTES).putLong(version).array());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// Starts relaying a node's stream to the requesting manager.
    ///
    /// @return one byte, so that the response is never empty, followed by the reason in case of a rejection
    private byte[] relay(StreamRelays.RelayRequest order) {
        Optional<NodeSession> from = runtime.sessions().sessionOf(order.node());
        Optional<NodeSession> to = runtime.sessions().sessionOf(order.asker());
        if (from.isEmpty() || to.isEmpty()) {
            return "!node %s is not connected to the leader"
                    .formatted(order.node())
                    .getBytes(StandardCharsets.UTF_8);
        }
        StreamRelays.relay(from.get(), to.get(), order);
        return new byte[1];
    }

    /// Executes a follower's forwarded command within the time `left`, and announces the commit to the followers
    /// at once.
    private Response execute(Command command, Duration left) {
        try {
            Response response = runtime.execute(command, left);
            lead.announceCommits();
            return response;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Response.Unavailable("interrupted");
        }
    }

    @Override
    public Optional<NodeRole> roleOf(String nodeId) {
        return state.view()
                .nodes()
                .find(new Id<>(nodeId))
                .map(node -> node.actsAsManager() ? NodeRole.MANAGER : NodeRole.WORKER);
    }

    @Override
    public ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException {
        return runtime.onVoteRequested(joiner, newestKey);
    }

    @Override
    public boolean isLeading() {
        return runtime.isLeading();
    }
}
