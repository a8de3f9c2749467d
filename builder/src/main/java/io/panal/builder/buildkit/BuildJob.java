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

/// One build as its client sees it: the client requests images, and finally names one of them as the result.
final class BuildJob {
    private final String session;
    private final boolean hasHostNetwork;
    private final BuildProgress progress = new BuildProgress();
    private final Map<String, StoredImage> results = new ConcurrentHashMap<>();
    private final BlockingQueue<ReturnRequest> returnRequest = new ArrayBlockingQueue<>(1);
    private volatile Optional<BuildException> refusal = Optional.empty();

    /// @param session        id of the client's session; empty if it has none
    /// @param hasHostNetwork whether commands may use this host's network
    BuildJob(String session, boolean hasHostNetwork) {
        this.session = session;
        this.hasHostNetwork = hasHostNetwork;
    }

    boolean hasHostNetwork() {
        return hasHostNetwork;
    }

    /// Makes the client's further requests fail at once. They would wait for a session that it has given up.
    void refuse(BuildException reason) {
        refusal = Optional.of(reason);
    }

    BuildJob requireAccepted() throws BuildException {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        return this;
    }

    BuildSession session(AwaitedObjects<BuildSession> sessions) throws InterruptedException {
        return session.isEmpty() ? BuildSession.none() : sessions.require(session);
    }

    BuildProgress progress() {
        return progress;
    }

    /// @return id by which the client refers to the image
    String addResult(StoredImage image) {
        String id = UUID.randomUUID().toString();
        results.put(id, image);
        return id;
    }

    StoredImage result(String id) throws IOException {
        StoredImage image = results.get(id);
        if (image == null) {
            throw new BuildException("no such result of this build: " + id);
        }
        return image;
    }

    /// Handles the client's final message.
    void onReturn(ReturnRequest last) {
        boolean _ = returnRequest.offer(last);
    }

    /// Waits for the client's final message.
    ///
    /// @return empty if the client wanted no image
    /// @throws io.grpc.StatusRuntimeException the failure that the client has already received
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

    private Optional<StoredImage> image(String id) throws IOException {
        return id.isEmpty() ? Optional.empty() : Optional.of(result(id));
    }
}
