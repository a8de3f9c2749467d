package io.panal.containers.store;

import com.google.protobuf.Empty;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.panal.containerd.containers.ContainersGrpc;
import io.panal.containerd.containers.ContainersGrpc.ContainersBlockingStub;
import io.panal.containerd.content.ContentGrpc;
import io.panal.containerd.content.ContentGrpc.ContentBlockingStub;
import io.panal.containerd.content.ContentGrpc.ContentBlockingV2Stub;
import io.panal.containerd.diff.DiffGrpc;
import io.panal.containerd.diff.DiffGrpc.DiffBlockingStub;
import io.panal.containerd.events.EventsGrpc;
import io.panal.containerd.events.EventsGrpc.EventsBlockingStub;
import io.panal.containerd.images.ImagesGrpc;
import io.panal.containerd.images.ImagesGrpc.ImagesBlockingStub;
import io.panal.containerd.leases.LeasesGrpc;
import io.panal.containerd.leases.LeasesGrpc.LeasesBlockingStub;
import io.panal.containerd.namespaces.CreateNamespaceRequest;
import io.panal.containerd.namespaces.Namespace;
import io.panal.containerd.namespaces.NamespacesGrpc;
import io.panal.containerd.snapshots.SnapshotsGrpc;
import io.panal.containerd.snapshots.SnapshotsGrpc.SnapshotsBlockingStub;
import io.panal.containerd.tasks.TasksGrpc;
import io.panal.containerd.tasks.TasksGrpc.TasksBlockingStub;
import io.panal.containerd.version.VersionGrpc;
import io.panal.containers.plan.ContainersException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A gRPC connection to containerd in Panal's namespace, which survives restarts of containerd.
///
/// Uses Netty's NIO transport over the JDK's unix sockets, which needs no native library.
public final class Containerd implements AutoCloseable {
    /// The containerd namespace that separates Panal's objects from the objects of other clients of the same
    /// containerd.
    public static final String NAMESPACE = "panal";

    /// The containerd snapshotter plugin that stores all layers and container file systems.
    public static final String SNAPSHOTTER = "overlayfs";

    /// The gRPC header that selects the containerd namespace of a call.
    private static final Metadata.Key<String> NAMESPACE_HEADER =
            Metadata.Key.of("containerd-namespace", Metadata.ASCII_STRING_MARSHALLER);
    /// The gRPC header that adds new objects to a containerd lease, which prevents their garbage collection.
    private static final Metadata.Key<String> LEASE_HEADER =
            Metadata.Key.of("containerd-lease", Metadata.ASCII_STRING_MARSHALLER);
    /// The default deadline of a gRPC call to containerd.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /// The deadline of calls to the Content and Diff services, which may process whole layers.
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(30);
    /// Limits the size of a gRPC response from containerd.
    private static final int LARGEST_MESSAGE_BYTES = 16 << 20;

    private final Path socket;
    /// The single Netty thread that performs the socket's IO.
    private final EventLoopGroup loop;
    /// Coordinates the containers that share a shim process.
    private final ShimGroups shims = new ShimGroups();
    /// The underlying gRPC connection, without the namespace header.
    private final ManagedChannel channel;
    /// The gRPC connection that adds Panal's containerd namespace to each call.
    private final Channel namespacedChannel;

    /// Restarts containerd if its program was replaced.
    private final Runnable upgrade;
    /// The version of containerd; empty until queried, and after an upgrade.
    private volatile Optional<String> version = Optional.empty();

