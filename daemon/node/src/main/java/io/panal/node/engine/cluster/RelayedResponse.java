package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.text.Printable;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.ParsedResponse;
import io.panal.node.engine.formats.LogFrames;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/// Validates another node's response to a relayed request, because that node may be compromised.
///
/// This manager writes the client's response, so no unexpected status, media type or header can reach the client.
///
/// @param action the last segment of the request's path
record RelayedResponse(ParsedResponse response, String action) {
    /// The HTTP error codes that are passed on from another node to the client.
    private static final Set<Integer> ERROR_STATUSES = Set.of(400, 403, 404, 409, 413, 500, 501, 503);
    /// The response header with a file's metadata for `docker cp`.
    private static final String PATH_STAT_HEADER = "X-Docker-Container-Path-Stat";
    /// The size limit for another node's JSON response.
    private static final int JSON_BYTES_MAX = 4 << 20;
    /// The size of a frame header in Docker's multiplexed stdout and stderr stream.
    private static final int FRAME_HEADER_BYTES = 8;
    /// The position of the payload length in the header of a Docker stream frame.
    private static final int FRAME_LENGTH_OFFSET = 4;
    /// Limits a frame of a multiplexed stream, because clients allocate the announced length. Legitimate frames
    /// have at most 64 KiB.
    private static final int FRAME_BYTES_MAX = 1 << 20;

    /// Verifies that the status, media type and headers are valid for the request.
    ///
    /// @throws HttpRefusal with the node's message, if the node rejected the request
    /// @throws IOException if the response does not fit the request
    void validate() throws IOException {
        int status = response.status();
        if (ERROR_STATUSES.contains(status)) {
            byte[] body = body();
            String reason =
                    body.length == 0 ? "" : parseJson(body).path("message").asString("");
            throw new HttpRefusal(status, Printable.lines("%.4096s".formatted(reason)));
        }
        Set<String> types = switch (action) {
            case "logs", "attach" -> Set.of(LogFrames.RAW, LogFrames.MULTIPLEXED);
            case "start" -> Set.of("", LogFrames.RAW, LogFrames.MULTIPLEXED);
            case "forward" -> Set.of(LogFrames.RAW);
            case "archive" -> Set.of("", "application/x-tar");
            case "export" -> Set.of("application/octet-stream");
            case "resize" -> Set.of("");
            default -> Set.of(Exchange.JSON);
        };
        boolean isKnown = status == (action.equals("exec") ? 201 : 200) || (status == 101 && isDuplex());
        if (!isKnown
                || !types.contains(contentType())
                || !response.header(PATH_STAT_HEADER).matches("[A-Za-z0-9+/=]*")) {
            throw new IOException("its response with status %d does not fit the request".formatted(status));
        }
    }

    String contentType() {
        return response.header("Content-Type");
    }

    /// Returns whether the connection now carries the streams of an attach, an exec or a forwarded port.
    boolean isDuplex() {
        return Set.of("attach", "start", "forward").contains(action)
                && !contentType().isEmpty();
    }

    /// Parses the JSON response and validates the `Id` field, which clients use in later requests to this manager.
    ///
    /// @param idPattern the regular expression that the ID must match
    ObjectNode readObjectWithId(String idPattern) throws IOException {
        ObjectNode object = parseJson(body());
        // Go ignores the case of names.
        if (!object.path("Id").asString("").matches(idPattern)
                || object.propertyNames().stream()
                                .filter("Id"::equalsIgnoreCase)
                                .count()
                        > 1) {
            throw new IOException("its response names something else");
        }
        return object;
    }

    /// Reads the whole response body, and fails above 4 MiB.
    private byte[] body() throws IOException {
        byte[] body = response.readNBytes(JSON_BYTES_MAX + 1);
        if (body.length > JSON_BYTES_MAX) {
            throw new IOException("its response is longer than %d MiB".formatted(JSON_BYTES_MAX >> 20));
        }
        return body;
    }

    private static ObjectNode parseJson(byte[] body) throws IOException {
        try {
            return Codec.JSON.readLimited(body, ObjectNode.class);
        } catch (Codec.Malformed malformed) {
            throw new IOException("its response is no JSON object of a usual size", malformed);
        }
    }

    /// Sends the node's response to a client whose connection is not upgraded.
    void forwardTo(Exchange client) throws IOException {
        if (action.equals("archive") && !response.header(PATH_STAT_HEADER).isEmpty()) {
            client.responseHeader(PATH_STAT_HEADER, response.header(PATH_STAT_HEADER));
        }
        if (contentType().isEmpty()) {
            client.respondEmpty(200);
        } else if (contentType().equals(LogFrames.MULTIPLEXED)) {
            copy(client.streamMessages(200, contentType()));
        } else {
            copy(client.stream(200, contentType()));
        }
    }

    /// Copies the response body to the client. [LogFrames] are copied only whole, so that an error frame can
    /// follow if the node disconnects.
    void copy(OutputStream client) throws IOException {
        boolean isFramed = contentType().equals(LogFrames.MULTIPLEXED);
        byte[] piece = new byte[isFramed ? 0 : 32 << 10];
        while (isFramed ? copyFrame(response, client) : copyChunk(piece, client)) {
            if (response.available() == 0) {
                client.flush();
            }
        }
    }

    /// Copies the next bytes of the response to the client, and returns false at EOF.
    private boolean copyChunk(byte[] buffer, OutputStream client) throws IOException {
        int count = response.read(buffer);
        client.write(buffer, 0, Math.max(count, 0));
        return count >= 0;
    }

    /// Copies a whole stdout or stderr frame to the client, and returns false at EOF.
    private static boolean copyFrame(InputStream node, OutputStream client) throws IOException {
        byte[] header = node.readNBytes(FRAME_HEADER_BYTES);
        if (header.length == 0) {
            return false;
        }
        int length =
                header.length < FRAME_HEADER_BYTES ? 1 : ByteBuffer.wrap(header).getInt(FRAME_LENGTH_OFFSET);
        if (length < 0 || length > FRAME_BYTES_MAX) {
            throw new IOException("it sent a frame of %s bytes".formatted(Integer.toUnsignedString(length)));
        }
        byte[] frame = Arrays.copyOf(header, FRAME_HEADER_BYTES + length);
        if (node.readNBytes(frame, FRAME_HEADER_BYTES, length) < length) {
            throw new EOFException("its response ended within a frame");
        }
        client.write(frame);
        return true;
    }
}
