package io.panal.client.engine;

import io.panal.api.request.Operation;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.InfoView;
import io.panal.client.view.ReleasesView;
import io.panal.client.view.ResultView;
import io.panal.client.view.SwarmView;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client for the Docker Engine API of one daemon. Error responses are thrown as [RefusedException].
public final class EngineClient implements AutoCloseable {
    /// The newest supported API version. With an older daemon, the client uses the daemon's version.
    public static final String NEWEST = "1.50";

    /// The body of a request without content.
    private static final byte[] EMPTY = new byte[0];

    /// Creates additional connections to the daemon, for streams and parallel requests.
    private final Supplier<EngineTransport> dial;
    /// The keep-alive connection for all requests except streams.
    private final EngineTransport connection;
    /// The API version that the caller fixed; empty to negotiate with the daemon.
    private final String requestedVersion;
    /// The API version in use; empty until the first request.
    private String version = "";
    /// Records whether the last response came from Panal's daemon rather than Docker's.
    private boolean isPanal;

    /// A request that gets a dedicated connection.
    private interface StreamRequest {
        Response send(EngineTransport dialed) throws IOException;
    }

    /// Creates a client without sending a request.
    ///
    /// @param dial the factory for connections to the daemon
    /// @param desiredVersion the API version to use; empty to negotiate with the daemon
    public EngineClient(Supplier<EngineTransport> dial, String desiredVersion) {
        this.dial = dial;
        this.connection = dial.get();
        this.requestedVersion = desiredVersion;
    }

    /// Returns a client with a separate connection to the same daemon, using an already negotiated API version.
    EngineClient withNewConnection(String agreedVersion) {
        return new EngineClient(dial, agreedVersion);
    }

    /// Starts to connect in the background, for a command that has other work before its first request.
    public void connectEarly() {
        connection.connectEarly();
    }

    /// Returns the API version in use, such as `1.41`, negotiating on the first call.
    public String version() throws IOException {
        if (version.isEmpty()) {
            version = requestedVersion.isEmpty() ? negotiateVersion() : requestedVersion;
        }
        return version;
    }

    /// Returns whether the negotiated API version is `other` or newer.
    public boolean isAtLeast(String other) throws IOException {
        return versionOrdinal(version()) >= versionOrdinal(other);
    }

    private String negotiateVersion() throws IOException {
        Response response = connection.send("HEAD", Operation.SYSTEM_PING_HEAD.pattern(), "", EMPTY);
        response.bytes();
        isPanal = response.header("server").startsWith("Panal/");
        String offered = response.header("api-version");
        return offered.isEmpty() || versionOrdinal(offered) > versionOrdinal(NEWEST) ? NEWEST : offered;
    }

