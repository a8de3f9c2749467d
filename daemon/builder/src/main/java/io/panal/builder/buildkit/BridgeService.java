package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.gateway.EvaluateRequest;
import io.panal.buildkit.gateway.EvaluateResponse;
import io.panal.buildkit.gateway.LLBBridgeGrpc.LLBBridgeImplBase;
import io.panal.buildkit.gateway.PingRequest;
import io.panal.buildkit.gateway.PongResponse;
import io.panal.buildkit.gateway.Ref;
import io.panal.buildkit.gateway.Result;
import io.panal.buildkit.gateway.ReturnRequest;
import io.panal.buildkit.gateway.ReturnResponse;
import io.panal.buildkit.gateway.SolveRequest;
import io.panal.buildkit.gateway.SolveResponse;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import java.io.IOException;

/// Implements BuildKit's gateway service (`LLBBridge`), which a client calls during a build. buildx decides what
/// to build, and requests each image separately.
final class BridgeService extends LLBBridgeImplBase {
    /// The running and recently finished builds, by build ID.
    private final AwaitedObjects<BuildJob> jobs;
    /// Builds the requested images from Dockerfiles.
    private final Frontend frontend;
    /// Looks up stored images by name or ID.
    private final Builds builds;
    /// Describes this engine's build capabilities to BuildKit clients.
    private final Worker worker;
    private final ImageStore store;

    BridgeService(AwaitedObjects<BuildJob> jobs, Frontend frontend, Builds builds, Worker worker, ImageStore store) {
        this.store = store;
        this.jobs = jobs;
        this.frontend = frontend;
        this.builds = builds;
        this.worker = worker;
    }

    /// Handles a BuildKit gateway request for one running build.
    private interface JobHandler<T> {
        /// Computes the response to a request that belongs to `job`.
        T handle(BuildJob job) throws IOException, InterruptedException;
    }

    /// Serves a gRPC call by running the handler on the build named in the call's headers.
    private <T> void respond(StreamObserver<T> client, JobHandler<T> handler) {
        String build = CallHeaders.current().build();
        BlockingCalls.serveUnary(
                client, () -> handler.handle(jobs.require(build).requireAccepted()));
    }

    @Override
    public void ping(PingRequest request, StreamObserver<PongResponse> client) {
        respond(
                client,
                _ -> PongResponse.newBuilder()
                        .addAllFrontendAPICaps(Worker.gatewayCapabilities())
                        .addAllLLBCaps(Worker.llbCapabilities())
                        .addWorkers(worker.describe())
                        .build());
    }

    @Override
    public void solve(SolveRequest request, StreamObserver<SolveResponse> client) {
        respond(client, job -> {
            StoredImage image = buildOrFindImage(job, request);
            Result.Builder result = Result.newBuilder()
                    .setRef(Ref.newBuilder().setId(job.addResult(image)).setDef(LlbDefinitions.of(image)))
                    .putMetadata("containerimage.config", ByteString.copyFrom(store.readConfigurationJson(image)));
            return SolveResponse.newBuilder().setResult(result).build();
        });
    }

    /// Builds the requested Dockerfile. For a request without a frontend, returns the stored image named in the
    /// LLB definition.
    private StoredImage buildOrFindImage(BuildJob job, SolveRequest request) throws IOException, InterruptedException {
        if (request.getFrontend().isEmpty()) {
            String name = LlbDefinitions.image(request.getDefinition());
            return builds.find(name).orElseThrow(() -> new BuildException("No such image: " + name));
        }
        return frontend.build(
                job,
                new Frontend.Request(
                        request.getFrontend(), request.getFrontendOptMap(), request.getFrontendInputsMap()));
    }

    /// Verifies that the referenced result exists. No work remains, because `solve` has already built every
    /// requested image.
    @Override
    public void evaluate(EvaluateRequest request, StreamObserver<EvaluateResponse> client) {
        respond(client, job -> {
            var _ = job.result(request.getRef());
            return EvaluateResponse.getDefaultInstance();
        });
    }

    @Override
    public void return_(ReturnRequest request, StreamObserver<ReturnResponse> client) {
        respond(client, job -> {
            job.onReturn(request);
            return ReturnResponse.getDefaultInstance();
        });
    }
}
