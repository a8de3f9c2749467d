package io.panal.builder.buildkit;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.control.BuildHistoryEvent;
import io.panal.buildkit.control.BuildHistoryRequest;
import io.panal.buildkit.control.BytesMessage;
import io.panal.buildkit.control.CacheOptionsEntry;
import io.panal.buildkit.control.ControlGrpc.ControlImplBase;
import io.panal.buildkit.control.DiskUsageRequest;
import io.panal.buildkit.control.DiskUsageResponse;
import io.panal.buildkit.control.Exporter;
import io.panal.buildkit.control.InfoRequest;
import io.panal.buildkit.control.InfoResponse;
import io.panal.buildkit.control.ListWorkersRequest;
import io.panal.buildkit.control.ListWorkersResponse;
import io.panal.buildkit.control.PruneRequest;
import io.panal.buildkit.control.SolveRequest;
import io.panal.buildkit.control.SolveResponse;
import io.panal.buildkit.control.StatusRequest;
import io.panal.buildkit.control.StatusResponse;
import io.panal.buildkit.control.UsageRecord;
import io.panal.containers.store.StoredImage;
import io.panal.http.Duplex;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements BuildKit's `Control` gRPC service: starts builds, streams progress, and lists and prunes the build
/// cache.
final class ControlService extends ControlImplBase {
    /// The BuildKit entitlement that lets `RUN` commands use the host's network.
    private static final String HOST_NETWORK = "network.host";

    /// The running and recently finished builds, by build ID.
    private final AwaitedObjects<BuildJob> jobs;
    /// The connected client sessions, by session ID.
    private final AwaitedObjects<BuildSession> sessions;
    /// Builds the requested images from Dockerfiles.
    private final Frontend frontend;
    /// Tags or pushes built images, or sends the output to the client.
    private final Exports exports;
    private final StepCache cache;
    /// Describes this engine's version and build capabilities to BuildKit clients.
    private final Worker worker;
    /// Registers a connection that is tunnelled through gRPC as a build session.
    private final SessionOpener sessionOpener;

    /// Turns a client's connection into a session that builds can use.
    interface SessionOpener {
        /// Registers the session that the headers identify, and blocks until the connection ends.
        void runSession(CallHeaders headers, Duplex client) throws IOException;
    }

    /// The components with which [ControlService] runs builds.
    record Parts(
            AwaitedObjects<BuildJob> jobs, AwaitedObjects<BuildSession> sessions, Frontend frontend, Exports exports) {}

    ControlService(Parts parts, StepCache cache, Worker worker, SessionOpener sessionOpener) {
        this.jobs = parts.jobs();
        this.sessions = parts.sessions();
        this.frontend = parts.frontend();
        this.exports = parts.exports();
        this.cache = cache;
        this.worker = worker;
        this.sessionOpener = sessionOpener;
    }

    @Override
    public void info(InfoRequest request, StreamObserver<InfoResponse> client) {
        BlockingCalls.serveUnary(
                client,
                () -> InfoResponse.newBuilder()
                        .setBuildkitVersion(worker.version())
                        .build());
    }

    @Override
    public void listWorkers(ListWorkersRequest request, StreamObserver<ListWorkersResponse> client) {
        BlockingCalls.serveUnary(
                client,
                () -> ListWorkersResponse.newBuilder()
                        .addRecord(worker.describe())
                        .build());
    }

    @Override
    public void solve(SolveRequest request, StreamObserver<SolveResponse> client) {
        BlockingCalls.serveUnary(client, () -> {
            BuildJob job = new BuildJob(
                    request.getSession(), request.getEntitlementsList().contains(HOST_NETWORK));
            jobs.add(request.getRef(), job);
            try {
                return SolveResponse.newBuilder()
                        .putAllExporterResponse(solve(request, job))
                        .build();
            } finally {
                job.progress().end();
                jobs.retire(request.getRef());
            }
        });
    }

    /// Validates and runs a build, exports the image, and returns the exporters' metadata, such as the image
    /// digest.
    private Map<String, String> solve(SolveRequest request, BuildJob job) throws IOException, InterruptedException {
        List<Exporter> exporters = exporters(request);
        try {
            Exports.validate(exporters, job.progress());
            requireSupportedFeatures(request);
        } catch (BuildException refused) {
            job.refuse(refused);
            throw refused;
        }
        if (request.getFrontend().isEmpty() && request.hasDefinition()) {
            // The client has sent no instructions, and unlike buildx it will send none later.
            return Map.of();
        }
        Optional<StoredImage> image = request.getFrontend().isEmpty()
                ? job.awaitResult()
                : Optional.of(frontend.build(
                        job,
                        new Frontend.Request(
                                request.getFrontend(), request.getFrontendAttrsMap(), request.getFrontendInputsMap())));
        if (image.isEmpty() || exporters.isEmpty()) {
            return Map.of();
        }
        return exports.run(job.progress(), job.session(sessions), image.get(), exporters);
    }

