package io.panal.client.engine;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Docker Engine API of one daemon.
public final class EngineClient implements AutoCloseable {
    /// The newest supported version. With an older daemon, the client uses the daemon's version.
    public static final String NEWEST = "1.50";

    private static final byte[] EMPTY = new byte[0];

    private final Supplier<EngineTransport> dial;
    private final EngineTransport connection;
    private final String requestedVersion;
    private String version = "";
    private boolean isPanal;

    /// @param dial connects to the daemon
    /// @param desiredVersion the API version to use; empty to negotiate one with the daemon
    public EngineClient(Supplier<EngineTransport> dial, String desiredVersion) {
        this.dial = dial;
        this.connection = dial.get();
        this.requestedVersion = desiredVersion;
    }

    /// Another connection to the same daemon.
    EngineClient withNewConnection(String agreedVersion) {
        return new EngineClient(dial, agreedVersion);
    }

    /// The negotiated API version, such as `1.41`.
    public String version() throws IOException {
        if (version.isEmpty()) {
            version = requestedVersion.isEmpty() ? negotiateVersion() : requestedVersion;
        }
        return version;
    }

    /// Whether the negotiated version is at least this one.
    public boolean isAtLeast(String other) throws IOException {
        return versionOrdinal(version()) >= versionOrdinal(other);
    }

    private String negotiateVersion() throws IOException {
        Response response = connection.send("HEAD", Operation.SYSTEM_PING_HEAD.pattern(), "", EMPTY);
        response.bytes();
        String offered = response.header("api-version");
        return offered.isEmpty() || versionOrdinal(offered) > versionOrdinal(NEWEST) ? NEWEST : offered;
    }

    private static int versionOrdinal(String version) {
        int dot = version.indexOf('.');
        try {
            return Integer.parseInt(version.substring(0, Math.max(dot, 0))) * 1000
                    + Integer.parseInt(version.substring(dot + 1));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    public JsonObject get(Operation operation) throws IOException {
        return get(RequestPath.of(operation));
    }

    public JsonObject get(Operation operation, String object) throws IOException {
        return get(RequestPath.of(operation, object));
    }

    /// Reads one object.
    public JsonObject get(RequestPath path) throws IOException {
        return JsonObject.of(json(send("GET", path, "", EMPTY)));
    }

    /// @param headers additional header lines, each with its line end
    public JsonObject get(RequestPath path, String headers) throws IOException {
        return JsonObject.of(json(send("GET", path, headers, EMPTY)));
    }

    public List<JsonObject> list(Operation operation) throws IOException {
        return list(RequestPath.of(operation));
    }

    /// Reads a list of objects.
    public List<JsonObject> list(RequestPath path) throws IOException {
        return JsonObject.list(json(send("GET", path, "", EMPTY)));
    }

    public JsonObject post(Operation operation, @Nullable Object body) throws IOException {
        return post(RequestPath.of(operation), body);
    }

    /// Sends JSON and reads an object; an empty answer counts as an empty object.
    public JsonObject post(RequestPath path, @Nullable Object body) throws IOException {
        return post(path, body, "");
    }

    /// @param headers additional header lines, each with its line end
    public JsonObject post(RequestPath path, @Nullable Object body, String headers) throws IOException {
        if (body == null) {
            return JsonObject.of(json(send("POST", path, headers, EMPTY)));
        }
        byte[] bytes = Json.compact(body).getBytes(StandardCharsets.UTF_8);
        return JsonObject.of(json(send("POST", path, "Content-Type: application/json\r\n" + headers, bytes)));
    }

    /// Sends JSON and reads a text, such as a node's id.
    public String postText(Operation operation, Object body) throws IOException {
        byte[] bytes = Json.compact(body).getBytes(StandardCharsets.UTF_8);
        return json(send("POST", RequestPath.of(operation), "Content-Type: application/json\r\n", bytes))
                        instanceof String text
                ? text
                : "";
    }

    public void delete(Operation operation) throws IOException {
        delete(RequestPath.of(operation));
    }

    public void delete(Operation operation, String object) throws IOException {
        delete(RequestPath.of(operation, object));
    }

    public void delete(RequestPath path) throws IOException {
        send("DELETE", path, "", EMPTY).bytes();
    }

    /// Opens an answer of unlimited length, on its own connection.
    public InputStream stream(RequestPath path) throws IOException {
        EngineTransport dialed = dial.get();
        return bodyOf(dialed, dialed.send("GET", "/v" + version() + path, "", EMPTY));
    }

    /// Like [#stream(RequestPath)], for a POST with a streamed body.
    ///
    /// @param length the length of the body in bytes; negative if unknown
    public InputStream stream(RequestPath path, String headers, InputStream body, long length) throws IOException {
        EngineTransport dialed = dial.get();
        return bodyOf(dialed, dialed.send(path.operation().method(), "/v" + version() + path, headers, body, length));
    }

    private static InputStream bodyOf(EngineTransport dialed, Response response) throws IOException {
        return new FilterInputStream(requireSuccess(response).body()) {
            @Override
            public void close() throws IOException {
                dialed.close();
            }
        };
    }

    private static @Nullable Object json(Response response) throws IOException {
        byte[] bytes = response.bytes();
        return bytes.length == 0 ? null : Json.read(bytes);
    }

    private Response send(String method, RequestPath path, String headers, byte[] body) throws IOException {
        Response response = connection.send(method, "/v" + version() + path, headers, body);
        isPanal = response.header("server").startsWith("Panal/");
        return requireSuccess(response);
    }

    /// Whether the last response came from Panal's daemon. It costs no request.
    public boolean isPanal() {
        return isPanal;
    }

    /// @throws RefusedException with the daemon's reason, if the status is an error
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
