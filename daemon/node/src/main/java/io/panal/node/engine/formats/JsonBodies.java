package io.panal.node.engine.formats;

import io.panal.api.codec.Codec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.FieldNames;
import io.panal.api.request.SyntaxErrors;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.HostRequests;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterators;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reads JSON request bodies and writes JSON responses.
public final class JsonBodies {
    /// Limits how much of a JSON array is buffered for a response. A larger array is streamed.
    private static final int BUFFERED_BYTES = 64 << 10;
    /// The number of array elements that a thread streams before yielding the CPU.
    private static final int ELEMENTS_PER_YIELD = 500;
    /// The closing bracket and newline of a JSON array response.
    private static final byte[] LIST_END = {']', '\n'};

    private JsonBodies() {}

    /// Returns a new, empty JSON object.
    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /// Responds with a value as one line of JSON. A successful response is reduced to the part that the calling
    /// user may see.
    ///
    /// @throws HttpRefusal with status 404 if the value is hidden from the user
    public static void respondJson(Call call, int status, Object value) throws IOException {
        byte[] json = Codec.JSON.write(
                status >= 300
                        ? value
                        : Caller.filterResponse(value).orElseThrow(() -> new HttpRefusal(404, "not found")));
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        send(call, status, line);
    }

    /// Sends serialized JSON. A large response to a user's `GET` is streamed, so that the memory stays charged to
    /// the user until the client has read the response.
    private static void send(Call call, int status, byte[] json) throws IOException {
        // The response to a change must not fail after the change was made.
        if (call.exchange().method().equals("GET") && Caller.chargeDocument(json.length)) {
            try (OutputStream out = call.exchange().stream(status, Exchange.JSON)) {
                out.write(json);
            }
        } else {
            call.exchange().respondJson(status, json);
        }
    }

    /// Responds with a status code and no body.
    public static void respondEmpty(Call call, int status) throws IOException {
        call.exchange().respondEmpty(status);
    }

    /// Sends a result of the cluster API as the HTTP response, with a JSON body if the result has a body.
    public static void respond(Call call, ApiResult.HttpResult response) throws IOException {
        Optional<JsonNode> body = response.body();
        if (body.isPresent()) {
            respondJson(call, response.status(), body.get());
        } else {
            respondEmpty(call, response.status());
        }
    }

    /// Responds with a JSON array of the elements that the calling user may see. A long array is streamed while
    /// the elements are created, as fast as the client reads.
    @SuppressWarnings("ThreadPriorityCheck") // yielding is defined for virtual threads
    public static void respondArray(Call call, Iterator<? extends JsonNode> all) throws IOException {
        Iterator<? extends JsonNode> elements = StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, 0), false)
                .filter(element -> Caller.filterResponse(element).isPresent())
                .iterator();
        var first = new ByteArrayOutputStream();
        first.write('[');
        while (elements.hasNext() && first.size() < BUFFERED_BYTES) {
            writeNext(elements, first);
        }
        if (!elements.hasNext()) {
            first.write(LIST_END);
            send(call, 200, first.toByteArray());
            return;
        }
        try (OutputStream out = call.exchange().stream(200, Exchange.JSON)) {
            first.writeTo(out);
            for (long count = 1; elements.hasNext(); count++) {
                writeNext(elements, out);
                if (count % ELEMENTS_PER_YIELD == 0) {
                    // Java does not preempt virtual threads, and the threads that receive heartbeats share the
                    // same few carrier threads.
                    Thread.yield();
                }
            }
            out.write(LIST_END);
        }
    }

    /// Converts an object to an element of a JSON array response.
    public interface ElementMapper<T> {
        /// Returns the JSON array element that represents `source`.
        JsonNode toJson(T source) throws IOException;
    }

    /// Responds with a JSON array that has one element for each source. Only one element is in memory at a time.
    public static <T> void respondArray(Call call, List<T> sources, ElementMapper<T> element) throws IOException {
        try {
            respondArray(
                    call,
                    sources.stream()
                            .map(source -> {
                                try {
                                    return element.toJson(source);
                                } catch (IOException failed) {
                                    throw new UncheckedIOException(failed);
                                }
                            })
                            .iterator());
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
    }

    /// Serializes the next array element, followed by a comma if more elements remain.
    private static void writeNext(Iterator<? extends JsonNode> elements, OutputStream to) throws IOException {
        byte[] json = Codec.JSON.write(elements.next());
        boolean _ = Caller.chargeDocument(json.length);
        to.write(json);
        if (elements.hasNext()) {
            to.write(',');
        }
    }

    /// Returns the request body as a string.
    ///
    /// @throws HttpRefusal with status 400 if the body declares a content type other than JSON
    public static String readString(Call call) throws IOException {
        String type = call.exchange().header("Content-Type").orElse("");
        byte[] body = call.exchange().bodyBytes();
        Caller.requireSmall(body);
        String media = type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        if (body.length > 0 && !media.isEmpty() && !media.equals(Exchange.JSON)) {
            throw new HttpRefusal(
                    400, "unsupported Content-Type header (%s): must be 'application/json'".formatted(type));
        }
        return new String(body, StandardCharsets.UTF_8);
    }

    /// Parses the JSON request body into a record.
    ///
    /// @throws ApiRefusal if a field is not supported or has the wrong type
    public static <T extends Record> T read(Call call, Class<T> type) throws IOException {
        return HostRequests.read(readString(call), type).body();
    }

    /// Parses the request body into a JSON object with case-insensitive field names. An empty body and `null`
    /// count as `{}`.
    ///
    /// @throws HttpRefusal with status 400 if the body is not a valid JSON object
    public static ObjectNode body(Call call) throws IOException {
        String text = readString(call);
        if (text.isBlank()) {
            return object();
        }
        Optional<String> syntaxError = SyntaxErrors.find(text);
        if (syntaxError.isPresent()) {
            throw new HttpRefusal(400, "invalid JSON: " + syntaxError.get());
        }
        JsonNode tree = FieldNames.parse(text);
        if (!tree.isObject() && !tree.isNull()) {
            throw new HttpRefusal(400, "the body must be a JSON object");
        }
        return FieldNames.caseInsensitive(tree);
    }
}
