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
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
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
record SharedPort(Identity identity, PortServices services, Callers callers)
        implements GrpcServices.Customizer, ServerInterceptor {
    private static final String MEMBERS_ONLY = "ratis.grpc.RaftServerProtocolService";
    private static final String ENTRIES = "appendEntries";
    private static final String SNAPSHOT = "installSnapshot";
    private static final Duration HANDSHAKE = Duration.ofSeconds(10);

    /// Receives other managers' calls to the log. Called on Ratis's threads; only [#preVoteAsked] may block.
    interface Callers {
        /// Whether the node may use the log now; called for each message of a stream too.
        boolean admits(String nodeId);

        /// The node has asked this member for its vote.
        void voteAsked(String nodeId);

        /// The node has asked whether this member would vote for it. Ratis gets the question when this returns,
        /// which may take a second.
        void preVoteAsked(String nodeId);

        /// The node's stream of entries to this member has begun.
        void streamBegan(String nodeId);

        /// A leader begins to send a snapshot, so it has given up any earlier one.
        void snapshotBegan();

        /// The node's stream of entries to this member has ended.
        void streamEnded(String nodeId);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        builder.protocolNegotiator(new PortGuard(new QuickKeys(EngineTls.server(identity))));
        builder.handshakeTimeout(HANDSHAKE.toSeconds(), TimeUnit.SECONDS);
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
        Optional<String> manager = manager(call);
        if (!service.equals(MEMBERS_ONLY) || manager.isEmpty()) {
            return refused(call, "for the swarm's managers only");
        }
        if (!callers.admits(manager.get())) {
            return refused(call, notMember(manager.get()));
        }
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        boolean isEntries = method.equals(ENTRIES);
        if (isEntries) {
            callers.streamBegan(manager.get());
        } else if (method.equals(SNAPSHOT)) {
            callers.snapshotBegan();
        }
        return new Messages<>(next.startCall(call, headers), call, new Caller(manager.get(), isEntries, callers));
    }

    /// Refuses slow key exchanges: the client chooses, and the JDK would accept a finite field of 8192 bits.
    private static final class QuickKeys extends DelegatingSslContext {
        private static final String[] GROUPS = {"x25519", "secp256r1", "secp384r1"};

        QuickKeys(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setNamedGroups(GROUPS);
            engine.setSSLParameters(parameters);
        }
    }

    private static <Q, A> ServerCall.Listener<Q> refused(ServerCall<Q, A> call, String why) {
        call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static String notMember(String nodeId) {
        return "node %s is not a member of this swarm's log".formatted(nodeId);
    }

    private static Optional<String> manager(ServerCall<?, ?> call) {
        return NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .filter(peer -> peer.role() == NodeRole.MANAGER)
                .map(NodeName::nodeId);
    }

    /// @param isLeading whether the call is the stream of entries and heartbeats, which ends at once when the
    ///   leader's process dies
    private record Caller(String nodeId, boolean isLeading, Callers callers) {
        boolean isAdmitted() {
            return callers.admits(nodeId);
        }

        void asked(RequestVoteRequestProto request) {
            if (request.getPreVote()) {
                callers.preVoteAsked(nodeId);
            } else {
                callers.voteAsked(nodeId);
            }
        }

        void ended() {
            if (isLeading) {
                callers.streamEnded(nodeId);
            }
        }
    }

    /// Ends a call at the first message after its sender was removed from the members.
    private static final class Messages<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Caller caller;
        private boolean refused;

        Messages(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, Caller caller) {
            super(listener);
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            if (caller.isAdmitted()) {
                if (message instanceof RequestVoteRequestProto request) {
                    caller.asked(request);
                }
                super.onMessage(message);
                return;
            }
            refused = true;
            // Ratis sees a caller that has disconnected.
            super.onCancel();
            call.close(Status.PERMISSION_DENIED.withDescription(notMember(caller.nodeId())), new Metadata());
            caller.ended();
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
                caller.ended();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                super.onCancel();
                caller.ended();
            }
        }
    }
}
