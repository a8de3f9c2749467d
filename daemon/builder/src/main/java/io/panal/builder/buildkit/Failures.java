package io.panal.builder.buildkit;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.panal.api.text.Printable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Converts between exceptions and the gRPC statuses that BuildKit's clients use.
final class Failures {
    private static final Logger LOG = System.getLogger(Failures.class.getName());
    /// The type URL of the error detail from which the client prints the failed Dockerfile lines. Source:
    /// BuildKit's `solver/errdefs`.
    private static final String SOURCE_TYPE_URL = "github.com/moby/buildkit/errdefs.Source+json";

    private Failures() {}

    /// An inclusive, 1-based range of lines in a Dockerfile, with the file's name and full text.
    record SourceRange(String file, String text, int first, int last) {
        SourceRange {
            text = Printable.withoutLogins(text);
        }
    }

    /// Returns a message that is safe for a client to print, without URL credentials or control characters.
    static String sanitize(String message) {
        return Printable.lines(Printable.withoutLogins(message));
    }

    /// Returns a gRPC error that makes the client print these Dockerfile lines with the message.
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

    /// Converts an exception to the gRPC status that ends a call. Unexpected exceptions are logged and become
    /// `INTERNAL`.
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

    /// Wraps the failure of a gRPC call to the client, keeping the client's error message.
    static IOException toIoException(StatusRuntimeException failure) {
        return new IOException(failure.getStatus().getDescription(), failure);
    }
}
