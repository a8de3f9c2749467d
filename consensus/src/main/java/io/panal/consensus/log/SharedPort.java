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

/// Adds other services to the log's port. A joining node has no certificate yet, so the port accepts callers without
/// one, and this class checks the log's callers.
record SharedPort(Identity identity, PortServices services, RaftCallHooks callers)
        implements GrpcServices.Customizer, ServerInterceptor {
    private static final String RAFT_PEER_SERVICE = "ratis.grpc.RaftServerProtocolService";
    private static final String APPEND_ENTRIES_METHOD = "appendEntries";
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /// Receives other managers' calls to the log. Called on Ratis's threads; only [#onPreVoteRequested] may block.
    interface RaftCallHooks {
        /// Whether the node may use the log now; called for each message of a stream too.
        boolean admits(String nodeId);

        /// This member's name in the log.
        String localMemberId();

        /// Returns whether this member refuses a transfer of the leadership.
        boolean declinesLeadership();

        /// The node has asked this member for its vote.
        void onVoteRequested(String nodeId);

        /// The node has asked whether this member would vote for it. Ratis gets the question when this returns,
        /// which may take a second.
        void onPreVoteRequested(String nodeId);

        /// The node's stream of entries to this member has begun.
        void onStreamStarted(String nodeId);

        /// A leader begins to send a snapshot, so it has given up any earlier one.
        void onSnapshotStarted();

        /// The node's stream of entries to this member has ended.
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

    /// Refuses slow key exchanges: the client chooses, and the JDK would accept a finite field of 8192 bits.
    private static final class FastKeyExchangeContext extends DelegatingSslContext {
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

    private static <Q, A> ServerCall.Listener<Q> rejectCall(ServerCall<Q, A> call, String reason) {
        call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static String notMemberMessage(String nodeId) {
        return "node %s is not a member of this swarm's log".formatted(nodeId);
    }

    private static Optional<String> callingManagerId(ServerCall<?, ?> call) {
        return NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .filter(peer -> peer.role() == NodeRole.MANAGER)
                .map(NodeName::nodeId);
    }

    /// @param isEntryStream whether the call is the stream of entries and heartbeats, which ends at once when the
    ///   leader's process dies
    private record Caller(String nodeId, boolean isEntryStream, RaftCallHooks callers) {
        /// Why the message must not reach Ratis; empty if it may.
        Optional<String> findRejection(Object message) {
            if (!callers.admits(nodeId)) {
                return Optional.of(notMemberMessage(nodeId));
            }
            if (message instanceof StartLeaderElectionRequestProto && callers.declinesLeadership()) {
                return Optional.of("this manager cannot lead at the moment");
            }
            // Ratis 3.3.0 does not compare the names, so a node that joined again would answer for its former
            // membership, whose votes it has forgotten.
            return requestHeader(message)
                    .map(to -> to.getReplyId().toStringUtf8())
                    .filter(to -> !to.equals(callers.localMemberId()))
                    .map("the member %s is no longer at this address"::formatted);
        }

        private static Optional<RaftRpcRequestProto> requestHeader(Object message) {
            return switch (message) {
                case AppendEntriesRequestProto entries -> Optional.of(entries.getServerRequest());
                case InstallSnapshotRequestProto snapshot -> Optional.of(snapshot.getServerRequest());
                case RequestVoteRequestProto vote -> Optional.of(vote.getServerRequest());
                case StartLeaderElectionRequestProto transfer -> Optional.of(transfer.getServerRequest());
                default -> Optional.empty();
            };
        }

        void notifyHooks(Object message) {
            switch (message) {
                case RequestVoteRequestProto vote when vote.getPreVote() -> callers.onPreVoteRequested(nodeId);
                case RequestVoteRequestProto _ -> callers.onVoteRequested(nodeId);
                case InstallSnapshotRequestProto snapshot
                when snapshot.getSnapshotChunk().getRequestIndex() == 0 -> callers.onSnapshotStarted();
                default -> {}
            }
        }

        void onCallEnded() {
            if (isEntryStream) {
                callers.onStreamEnded(nodeId);
            }
        }
    }

    /// Ends a call at the first message that comes from a removed member, or is meant for one.
    private static final class MessageFilter<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Caller caller;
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
