package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.PortServices;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.DecompressorRegistry;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// Serves a manager's gRPC methods on the port shared with the Raft log: enrollment, the sessions and streams of
/// nodes, and the requests of other managers.
///
/// Uses the shaded copy of gRPC in Ratis, because Ratis opens the port; the protocol is plain gRPC.
public final class LinkServer implements PortServices, AutoCloseable {
    /// The idle time after which the thread for unauthenticated and unknown callers exits.
    private static final Duration UNTRUSTED_THREAD_IDLE_TIMEOUT = Duration.ofSeconds(10);

    /// Handles the unary gRPC calls, such as enrollment and certificate renewal.
    private final LinkCalls calls;
    /// Serves the nodes' long-lived sessions and streams.
    private final Sessions sessions;
    /// Checks each gRPC caller's certificate against the cluster state.
    private final CallAuthorization authorization;
    /// Tracks the nodes' open TCP connections to this manager.
    private final NodeConnections connections = new NodeConnections();
    /// Runs each call or stream of a trusted node on a new virtual thread.
    private final Executor threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("link-", 0).factory());
    /// Runs the calls of untrusted clients on a single thread, so that unauthenticated callers cannot occupy all
    /// CPUs.
    private final Executor untrustedExecutor = createUntrustedExecutor();

    /// Creates a manager's gRPC services, which accept calls after registration by [#addTo].
    public LinkServer(Enrollment enrollment, ManagerServices services, Generations generations, ManagerLinks managers) {
        sessions = new Sessions(services, threads);
        calls = new LinkCalls(enrollment, services, generations, managers);
        authorization = new CallAuthorization(services);
    }

    /// Creates the single-thread executor for unauthenticated and unknown callers.
    private static Executor createUntrustedExecutor() {
        var pool = new ThreadPoolExecutor(
                1,
                1,
                UNTRUSTED_THREAD_IDLE_TIMEOUT.toSeconds(),
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("link-strangers").factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /// Sets the local Raft member. Until then, requests about the Raft log are rejected.
    public void serve(Consensus consensus) {
        calls.serve(consensus);
    }

    /// Returns the tracker of the nodes' open TCP connections to this manager.
    public NodeConnections connections() {
        return connections;
    }

    /// Ends all sessions, so that the nodes reconnect to another manager. The port is closed by the Raft log.
    @Override
    public void close() {
        sessions.close("this manager stops");
    }

    @Override
    public void addTo(NettyServerBuilder builder) {
        builder.permitKeepAliveTime(LinkProtocol.KEEP_ALIVE_INTERVAL.toSeconds() / 2, TimeUnit.SECONDS);
        builder.permitKeepAliveWithoutCalls(true);
        builder.keepAliveTime(LinkProtocol.KEEP_ALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS);
        builder.keepAliveTimeout(LinkProtocol.KEEP_ALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        connections.addTo(builder);
        // A few compressed KB could become megabytes in memory, and our clients do not compress.
        builder.decompressorRegistry(DecompressorRegistry.emptyInstance());
        builder.addStreamTracerFactory(new MessageMemory());
        builder.callExecutor(new CallExecutors());
        builder.intercept(authorization);
        builder.addService(serviceDefinition());
        builder.addService(swarmkitCaStub());
    }

    /// Defines a stub for the first method that a joining dockerd calls, so that [CallAuthorization] can reject
    /// the call with an explanation. gRPC would only report an unknown method.
    private static ServerServiceDefinition swarmkitCaStub() {
        MethodDescriptor<byte[], byte[]> method = unary(LinkProtocol.ROOTS).toBuilder()
                .setFullMethodName(LinkProtocol.SWARMKIT_CA_SERVICE + "/GetRootCACertificate")
                .build();
        return ServerServiceDefinition.builder(LinkProtocol.SWARMKIT_CA_SERVICE)
                .addMethod(method, (_, _) -> {
                    throw new IllegalStateException("a call of dockerd passed the authorization");
                })
                .build();
    }

    /// Binds each gRPC method of the link to its handler. [CallAuthorization] authorizes the calls.
    private ServerServiceDefinition serviceDefinition() {
        return ServerServiceDefinition.builder(LinkProtocol.SERVICE)
                .addMethod(unary(LinkProtocol.ROOTS), handler((_, _) -> calls.roots()))
                .addMethod(unary(LinkProtocol.ENROLL), ServerCalls.asyncUnaryCall(this::enroll))
                .addMethod(unary(LinkProtocol.RELAY), handler((_, request) -> calls.enrollRelayed(request)))
                .addMethod(unary(LinkProtocol.RENEW), handler(withPeerName(calls::renew)))
                .addMethod(unary(LinkProtocol.FORWARD), handler(withPeerName(calls::forward)))
                .addMethod(unary(LinkProtocol.INTRODUCE), handler(withPeerName(calls::introduce)))
                .addMethod(unary(LinkProtocol.JOIN), handler(withPeerName(calls::join)))
                .addMethod(unary(LinkProtocol.ANNOUNCE), handler(withPeerName(calls::announce)))
                .addMethod(stream(LinkProtocol.SESSION), ServerCalls.asyncBidiStreamingCall(out -> {
                    Caller caller = CallAuthorization.CALLER.get();
                    return startStreamHandler(
                            out, stream -> sessions.run(requirePeerName(caller), caller.remoteAddress(), stream));
                }))
                .addMethod(stream(LinkProtocol.STREAM), ServerCalls.asyncBidiStreamingCall(out -> {
                    Caller caller = CallAuthorization.CALLER.get();
                    return startStreamHandler(out, stream -> sessions.onStreamOpened(requirePeerName(caller), stream));
                }))
                .build();
    }

    /// Wraps a streaming gRPC call in a blocking stream, and runs `service` with the stream on a virtual thread.
    private ServerStream startStreamHandler(StreamObserver<byte[]> out, Consumer<ServerStream> service) {
        var stream = new ServerStream((ServerCallStreamObserver<byte[]>) out);
        threads.execute(() -> service.accept(stream));
        stream.begin();
        return stream;
    }

    /// Handles a join request: validates the token on the shared thread for untrusted clients, then continues on a
    /// virtual thread, because enrollment may wait for a Raft commit.
    private void enroll(byte[] request, StreamObserver<byte[]> out) {
        Caller caller = CallAuthorization.CALLER.get();
        respond(out, () -> {
            Optional<byte[]> refusal = calls.validateJoinRequest(request);
            if (refusal.isEmpty()) {
                threads.execute(() -> respond(out, () -> Optional.of(calls.enroll(caller, request))));
            }
            return refusal;
        });
    }

    /// Handles a unary gRPC call whose caller may have no certificate.
    private interface UnaryHandler {
        /// Returns the serialized response to a request.
        ///
        /// @throws IOException if the request is invalid
        byte[] respond(Caller caller, byte[] request) throws IOException, InterruptedException;
    }

    /// Handles a unary gRPC call of a node that is authenticated by its certificate.
    private interface AuthenticatedHandler {
        /// Returns the serialized response to an authenticated node's request.
        ///
        /// @throws IOException if the request is invalid
        byte[] respond(NodeName peer, byte[] request) throws IOException, InterruptedException;
    }

    /// Adapts a handler that needs the node name in the caller's certificate.
    private static UnaryHandler withPeerName(AuthenticatedHandler handler) {
        return (caller, request) -> handler.respond(requirePeerName(caller), request);
    }

    /// Returns the node name in the certificate of a caller that has already passed authorization.
    private static NodeName requirePeerName(Caller caller) {
        return caller.name()
                .orElseThrow(
                        () -> new IllegalStateException("a caller without a certificate passed the authorization"));
    }

    /// Adapts a blocking request-response function to gRPC's handler for unary calls.
    private static ServerCallHandler<byte[], byte[]> handler(UnaryHandler work) {
        return ServerCalls.asyncUnaryCall((request, out) -> {
            Caller caller = CallAuthorization.CALLER.get();
            respond(out, () -> Optional.of(work.respond(caller, request)));
        });
    }

    /// Computes the response to a unary gRPC call.
    private interface Responder {
        /// Returns the serialized response, or empty if another thread sends the response later.
        Optional<byte[]> computeResponse() throws IOException, InterruptedException;
    }

    /// Sends the computed response to the caller, and converts exceptions to gRPC statuses.
    private static void respond(StreamObserver<byte[]> out, Responder responder) {
        try {
            responder.computeResponse().ifPresent(content -> {
                out.onNext(content);
                out.onCompleted();
            });
        } catch (IOException e) {
            out.onError(Status.PERMISSION_DENIED
                    .withDescription(String.valueOf(e.getMessage()))
                    .asRuntimeException());
        } catch (StatusRuntimeException e) {
            out.onError(e);
        } catch (InterruptedException _) {
            out.onError(Status.UNAVAILABLE.withDescription("this manager stops").asRuntimeException());
        }
    }

    /// Returns the descriptor of the request-response gRPC method `name`.
    private static MethodDescriptor<byte[], byte[]> unary(String name) {
        return method(name, MethodDescriptor.MethodType.UNARY);
    }

    /// Returns the descriptor of the bidirectional streaming gRPC method `name`.
    private static MethodDescriptor<byte[], byte[]> stream(String name) {
        return method(name, MethodDescriptor.MethodType.BIDI_STREAMING);
    }

    /// Returns the descriptor of a `panal.Link` gRPC method whose messages are plain bytes.
    private static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(LinkProtocol.SERVICE, name))
                .setRequestMarshaller(new BytesMarshaller())
                .setResponseMarshaller(new BytesMarshaller())
                .build();
    }

    /// Chooses the executor of each gRPC call. Link calls may block and get a virtual thread each, untrusted
    /// clients share one thread, and Raft calls use Ratis's executor.
    private final class CallExecutors implements ServerCallExecutorSupplier {
        @Override
        public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
            if (!LinkProtocol.SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
                return null;
            }
            return authorization.isUntrusted(Caller.of(call)) ? untrustedExecutor : threads;
        }
    }
}