    @Override
    public StreamObserver<BytesMessage> session(StreamObserver<BytesMessage> client) {
        CallHeaders headers = CallHeaders.current();
        return Tunnel.open(client, connection -> sessionOpener.runSession(headers, connection));
    }

    /// Returns the request's exporters, falling back to the deprecated fields of old clients, which can name only
    /// a single exporter.
    private static List<Exporter> exporters(SolveRequest request) {
        if (request.getExportersCount() > 0 || request.getExporterDeprecated().isEmpty()) {
            return request.getExportersList();
        }
        return List.of(Exporter.newBuilder()
                .setType(request.getExporterDeprecated())
                .putAllAttrs(request.getExporterAttrsDeprecatedMap())
                .build());
    }

    /// Rejects raw LLB, source policies, entitlements other than host networking, and cache exports other than
    /// `inline`.
    private static void requireSupportedFeatures(SolveRequest request) throws BuildException {
        if (request.getFrontend().isEmpty() && request.getDefinition().getDefCount() > 0) {
            throw UnsupportedFeatures.requiresBuildkit("a build from BuildKit's own instructions (LLB)");
        }
        if (request.hasSourcePolicy()) {
            throw UnsupportedFeatures.requiresBuildkit("a source policy");
        }
        for (String allowed : request.getEntitlementsList()) {
            if (!allowed.equals(HOST_NETWORK)) {
                throw UnsupportedFeatures.requiresBuildkit("--allow " + allowed);
            }
        }
        for (CacheOptionsEntry cache : request.getCache().getExportsList()) {
            // `inline` asks for cache metadata inside the image, which only BuildKit reads.
            if (!cache.getType().equals("inline")) {
                throw UnsupportedFeatures.requiresBuildkit("--cache-to type=" + cache.getType());
            }
        }
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
        BlockingCalls.serveStreaming(client, responses -> {
            BuildProgress progress = jobs.require(request.getRef()).progress();
            try {
                for (var updates = progress.next(); updates.isPresent(); updates = progress.next()) {
                    responses.send(updates.get());
                }
            } finally {
                progress.end();
            }
        });
    }

    @Override
    public void listenBuildHistory(BuildHistoryRequest request, StreamObserver<BuildHistoryEvent> client) {
        client.onError(Status.UNIMPLEMENTED
                .withDescription("Panal keeps no history of builds")
                .asRuntimeException());
    }

    @Override
    public void diskUsage(DiskUsageRequest request, StreamObserver<DiskUsageResponse> client) {
        BlockingCalls.serveUnary(client, () -> {
            requireNoFilter(request.getFilterList());
            DiskUsageResponse.Builder usage = DiskUsageResponse.newBuilder();
            for (StepCache.CacheRecord step : cache.list()) {
                usage.addRecord(toUsageRecord(step));
            }
            return usage.build();
        });
    }

    /// Rejects build cache filters, which are not supported. Accepts the empty string, which clients send when no
    /// filter is set.
    private static void requireNoFilter(List<String> filters) throws BuildException {
        for (String filter : filters) {
            if (!filter.isEmpty()) {
                throw new BuildException("the filter %s is not supported".formatted(filter));
            }
        }
    }

    private static UsageRecord toUsageRecord(StepCache.CacheRecord step) {
        return UsageRecord.newBuilder()
                .setID(step.id())
                .setSize(step.sizeBytes())
                .setInUse(step.isUsed())
                .setShared(step.isUsed())
                .setCreatedAt(BuildProgress.timestamp(step.createdAt()))
                .setDescription(step.description())
                .setRecordType("regular")
                .build();
    }

    @Override
    public void prune(PruneRequest request, StreamObserver<UsageRecord> client) {
        BlockingCalls.serveStreaming(client, outlet -> {
            requireNoFilter(request.getFilterList());
            var limits = new StepCache.Limits(
                    Optional.of(request.getKeepDuration())
                            .filter(nanos -> nanos > 0)
                            .map(Instant.now()::minusNanos),
                    request.getReservedSpace(),
                    request.getMaxUsedSpace(),
                    request.getMinFreeSpace());
            for (StepCache.CacheRecord step : cache.prune(limits)) {
                outlet.send(toUsageRecord(step));
            }
        });
    }
}
