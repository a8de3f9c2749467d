package io.panal.builder.buildkit;

import io.grpc.protobuf.StatusProto;
import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.gateway.Result;
import io.panal.buildkit.gateway.ReturnRequest;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the state of one BuildKit build, in which the client requests images and finally selects an image as the
/// result.
final class BuildJob {
    /// The ID of the client's BuildKit session; empty if there is no session.
    private final String session;
    /// Allows `RUN` commands to use this host's network.
    private final boolean hasHostNetwork;
    private final BuildProgress progress = new BuildProgress();
    /// The images built so far, by the result ID that the client received.
    private final Map<String, StoredImage> results = new ConcurrentHashMap<>();
    /// Holds the client's final `Return` message, which selects the build's result, for [#awaitResult].
    private final BlockingQueue<ReturnRequest> returnRequest = new ArrayBlockingQueue<>(1);
    /// The reason why the build was rejected, if any. All further requests for the build fail with this exception.
    private volatile Optional<BuildException> refusal = Optional.empty();

    /// Creates a build without results.
    ///
    /// @param session the ID of the client's session; empty if there is no session
    /// @param hasHostNetwork whether commands may use this host's network
    BuildJob(String session, boolean hasHostNetwork) {
        this.session = session;
        this.hasHostNetwork = hasHostNetwork;
    }

    /// Returns whether `RUN` commands may use this host's network.
    boolean hasHostNetwork() {
        return hasHostNetwork;
    }

    /// Makes the client's further requests for this build fail immediately. Otherwise the requests would wait for
    /// a session that the client has abandoned.
    void refuse(BuildException reason) {
        refusal = Optional.of(reason);
    }

    /// Checks that the build was not rejected, and returns this job. For a rejected build, throws the exception
    /// that was passed to [#refuse].
    BuildJob requireAccepted() throws BuildException {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        return this;
    }

    /// Returns this build's client session, waiting for the client to connect. A build without a session gets an
    /// empty placeholder.
    BuildSession session(AwaitedObjects<BuildSession> sessions) throws InterruptedException {
        return session.isEmpty() ? BuildSession.none() : sessions.require(session);
    }

    BuildProgress progress() {
        return progress;
    }

    /// Registers a built image, and returns the ID by which the client refers to the image.
    String addResult(StoredImage image) {
        String id = UUID.randomUUID().toString();
        results.put(id, image);
        return id;
    }

    /// Returns the built image that [#addResult] registered under this ID, or throws if the ID is unknown.
    StoredImage result(String id) throws IOException {
        StoredImage image = results.get(id);
        if (image == null) {
            throw new BuildException("no such result of this build: " + id);
        }
        return image;
    }

    /// Passes the client's final `Return` message, which selects the build's result, to [#awaitResult].
    void onReturn(ReturnRequest last) {
        boolean _ = returnRequest.offer(last);
    }

    /// Waits for the client's final `Return` message, and returns the image that the message selects.
    ///
    /// @return empty if the client requested no image
    /// @throws io.grpc.StatusRuntimeException if the message contains a failure, which the client has already
    ///     received
    Optional<StoredImage> awaitResult() throws IOException, InterruptedException {
        ReturnRequest last = returnRequest.take();
        if (last.hasError()) {
            throw StatusProto.toStatusRuntimeException(last.getError());
        }
        Result result = last.getResult();
        return switch (result.getResultCase()) {
            case REF -> image(result.getRef().getId());
            case REFDEPRECATED -> image(result.getRefDeprecated());
            case REFS -> throw UnsupportedFeatures.requiresBuildkit("a result that the client has joined itself");
            case RESULT_NOT_SET -> Optional.empty();
        };
    }

    /// Returns the built image with this result ID; empty for an empty ID.
    private Optional<StoredImage> image(String id) throws IOException {
        return id.isEmpty() ? Optional.empty() : Optional.of(result(id));
    }
}
