package io.panal.web.http;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/// Parses JSON request bodies into records and serializes responses, using the component names as field names.
public final class JsonRecords {
    /// The web server's JSON mapper, which rejects unknown fields and writes times in ISO 8601.
    public static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .build();

    private JsonRecords() {}

    /// Parses the request's JSON body as `type`. An empty body counts as an empty object.
    ///
    /// @throws HttpRefusal 400 if the body is malformed or has an unknown field
    public static <T> T read(Exchange exchange, Class<T> type) throws IOException {
        byte[] bytes = exchange.bodyBytes();
        try {
            T value = JSON.readValue(bytes.length == 0 ? new byte[] {'{', '}'} : bytes, type);
            if (value == null) {
                throw new HttpRefusal(400, "the body is null, but must be an object");
            }
            return value;
        } catch (UnrecognizedPropertyException unknown) {
            throw new HttpRefusal(400, "unknown field \"%s\"".formatted(unknown.getPropertyName()));
        } catch (JacksonException wrong) {
            throw new HttpRefusal(400, "invalid body: " + wrong.getOriginalMessage());
        }
    }

    /// Sends `value` as a JSON response with the HTTP status code `status`.
    public static void respond(Exchange exchange, int status, Object value) throws IOException {
        exchange.respondJson(status, JSON.writeValueAsBytes(value));
    }
}
