/// Implements BuildKit's gRPC protocol, which `docker build` and `docker compose build` use through the buildx
/// plugin. Start at [Buildkit], then [Frontend].
///
/// The client is a gRPC client on one connection (`/grpc`) and a gRPC server on another (`/session`), which
/// provides files, credentials, secrets and the SSH agent. A build runs as follows:
///
/// 1. [Buildkit] upgrades both connections to HTTP/2, and [GrpcTransport] runs gRPC over each. The `/session`
///    connection becomes a [BuildSession].
/// 2. [ControlService] receives the `Solve` request, validates the options and registers a [BuildJob]. A parallel
///    `Status` call streams the job's [BuildProgress] to the client.
/// 3. buildx requests each image through [BridgeService], which calls [Frontend].
/// 4. [BuildSources] fetches the Dockerfile and the contexts. [FileReceiver] transfers only the files that differ
///    from the previous context in [ContextStore].
/// 5. [Frontend] runs `builder/dockerfile` once per platform. [BaseImages] pulls base images, [BuildSecrets]
///    provides secrets, and [BuildSteps] reports each step.
/// 6. The client selects the final result, and [Exports] tags the image, pushes the image or sends the output to
///    the client.
///
/// [LegacyBuildEndpoint] runs steps 4 to 6 for `POST /build?version=2`. [StepCache] lists and prunes the build
/// cache.
///
/// **Invariant:** nothing is built here: only `builder/dockerfile` interprets a Dockerfile.
@NullMarked
package io.panal.builder.buildkit;

import org.jspecify.annotations.NullMarked;