    private Containerd(Path socket, CallGate gate, Runnable upgrade) {
        this.upgrade = upgrade;
        this.socket = socket;
        loop = new MultiThreadIoEventLoopGroup(
                1, Thread.ofPlatform().daemon().name("containerd-link").factory(), NioIoHandler.newFactory());
        channel = NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                .eventLoopGroup(loop)
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                .overrideAuthority("localhost")
                // Netty sets this option by default, but logs a warning for unix sockets, which do not support it.
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .directExecutor()
                .maxInboundMessageSize(LARGEST_MESSAGE_BYTES)
                .usePlaintext()
                .build();
        var headers = new Metadata();
        headers.put(NAMESPACE_HEADER, NAMESPACE);
        namespacedChannel =
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers), gate);
    }

    /// Connects to containerd, and creates Panal's namespace if missing.
    ///
    /// @param socket the socket of containerd, which must respond within a minute
    /// @param gate the gate that all calls pass
    /// @param upgrade the action of [#applyUpgrade]
    static Containerd connect(Path socket, CallGate gate, Runnable upgrade) throws ContainersException {
        var containerd = new Containerd(socket, gate, upgrade);
        try {
            containerd.makeNamespace();
            return containerd;
        } catch (ContainersException refused) {
            containerd.close();
            throw refused;
        }
    }

    /// Creates Panal's namespace in containerd, if missing.
    private void makeNamespace() throws ContainersException {
        var stub = withDefaultTimeout(NamespacesGrpc.newBlockingStub(namespacedChannel));
        var request = CreateNamespaceRequest.newBuilder()
                .setNamespace(Namespace.newBuilder().setName(NAMESPACE))
                .build();
        try {
            call(() -> stub.create(request));
        } catch (ContainersException refused) {
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
        }
    }

    /// Returns the path of containerd's unix socket.
    public Path socket() {
        return socket;
    }

    /// Returns the host path at which a container's root file system is mounted while the container has a
    /// containerd task.
    public Path taskRoot(String id) {
        return socket.resolveSibling(Path.of("io.containerd.runtime.v2.task", NAMESPACE, id, "rootfs"));
    }

    /// Returns containerd's version, which is queried once, and again after an upgrade.
    public String version() throws ContainersException {
        Optional<String> known = version;
        if (known.isPresent()) {
            return known.get();
        }
        String current = call(() -> withDefaultTimeout(VersionGrpc.newBlockingStub(namespacedChannel))
                .version(Empty.getDefaultInstance())
                .getVersion());
        version = Optional.of(current);
        return current;
    }

    /// Restarts containerd now if its program was replaced, so that it fits the shim that the next task will get.
    public void applyUpgrade() {
        upgrade.run();
    }

    /// Reconnects without a backoff, and keeps new tasks out of the shims of the previous version.
    void onUpgraded() {
        version = Optional.empty();
        shims.closeGroups();
        channel.resetConnectBackoff();
    }

    /// Returns whether containerd responds within 2 seconds. Without a connection, skips the backoff and
    /// reconnects at once.
    public boolean isResponding() {
        channel.resetConnectBackoff();
        try {
            var _ = VersionGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .version(Empty.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    /// Returns whether containerd responds within 4 seconds. Waits longer than [#isResponding], because a busy
    /// host is not a failure.
    public boolean isHealthy() {
        try {
            var _ = VersionGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(4, TimeUnit.SECONDS)
                    .version(Empty.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException | RejectedExecutionException _) {
            channel.resetConnectBackoff();
            return false;
        }
    }

    /// Returns the coordinator for containers that share a shim process.
    public ShimGroups shims() {
        return shims;
    }

    /// Returns a stub of containerd's Containers service, with a deadline 60 seconds from now.
    public ContainersBlockingStub containers() {
        return withDefaultTimeout(ContainersGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub of containerd's Tasks service, with a deadline 60 seconds from now.
    public TasksBlockingStub tasks() {
        return withDefaultTimeout(TasksGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub of containerd's Snapshots service, with a deadline 60 seconds from now.
    public SnapshotsBlockingStub snapshots() {
        return withDefaultTimeout(SnapshotsGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub of containerd's Images service, with a deadline 60 seconds from now.
    ImagesBlockingStub images() {
        return withDefaultTimeout(ImagesGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub of containerd's Leases service, with a deadline 60 seconds from now.
    LeasesBlockingStub leases() {
        return withDefaultTimeout(LeasesGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub of containerd's Events service, without a deadline, because a subscription lasts
    /// indefinitely.
    public EventsBlockingStub events() {
        return EventsGrpc.newBlockingStub(namespacedChannel);
    }

    /// Returns a stub of containerd's Content service, with a deadline 30 minutes from now.
    ContentBlockingStub content() {
        return withLongTimeout(ContentGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a stub for streaming blobs from and to containerd, without a deadline.
    ContentBlockingV2Stub contentStreams() {
        // Without a deadline, because a large blob may take any time.
        return ContentGrpc.newBlockingV2Stub(namespacedChannel).withWaitForReady();
    }

    /// Returns a stub of containerd's Diff service, which unpacks and creates layers, with a deadline 30 minutes
    /// from now.
    DiffBlockingStub diff() {
        return withLongTimeout(DiffGrpc.newBlockingStub(namespacedChannel));
    }

    /// Returns a copy of a stub whose newly created objects are protected from garbage collection by a containerd
    /// lease.
    static <S extends AbstractStub<S>> S withLease(S stub, String lease) {
        var headers = new Metadata();
        headers.put(LEASE_HEADER, lease);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /// Returns a copy of a stub that waits for a connection, with a deadline 60 seconds from now.
    private static <S extends AbstractStub<S>> S withDefaultTimeout(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// Returns a copy of a stub that waits for a connection, with a deadline 30 minutes from now.
    private static <S extends AbstractStub<S>> S withLongTimeout(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(LONG_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// Runs a gRPC call, and converts containerd's errors to [ContainersException].
    public static <T> T call(Supplier<T> call) throws ContainersException {
        try {
            return call.get();
        } catch (StatusRuntimeException refused) {
            throw new ContainersException(refused);
        } catch (RejectedExecutionException _) {
            throw new ContainersException(
                    ContainersException.Reason.UNAVAILABLE, "the connection to containerd was closed");
        }
    }

    /// Runs a gRPC call like [#call], but succeeds if the object does not exist, which makes removals idempotent.
    public static void callIgnoringMissing(Supplier<?> call) throws ContainersException {
        try {
            var _ = call(call);
        } catch (ContainersException refused) {
            if (refused.reason() != ContainersException.Reason.MISSING) {
                throw refused;
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
