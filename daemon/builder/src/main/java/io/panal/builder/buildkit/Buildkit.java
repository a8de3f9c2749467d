package io.panal.builder.buildkit;

import io.grpc.BindableService;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.http.Call;
import io.panal.http.Duplex;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Serves BuildKit's protocol on the engine's socket, by upgrading `POST /grpc` and `POST /session` to HTTP/2
/// without TLS.
///
/// The transport is created lazily for the first client, because many hosts never build.
public final class Buildkit implements Closeable {
    /// The value of the `Upgrade` header for HTTP/2 without TLS.
    private static final String HTTP_2 = "h2c";
    /// The content type of the response that upgrades a connection.
    private static final String MEDIA_TYPE = "application/vnd.docker.raw-stream";

    /// The connected client sessions, by session ID.
    private final AwaitedObjects<BuildSession> sessions = new AwaitedObjects<>("session");
    /// Caches recent build contexts, so that clients send only changed files.
    private final ContextStore contexts;
    /// Runs the builds requested through `POST /build?version=2` instead of gRPC.
    private final LegacyBuildEndpoint legacyBuilds;
    private final StepCache cache;
    /// The gRPC services offered to build clients: `Control` and `LLBBridge`.
    private final List<BindableService> services;
    /// Runs gRPC over upgraded connections; empty until the first build client connects.
    private Optional<GrpcTransport> transport = Optional.empty();

    /// The identity that this engine reports to build clients, and the location of cached contexts.
    ///
    /// @param id the engine's ID
    /// @param version the version of Panal
    /// @param directory a directory that contains only build contexts
    public record EngineInfo(String id, String version, Path directory) {}

    /// Creates the gRPC services and the build cache, and deletes the contexts that a previous daemon left.
    public Buildkit(Containers containers, LocalImages images, Builds builds, EngineInfo engine) {
        AwaitedObjects<BuildJob> jobs = new AwaitedObjects<>("build");
        Worker worker = new Worker(engine.id(), engine.version(), builds);
        contexts = new ContextStore(engine.directory());
        Frontend frontend = new Frontend(new Frontend.Parts(containers, images, builds, sessions, contexts));
        Exports exports = new Exports(containers, images, builds);
        legacyBuilds = new LegacyBuildEndpoint(sessions, frontend, exports);
        cache = new StepCache(images.store(), builds, contexts);
        services = List.of(
                new ControlService(
                        new ControlService.Parts(jobs, sessions, frontend, exports), cache, worker, this::runSession),
                new BridgeService(jobs, frontend, builds, worker, images.store()));
    }

    /// Returns the gRPC transport, which is created on first use.
    private synchronized GrpcTransport transport() throws IOException {
        if (transport.isEmpty()) {
            transport = Optional.of(new GrpcTransport(services, new CallHeaders.Interceptor()));
        }
        return transport.get();
    }

    /// Handles `POST /build?version=2`: runs a BuildKit build and streams the progress as JSON lines.
    ///
    /// @param body the file that holds the request body
    public void build(Call call, Path body) throws IOException {
        legacyBuilds.build(call, body);
    }

    /// Returns the stored build contexts of stacks, which are a part of the build cache.
    public StackContexts stackContexts() {
        return new StackContexts(contexts);
    }

    /// Returns the build cache, for listing and pruning.
    public StepCache cache() {
        return cache;
    }

    /// Handles `POST /build/cancel`: interrupts the build with the ID in the query, if running.
    public void cancel(Call call) throws IOException {
        legacyBuilds.cancel(call);
    }

    /// Handles `POST /grpc`: upgrades the connection, and serves the client's gRPC calls until the connection
    /// closes.
    public void serveGrpc(Call call) throws IOException {
        GrpcTransport open = transport();
        try (Duplex client = upgrade(call.exchange())) {
            open.serve(client);
        }
    }

    /// Serves gRPC to clients that use HTTP/2 from the first byte, without an upgrade.
    ///
    /// The HTTP/2 connection preface looks like an HTTP/1.1 request, so the consumed part is replayed. Source: RFC
    /// 9113, section 3.4.
    public void servePriorKnowledge(Call call) throws IOException {
        GrpcTransport open = transport();
        InputStream begin = new ByteArrayInputStream("PRI * HTTP/2.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        try (Duplex client = call.exchange().hijack()) {
            open.serve(new Duplex(new SequenceInputStream(begin, client.input()), client.output()));
        }
    }

    /// Handles `POST /session`: upgrades the connection to a session, over which the engine sends gRPC calls to
    /// the client. Blocks until the connection closes.
    public void serveSession(Call call) throws IOException {
        String id = call.exchange()
                .header("X-Docker-Expose-Session-Uuid")
                .orElseThrow(() -> new HttpRefusal(400, "a session needs an id"));
        String key = call.exchange().header("X-Docker-Expose-Session-Sharedkey").orElse("");
        try (Duplex client = upgrade(call.exchange())) {
            runSession(new CallHeaders("", id, key), client);
        }
    }

    /// Registers a client's connection as a build session, and blocks until the connection closes.
    private void runSession(CallHeaders headers, Duplex client) throws IOException {
        try {
            transport()
                    .runReverseChannel(
                            client,
                            channel -> sessions.add(headers.session(), new BuildSession(channel, headers.key())));
        } finally {
            sessions.remove(headers.session());
        }
    }

    /// Upgrades an HTTP connection to `h2c`, and returns the raw streams. Rejects other protocols with status 400.
    private static Duplex upgrade(Exchange exchange) throws IOException {
        String requested = exchange.header("Upgrade").orElse("");
        if (!requested.equals(HTTP_2)) {
            throw new HttpRefusal(400, "upgrade to %s, not to \"%s\"".formatted(HTTP_2, requested));
        }
        return exchange.upgrade(MEDIA_TYPE);
    }

    @Override
    public synchronized void close() {
        transport.ifPresent(GrpcTransport::close);
        transport = Optional.empty();
    }
}
