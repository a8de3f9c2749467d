package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// Checks who may make which call on the managers' port, using the cluster's present state: a removed node's
/// certificate stays valid for months.
///
/// Calls that are not listed here are refused. `SharedPort` checks the log's own calls.
final class CallAuthorization implements ServerInterceptor {
    static final Context.Key<Caller> CALLER = Context.key("caller");

    private static final String RAFT_SERVICE_PREFIX = "ratis.";
    private static final String DOCKER_JOIN_REJECTION =
            "this is a swarm of Panal, which Docker's daemon cannot join, because their nodes speak different protocols:"
                    + " install Panal on this host, and run docker -H unix:///run/panal/docker.sock swarm join";
    private static final Map<String, Audience> AUDIENCES = Map.of(
            LinkProtocol.ROOTS, Audience.ANYBODY,
            LinkProtocol.ENROLL, Audience.ANYBODY,
            LinkProtocol.RENEW, Audience.NODES,
            LinkProtocol.SESSION, Audience.NODES,
            LinkProtocol.STREAM, Audience.NODES,
            LinkProtocol.RELAY, Audience.MANAGERS,
            LinkProtocol.FORWARD, Audience.MANAGERS,
            LinkProtocol.INTRODUCE, Audience.MANAGERS,
            LinkProtocol.JOIN, Audience.MANAGERS,
            LinkProtocol.ANNOUNCE, Audience.MANAGERS_ONCE);

    private final ManagerServices services;

    private enum Audience {
        ANYBODY,
        /// Nodes in the state.
        NODES,
        /// Managers in the state.
        MANAGERS,
        /// Nodes with a manager's certificate: former managers may learn that they are no longer managers.
        MANAGERS_ONCE,
        NOBODY
    }

    CallAuthorization(ManagerServices services) {
        this.services = services;
    }

    /// Whether the state contains no such node; calls of strangers have the lowest priority.
    boolean isUntrusted(Caller caller) {
        return caller.name().flatMap(peer -> services.roleOf(peer.nodeId())).isEmpty();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = String.valueOf(call.getMethodDescriptor().getServiceName());
        if (service.startsWith(RAFT_SERVICE_PREFIX)) {
            return next.startCall(call, headers);
        }
        Caller caller = Caller.of(call);
        Audience audience = Optional.of(service)
                .filter(LinkProtocol.SERVICE::equals)
                .map(_ -> AUDIENCES.get(call.getMethodDescriptor().getBareMethodName()))
                .orElse(Audience.NOBODY);
        Optional<Status> refusal = service.equals(LinkProtocol.SWARMKIT_CA_SERVICE)
                ? Optional.of(permissionDenied(DOCKER_JOIN_REJECTION))
                : findRejection(audience, caller.name());
        if (refusal.isPresent()) {
            call.close(refusal.get(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Context known = Context.current().withValue(CALLER, caller);
        return new ReauthorizingListener<>(
                Contexts.interceptCall(known, call, headers, next), call, () -> findRejection(audience, caller.name()));
    }

    /// Checks the caller again before each message and before the call is carried out, because its node may
    /// have been
    /// removed since the call began.
    private static final class ReauthorizingListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Supplier<Optional<Status>> refusal;
        private boolean refused;

        ReauthorizingListener(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, Supplier<Optional<Status>> refusal) {
            super(listener);
            this.call = call;
            this.refusal = refusal;
        }

        private boolean reauthorize() {
            Optional<Status> reason = refused ? Optional.empty() : refusal.get();
            if (reason.isPresent()) {
                refused = true;
                // Informs the service before the call is closed, as if the caller had disconnected, because nothing
                // can be sent on a closed call.
                super.onCancel();
                call.close(reason.get(), new Metadata());
            }
            return !refused;
        }

        @Override
        public void onMessage(Q message) {
            if (reauthorize()) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (reauthorize()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                super.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!refused) {
                super.onComplete();
            }
        }
    }

    private Optional<Status> findRejection(Audience allowed, Optional<NodeName> caller) {
        if (allowed == Audience.NOBODY) {
            return Optional.of(permissionDenied("nobody may make this call"));
        }
        if (allowed == Audience.ANYBODY) {
            return Optional.empty();
        }
        if (caller.isEmpty()) {
            return Optional.of(permissionDenied("a certificate of this swarm is needed"));
        }
        NodeName peer = caller.get();
        if (allowed != Audience.NODES && peer.role() != NodeRole.MANAGER) {
            return Optional.of(permissionDenied("for the swarm's managers only"));
        }
        if (allowed == Audience.MANAGERS_ONCE) {
            return Optional.empty();
        }
        Optional<NodeRole> role = services.roleOf(peer.nodeId());
        if (role.isEmpty()) {
            return Optional.of(unknownNodeStatus("node %s is not part of this swarm".formatted(peer.nodeId())));
        }
        return allowed == Audience.MANAGERS && role.get() != NodeRole.MANAGER
                ? Optional.of(unknownNodeStatus("node %s is not a manager of this swarm".formatted(peer.nodeId())))
                : Optional.empty();
    }

    /// Only the leader's state is the newest: another manager may not know a new node yet.
    private Status unknownNodeStatus(String reason) {
        return services.isLeading()
                ? permissionDenied(reason)
                : Status.FAILED_PRECONDITION.withDescription(reason + ", as far as this manager knows");
    }

    private static Status permissionDenied(String reason) {
        return Status.PERMISSION_DENIED.withDescription(reason);
    }
}
