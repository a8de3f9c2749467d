package io.panal.builder.buildkit;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.panal.core.text.Printable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Converts failures to the form that BuildKit's clients read.
final class Failures {
    private static final Logger LOG = System.getLogger(Failures.class.getName());
    /// Type of the detail whose lines the client prints. Source: BuildKit's `solver/errdefs`.
    private static final String SOURCE_TYPE_URL = "github.com/moby/buildkit/errdefs.Source+json";

    private Failures() {}

    /// Lines of a file, counted from one.
    record SourceRange(String file, String text, int first, int last) {
        SourceRange {
            text = Printable.withoutLogins(text);
        }
    }

    /// A message as a client may print it.
    static String sanitize(String message) {
        return Printable.lines(Printable.withoutLogins(message));
    }

    /// A failure at these lines of the user's Dockerfile.
    static StatusRuntimeException statusAt(SourceRange lines, String message) {
        ObjectNode source = JsonMapper.shared().createObjectNode();
        source.putObject("info")
                .put("filename", lines.file())
                .put("data", Base64.getEncoder().encodeToString(lines.text().getBytes(StandardCharsets.UTF_8)))
                .put("language", "Dockerfile");
        ObjectNode range = source.putArray("ranges").addObject();
        range.putObject("start").put("line", lines.first());
        range.putObject("end").put("line", lines.last());
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.UNKNOWN.value())
                .setMessage(sanitize(message))
                .addDetails(Any.newBuilder()
                        .setTypeUrl(SOURCE_TYPE_URL)
                        .setValue(ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(source))))
                .build());
    }

    /// Converts a failure to the status that ends a call.
    static RuntimeException toStatus(Exception failure) {
        return switch (failure) {
            case StatusRuntimeException known -> known;
            case InterruptedException _ -> cancellationStatus();
            case InterruptedIOException _ -> cancellationStatus();
            case IOException ioFailure ->
                Status.UNKNOWN
                        .withDescription(sanitize(String.valueOf(ioFailure.getMessage())))
                        .asRuntimeException();
            default -> {
                LOG.log(Level.ERROR, "BuildKit request failed", failure);
                yield Status.INTERNAL
                        .withDescription("internal error, see the daemon's log: "
                                + failure.getClass().getSimpleName())
                        .asRuntimeException();
            }
        };
    }

    private static StatusRuntimeException cancellationStatus() {
        return Status.CANCELLED.withDescription("context canceled").asRuntimeException();
    }

    /// Converts a failed call to the client.
    static IOException toIoException(StatusRuntimeException failure) {
        return new IOException(failure.getStatus().getDescription(), failure);
    }
}
