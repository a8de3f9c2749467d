package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestBody;
import io.panal.compose.stack.ImageBuild;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends a build request with its context: as a delta if the daemon stores contexts, and otherwise whole.
///
/// @param query the query of the build request, beginning with `?`
/// @param headers the additional header lines of the build request, each ending with CRLF
/// @param progress the receiver of a line about each upload
record ContextSender(EngineClient engine, String query, String headers, Consumer<String> progress) {
    /// The number of deltas after which the whole context is sent, because other deployments keep replacing the
    /// stored context.
    private static final int DELTAS_MAX = 2;

    /// Uploads the context of a build, and returns the build's output as JSON lines.
    InputStream send(ImageBuild build, Selection selection, Instant now) throws IOException {
        if (build.isRemote()) {
            return engine.upload(Operation.BUILD.pattern() + query, headers, new RequestBody(0, _ -> {}));
        }
        Optional<ContextListing> stored = fetchListing();
        BuildContext context = BuildContext.scan(build, selection, now);
        for (int attempt = 1; stored.isPresent(); attempt++) {
            ContextDelta delta = ContextUpload.compare(context, stored.get());
            try {
                return post(
                        ContextDelta.MEDIA_TYPE,
                        context,
                        new RequestBody(delta.sentBytes(), out -> ContextUpload.write(context, delta, out)));
            } catch (RefusedException refused) {
                if (refused.status() != ContextDelta.STALE_STATUS || attempt > DELTAS_MAX) {
                    throw refused;
                }
            }
            stored = attempt < DELTAS_MAX ? fetchListing() : Optional.of(ContextListing.EMPTY);
        }
        return post("application/x-tar", context, new RequestBody(context.sizeBytes(), context::writeArchive));
    }

    /// Returns the daemon's stored files; empty if the daemon stores no contexts, as Docker, or if
    /// the daemon refuses. The build request then reports any reason that also applies to the build.
    private Optional<ContextListing> fetchListing() throws IOException {
        try {
            Optional<byte[]> body =
                    engine.postForBytes(Operation.BUILD_CONTEXT.pattern() + query, ContextListing.MEDIA_TYPE);
            return body.isEmpty()
                    ? Optional.empty()
                    : Optional.of(ContextListing.read(new DataInputStream(new ByteArrayInputStream(body.get()))));
        } catch (RefusedException _) {
            return Optional.empty();
        }
    }

    private InputStream post(String mediaType, BuildContext context, RequestBody body) throws IOException {
        InputStream output =
                engine.upload(Operation.BUILD.pattern() + query, "Content-Type: " + mediaType + "\r\n" + headers, body);
        // Printed only now, because the command's output may be redirected to a file of the context.
        progress.accept("Uploaded %s of the build context's %s"
                .formatted(Sizes.decimal(body.estimatedBytes()), Sizes.decimal(context.sizeBytes())));
        return output;
    }
}
