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

/// Authorizes each gRPC call on the managers' port against the current cluster state, because a removed node's
/// certificate stays valid for months.
///
/// Calls that are not listed here are rejected. `SharedPort` authorizes the calls of the Raft log.
final class CallAuthorization implements ServerInterceptor {
    /// The gRPC context key under which handlers find the caller of an authorized call.
    static final Context.Key<Caller> CALLER = Context.key("caller");

    /// The name prefix of Ratis's gRPC services, whose calls are authorized elsewhere.
    private static final String RAFT_SERVICE_PREFIX = "ratis.";
    /// The error for a dockerd that tries to join this swarm.
    private static final String DOCKER_JOIN_REJECTION =
            "this is a swarm of Panal, which Docker's daemon cannot join, because their nodes speak different protocols:"
                    + " install Panal on this host, and run docker -H unix:///run/panal/docker.sock swarm join";
    /// The callers that each gRPC method allows, by method name.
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

    /// Looks up the callers' roles in the cluster state.
    private final ManagerServices services;

    /// The group of callers that may invoke a gRPC method.
    private enum Audience {
        /// Allows every caller, even without a certificate.
        ANYBODY,
        /// Allows any node that exists in the cluster state.
        NODES,
        /// Allows the nodes that are managers both by certificate and in the cluster state.
        MANAGERS,
        /// Allows any node with a manager's certificate, so that a demoted or removed manager can find out
        /// about the change.
        MANAGERS_ONCE,
        /// Rejects every caller. Applies to gRPC methods that are not listed.
        NOBODY
    }

    CallAuthorization(ManagerServices services) {
        this.services = services;
    }

    /// Returns whether the caller has no certificate or is missing from the cluster state. Such calls have the
    /// lowest priority.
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

    /// Authorizes the caller again before each message and before the call is executed, because the caller's node
    /// may have been removed since the call began.
    private static final class ReauthorizingListener<Q> extends SimpleForwardingServerCallListener<Q> {
        /// The gRPC call to close if the caller loses authorization.
        private final ServerCall<Q, ?> call;
        /// Checks the caller again, and returns the rejection status; empty while the caller is authorized.
        private final Supplier<Optional<Status>> refusal;
        /// Indicates that the call was closed as unauthorized, so that further events are dropped.
        private boolean refused;

        ReauthorizingListener(
                ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, Supplier<Optional<Status>> refusal) {
            super(listener);
            this.call = call;
            this.refusal = refusal;
        }

        /// Returns whether the caller is still authorized, and closes the call on the first rejection.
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

    /// Returns the gRPC status with which to reject the call, or empty if the caller belongs to the allowed
    /// audience.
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

    /// Returns the gRPC error for a caller whose node or manager role is missing from the local cluster state.
    ///
    /// The error is final on the leader. On a follower the error is retryable, because a follower's state may
    /// still lack a new node.
    private Status unknownNodeStatus(String reason) {
        return services.isLeading()
                ? permissionDenied(reason)
                : Status.FAILED_PRECONDITION.withDescription(reason + ", as far as this manager knows");
    }

    private static Status permissionDenied(String reason) {
        return Status.PERMISSION_DENIED.withDescription(reason);
    }
}
