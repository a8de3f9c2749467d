/// BuildKit's protocol, which `docker build` and `docker compose build` speak to the engine through the buildx
/// plugin. Start at [Buildkit], then [Frontend].
///
/// The client is a gRPC client on one connection (`/grpc`) and a gRPC server on another (`/session`), which provides
/// files, credentials, secrets and its ssh agent.
///
/// **Invariant:** nothing is built here: only `builder/dockerfile` knows what a Dockerfile means.
@NullMarked
package io.panal.builder.buildkit;

import org.jspecify.annotations.NullMarked;
