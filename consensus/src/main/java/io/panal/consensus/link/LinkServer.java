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

/// A manager's services on the port that it shares with the log: enrollment, sessions and streams of nodes, and
/// requests of managers.
///
/// Uses the copy of gRPC that Ratis contains under its own package names, because Ratis opens the port; the protocol
/// is plain gRPC.
public final class LinkServer implements PortServices, AutoCloseable {
    private static final Duration UNTRUSTED_THREAD_IDLE_TIMEOUT = Duration.ofSeconds(10);

    private final LinkCalls calls;
    private final Sessions sessions;
    private final CallAuthorization authorization;
    private final NodeConnections connections = new NodeConnections();
    private final Executor threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("link-", 0).factory());
    /// A single thread, so that unauthenticated callers cannot use all processors.
    private final Executor untrustedExecutor = createUntrustedExecutor();

    public LinkServer(Enrollment enrollment, ManagerServices services, Generations generations, ManagerLinks managers) {
        sessions = new Sessions(services, threads);
        calls = new LinkCalls(enrollment, services, generations, managers);
        authorization = new CallAuthorization(services);
    }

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

    /// Sets the log's member; requests about the log are refused until then.
    public void serve(Consensus consensus) {
        calls.serve(consensus);
    }

    public NodeConnections connections() {
        return connections;
    }

    /// Ends all sessions, so that the nodes look for another manager. The log closes the port.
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

    /// [CallAuthorization] refuses this call with a reason; gRPC would only say that it does not know the method.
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

    /// [CallAuthorization] checks who may make each call.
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
                    return startStreamHandler(out, stream -> sessions.run(requirePeerName(caller), caller.remoteAddress(), stream));
                }))
                .addMethod(stream(LinkProtocol.STREAM), ServerCalls.asyncBidiStreamingCall(out -> {
                    Caller caller = CallAuthorization.CALLER.get();
                    return startStreamHandler(out, stream -> sessions.onStreamOpened(requirePeerName(caller), stream));
                }))
                .build();
    }

    private ServerStream startStreamHandler(StreamObserver<byte[]> out, Consumer<ServerStream> service) {
        var stream = new ServerStream((ServerCallStreamObserver<byte[]>) out);
        threads.execute(() -> service.accept(stream));
        stream.begin();
        return stream;
    }

    /// A caller with a valid token may wait for the commit, so it leaves the strangers' thread.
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

    /// Answers a call; an IOException means that the request was wrong.
    private interface UnaryHandler {
        byte[] respond(Caller caller, byte[] request) throws IOException, InterruptedException;
    }

    /// Answers a call of an authenticated node.
    private interface AuthenticatedHandler {
        byte[] respond(NodeName peer, byte[] request) throws IOException, InterruptedException;
    }

    private static UnaryHandler withPeerName(AuthenticatedHandler handler) {
        return (caller, request) -> handler.respond(requirePeerName(caller), request);
    }

    private static NodeName requirePeerName(Caller caller) {
        return caller.name()
                .orElseThrow(
                        () -> new IllegalStateException("a caller without a certificate passed the authorization"));
    }

    private static ServerCallHandler<byte[], byte[]> handler(UnaryHandler work) {
        return ServerCalls.asyncUnaryCall((request, out) -> {
            Caller caller = CallAuthorization.CALLER.get();
            respond(out, () -> Optional.of(work.respond(caller, request)));
        });
    }

    /// Returns the response; empty if another thread sends it later.
    private interface Responder {
        Optional<byte[]> computeResponse() throws IOException, InterruptedException;
    }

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

    private static MethodDescriptor<byte[], byte[]> unary(String name) {
        return method(name, MethodDescriptor.MethodType.UNARY);
    }

    private static MethodDescriptor<byte[], byte[]> stream(String name) {
        return method(name, MethodDescriptor.MethodType.BIDI_STREAMING);
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(LinkProtocol.SERVICE, name))
                .setRequestMarshaller(new BytesMarshaller())
                .setResponseMarshaller(new BytesMarshaller())
                .build();
    }

    /// Our calls may block, so each has a virtual thread; strangers' calls share one thread, and the log's
    /// calls use
    /// Ratis's own.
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