    /// Converts an API version such as `1.41` to a comparable number; zero if malformed.
    private static int versionOrdinal(String version) {
        int dot = version.indexOf('.');
        try {
            return Integer.parseInt(version.substring(0, Math.max(dot, 0))) * 1000
                    + Integer.parseInt(version.substring(dot + 1));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// Fetches what the daemon knows about itself and its host.
    public InfoView info() throws IOException {
        return new InfoView(get(Operation.SYSTEM_INFO));
    }

    /// Fetches the swarm's settings from a manager.
    public SwarmView swarm() throws IOException {
        return new SwarmView(get(Operation.SWARM_INSPECT));
    }

    /// Fetches the key that unlocks a restarted manager; empty unless the swarm is autolocked.
    public String unlockKey() throws IOException {
        return get(Operation.SWARM_UNLOCK_KEY).text("UnlockKey");
    }

    /// Fetches a stack's releases.
    public ReleasesView releases(String stack) throws IOException {
        return new ReleasesView(get(Operation.STACK_RELEASES, stack));
    }

    /// Sends a GET request without parameters, and returns the JSON object.
    public JsonObject get(Operation operation) throws IOException {
        return get(RequestPath.of(operation));
    }

    /// Fetches the object with this name or ID.
    public JsonObject get(Operation operation, String object) throws IOException {
        return get(RequestPath.of(operation, object));
    }

    /// Sends a GET request, and returns the JSON object.
    ///
    /// @throws RefusedException if the daemon responds with an error
    public JsonObject get(RequestPath path) throws IOException {
        return JsonObject.of(json(send("GET", path, "", EMPTY)));
    }

    /// Sends a GET request with extra headers, and returns the JSON object.
    ///
    /// @param headers the additional header lines, each ending with CRLF
    public JsonObject get(RequestPath path, String headers) throws IOException {
        return JsonObject.of(json(send("GET", path, headers, EMPTY)));
    }

    /// Sends a GET request without parameters, and returns the objects of the JSON array.
    public List<JsonObject> list(Operation operation) throws IOException {
        return list(RequestPath.of(operation));
    }

    /// Sends a GET request, and returns the objects of the JSON array.
    public List<JsonObject> list(RequestPath path) throws IOException {
        return JsonObject.list(json(send("GET", path, "", EMPTY)));
    }

    /// Posts a JSON body, or no body for null, to a path without parameters, and returns the response object.
    public ResultView post(Operation operation, @Nullable Object body) throws IOException {
        return post(RequestPath.of(operation), body);
    }

    /// Posts a JSON body, or no body for null, and returns the response object. An empty response yields an empty
    /// object.
    public ResultView post(RequestPath path, @Nullable Object body) throws IOException {
        return post(path, body, "");
    }

    /// Posts a JSON body with extra headers, and returns the response object.
    ///
    /// @param headers the additional header lines, each ending with CRLF
    public ResultView post(RequestPath path, @Nullable Object body, String headers) throws IOException {
        if (body == null) {
            return new ResultView(JsonObject.of(json(send("POST", path, headers, EMPTY))));
        }
        byte[] bytes = Json.compact(body).getBytes(StandardCharsets.UTF_8);
        return new ResultView(
                JsonObject.of(json(send("POST", path, "Content-Type: application/json\r\n" + headers, bytes))));
    }

    /// Posts a JSON body, and returns a response that is a JSON string, such as a node's ID.
    public String postText(Operation operation, Object body) throws IOException {
        byte[] bytes = Json.compact(body).getBytes(StandardCharsets.UTF_8);
        return json(send("POST", RequestPath.of(operation), "Content-Type: application/json\r\n", bytes))
                        instanceof String text
                ? text
                : "";
    }

    /// Sends a DELETE request to a path without an object or parameters.
    public void delete(Operation operation) throws IOException {
        delete(RequestPath.of(operation));
    }

    /// Deletes the object with this name or ID.
    public void delete(Operation operation, String object) throws IOException {
        delete(RequestPath.of(operation, object));
    }

    /// Sends a DELETE request, and discards the response body.
    ///
    /// @throws RefusedException if the daemon responds with an error
    public void delete(RequestPath path) throws IOException {
        send("DELETE", path, "", EMPTY).bytes();
    }

    /// Sends a GET request on a dedicated connection, and returns the unbounded response body. Closing the stream
    /// closes the connection.
    public InputStream stream(RequestPath path) throws IOException {
        return openStream(dialed -> dialed.send("GET", "/v" + version() + path, "", EMPTY));
    }

    /// Posts a streamed body on a dedicated connection, and returns the response like [#stream(RequestPath)].
    ///
    /// @param length the length of the body in bytes; negative if unknown
    public InputStream stream(RequestPath path, String headers, InputStream body, long length) throws IOException {
        return openStream(
                dialed -> dialed.send(path.operation().method(), "/v" + version() + path, headers, body, length));
    }

    /// Posts a request without a body, and returns the response's body; empty if that has another content type.
    ///
    /// @param target the path and query, without the API version
    public Optional<byte[]> postForBytes(String target, String mediaType) throws IOException {
        Response response = requireSuccess(connection.send("POST", "/v" + version() + target, "", EMPTY));
        byte[] body = response.bytes();
        return response.header("content-type").equals(mediaType) ? Optional.of(body) : Optional.empty();
    }

    /// Posts a body that is produced while it is sent, and returns the response's body, which the caller must
    /// read to the end before the next request.
    ///
    /// @param target the path and query, without the API version
    public InputStream upload(String target, String headers, RequestBody body) throws IOException {
        return requireSuccess(connection.upload("/v" + version() + target, headers, body))
                .body();
    }

    /// Sends a request on a new connection, which ends with the returned body, or with a failure.
    private InputStream openStream(StreamRequest request) throws IOException {
        EngineTransport dialed = dial.get();
        InputStream body;
        try {
            body = requireSuccess(request.send(dialed)).body();
        } catch (IOException failed) {
            try (dialed) {
                throw failed;
            }
        }
        return new FilterInputStream(body) {
            @Override
            public void close() throws IOException {
                dialed.close();
            }
        };
    }

    /// Reads and parses the response body; null for an empty body.
    private @Nullable Object json(Response response) throws IOException {
        byte[] bytes = response.body().readNBytes(connection.jsonBytesMax());
        if (response.body().read() >= 0) {
            connection.close();
            throw new RefusedException(413, "this is too much data for the dashboard: use the command `panal`");
        }
        return bytes.length == 0 ? null : Json.read(bytes);
    }

    /// Sends a request with the API version prefix, and throws [RefusedException] for an error status.
    private Response send(String method, RequestPath path, String headers, byte[] body) throws IOException {
        Response response = connection.send(method, "/v" + version() + path, headers, body);
        isPanal = response.header("server").startsWith("Panal/");
        return requireSuccess(response);
    }

    /// Returns whether the daemon is Panal's, and asks it unless a response has shown that.
    public boolean askIsPanal() throws IOException {
        if (version.isEmpty()) {
            String offered = negotiateVersion();
            version = requestedVersion.isEmpty() ? offered : requestedVersion;
        }
        return isPanal;
    }

    /// Returns whether the last response came from Panal's daemon, without sending a request.
    public boolean isPanal() {
        return isPanal;
    }

    /// Returns the response if the status is below 400.
    ///
    /// @throws RefusedException with the daemon's message, for an error status
    public static Response requireSuccess(Response response) throws IOException {
        if (response.status() < 400) {
            return response;
        }
        throw new RefusedException(response.status(), readErrorMessage(response));
    }

    private static String readErrorMessage(Response response) throws IOException {
        byte[] bytes = response.bytes();
        String text = new String(bytes, StandardCharsets.UTF_8).strip();
        if (text.startsWith("{")) {
            return JsonObject.of(Json.read(bytes)).text("message").strip();
        }
        return text.isEmpty() ? "request returned " + response.status() : text;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
