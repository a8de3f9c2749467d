package io.panal.consensus.log;

import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/// Adds other gRPC services to the Raft port, and authorizes the Raft calls. TLS alone is not enough, because the
/// port accepts joining nodes that have no certificate yet.
record SharedPort(Identity identity, PortServices services, RaftCallHooks callers)
        implements GrpcServices.Customizer, ServerInterceptor {
    /// The gRPC service for Raft messages between members. All other Ratis services are rejected.
    private static final String RAFT_PEER_SERVICE = "ratis.grpc.RaftServerProtocolService";
    /// The gRPC method by which the leader streams entries and heartbeats.
    private static final String APPEND_ENTRIES_METHOD = "appendEntries";
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /// Authorizes and observes other managers' Raft calls. Runs on Ratis's threads; only [#onPreVoteRequested] may
    /// block.
    interface RaftCallHooks {
        /// Returns whether the node may make Raft calls now. Also called for each message of a stream.
        boolean admits(String nodeId);

        /// Returns the ID of the local Raft member.
        String localMemberId();

        /// Returns whether this member refuses a transfer of the leadership.
        boolean declinesLeadership();

        /// Handles a node's request for this member's vote in a Raft election.
        void onVoteRequested(String nodeId);

        /// Handles a node's pre-vote request. May block for a second; Ratis receives the request after this
        /// method returns.
        void onPreVoteRequested(String nodeId);

        /// Handles the start of a leader's `appendEntries` stream to this member.
        void onStreamStarted(String nodeId);

        /// Handles the first chunk of a leader's snapshot, which means that any earlier transfer is abandoned.
        void onSnapshotStarted();

        /// Handles the end of a leader's `appendEntries` stream to this member.
        void onStreamEnded(String nodeId);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        builder.protocolNegotiator(new PortGuard(new FastKeyExchangeContext(RatisTls.server(identity))));
        builder.handshakeTimeout(HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        builder.intercept(this);
        services.addTo(builder);
        return builder;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = String.valueOf(call.getMethodDescriptor().getServiceName());
        if (!service.startsWith("ratis.")) {
            return next.startCall(call, headers);
        }
        Optional<String> manager = callingManagerId(call);
        if (!service.equals(RAFT_PEER_SERVICE) || manager.isEmpty()) {
            return rejectCall(call, "for the swarm's managers only");
        }
        if (!callers.admits(manager.get())) {
            return rejectCall(call, notMemberMessage(manager.get()));
        }
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        boolean isEntries = method.equals(APPEND_ENTRIES_METHOD);
        if (isEntries) {
            callers.onStreamStarted(manager.get());
        }
        return new MessageFilter<>(next.startCall(call, headers), call, new Caller(manager.get(), isEntries, callers));
    }

    /// Restricts TLS key exchange to fast elliptic curves. The client chooses the group, and the JDK would accept
    /// a slow finite field of 8192 bits.
    private static final class FastKeyExchangeContext extends DelegatingSslContext {
        /// The elliptic curves allowed for the TLS key exchange.
        private static final String[] GROUPS = {"x25519", "secp256r1", "secp384r1"};

        FastKeyExchangeContext(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setNamedGroups(GROUPS);
            engine.setSSLParameters(parameters);
        }
    }

    /// Closes a gRPC call with `PERMISSION_DENIED`, and returns a listener that ignores all messages.
    private static <Q, A> ServerCall.Listener<Q> rejectCall(ServerCall<Q, A> call, String reason) {
        call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /// Returns the error text for a Raft call from a node outside the Raft group.
    private static String notMemberMessage(String nodeId) {
        return "node %s is not a member of this swarm's log".formatted(nodeId);
    }

    /// Returns the node ID in the caller's TLS certificate; empty unless the certificate states the manager role.
    private static Optional<String> callingManagerId(ServerCall<?, ?> call) {
        return NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .filter(peer -> peer.role() == NodeRole.MANAGER)
                .map(NodeName::nodeId);
    }

    /// The manager that makes one Raft call, with the checks for the call's messages.
    ///
    /// @param isEntryStream whether the call is the stream of entries and heartbeats, which ends at once when the
    ///     leader's process dies
    private record Caller(String nodeId, boolean isEntryStream, RaftCallHooks callers) {
        /// Returns the reason why a Raft message must not reach Ratis; empty if the message is allowed.
        Optional<String> findRejection(Object message) {
            if (!callers.admits(nodeId)) {
                return Optional.of(notMemberMessage(nodeId));
            }
            if (message instanceof StartLeaderElectionRequestProto && callers.declinesLeadership()) {
                return Optional.of("this manager cannot lead at the moment");
            }
            // Ratis 3.3.0 does not compare member IDs, so a rejoined node would respond for its previous
            // membership, whose votes are lost.
            return requestHeader(message)
                    .map(to -> to.getReplyId().toStringUtf8())
                    .filter(to -> !to.equals(callers.localMemberId()))
                    .map("the member %s is no longer at this address"::formatted);
        }

        /// Returns the header that names a Raft request's sender and recipient; empty for other messages.
        private static Optional<RaftRpcRequestProto> requestHeader(Object message) {
            return switch (message) {
                case AppendEntriesRequestProto entries -> Optional.of(entries.getServerRequest());
                case InstallSnapshotRequestProto snapshot -> Optional.of(snapshot.getServerRequest());
                case RequestVoteRequestProto vote -> Optional.of(vote.getServerRequest());
                case StartLeaderElectionRequestProto transfer -> Optional.of(transfer.getServerRequest());
                default -> Optional.empty();
            };
        }

        /// Reports an incoming pre-vote, vote request or first snapshot chunk, before Ratis handles the
        /// message.
        void notifyHooks(Object message) {
            switch (message) {
                case RequestVoteRequestProto vote when vote.getPreVote() -> callers.onPreVoteRequested(nodeId);
                case RequestVoteRequestProto _ -> callers.onVoteRequested(nodeId);
                case InstallSnapshotRequestProto snapshot
                when snapshot.getSnapshotChunk().getRequestIndex() == 0 -> callers.onSnapshotStarted();
                default -> {}
            }
        }

        /// Reports the end of the call if the call was the leader's `appendEntries` stream.
        void onCallEnded() {
            if (isEntryStream) {
                callers.onStreamEnded(nodeId);
            }
        }
    }

    /// Ends a Raft call at the first message that comes from, or is addressed to, a removed member.
    private static final class MessageFilter<Q> extends SimpleForwardingServerCallListener<Q> {
        /// The Raft gRPC call to close if a message is rejected.
        private final ServerCall<Q, ?> call;
        /// The calling manager, whose Raft membership is checked for each message.
        private final Caller caller;
        /// Indicates that a message was rejected and the call closed, so that further events are dropped.
        private boolean refused;

        MessageFilter(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, Caller caller) {
            super(listener);
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            Optional<String> refusal = caller.findRejection(message);
            if (refusal.isEmpty()) {
                caller.notifyHooks(message);
                super.onMessage(message);
                return;
            }
            refused = true;
            // Ratis sees a caller that has disconnected.
            super.onCancel();
            call.close(Status.PERMISSION_DENIED.withDescription(refusal.get()), new Metadata());
            caller.onCallEnded();
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
                caller.onCallEnded();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                super.onCancel();
                caller.onCallEnded();
            }
        }
    }
}
