package io.panal.client.json;

import io.panal.api.codec.JsonTrees;
import io.panal.api.codec.JsonWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Reads and writes JSON trees: `Map`, `List`, `String`, `Long`, `Double`, `Boolean`, null.
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    /// Parses a JSON document into a tree.
    ///
    /// @throws IOException if the input is not JSON
    public static @Nullable Object read(byte[] text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            return JsonTrees.readValue(parser);
        } catch (JacksonException unreadable) {
            throw new IOException(unreadable.getOriginalMessage(), unreadable);
        }
    }

    /// Reads a JSON array to the stream's end, and converts each object before it reads the next one.
    ///
    /// @throws IOException if the input is not JSON
    public static <T> List<T> readList(InputStream stream, Function<JsonObject, T> convert) throws IOException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), stream)) {
            List<T> elements = new ArrayList<>();
            boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
            while (isArray && parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(convert.apply(JsonObject.of(JsonTrees.readValue(parser))));
            }
            stream.transferTo(OutputStream.nullOutputStream());
            return elements;
        } catch (JacksonException unreadable) {
            throw new IOException(unreadable.getOriginalMessage(), unreadable);
        }
    }

    /// Reads a stream of JSON values, such as events, one at a time. Waits for the first bytes.
    public static Sequence sequence(InputStream stream) throws IOException {
        try {
            return new Sequence(FACTORY.createParser(ObjectReadContext.empty(), stream));
        } catch (JacksonException unreadable) {
            throw new IOException(unreadable.getOriginalMessage(), unreadable);
        }
    }

    /// A reader for consecutive JSON values in a stream.
    public static final class Sequence implements AutoCloseable {
        /// The streaming parser from which consecutive JSON values are read.
        private final JsonParser parser;

        private Sequence(JsonParser parser) {
            this.parser = parser;
        }

        /// Reads the next JSON value, blocking until the value is complete.
        ///
        /// @return null at the end of the stream
        /// @throws IOException if the input is not JSON
        public @Nullable Object next() throws IOException {
            try {
                return parser.nextToken() == null ? null : JsonTrees.readValue(parser);
            } catch (JacksonException unreadable) {
                throw new IOException(unreadable.getOriginalMessage(), unreadable);
            }
        }

        @Override
        public void close() {
            parser.close();
        }
    }

    /// Serializes a tree on one line without spaces, like Go's `json.Marshal`.
    public static String compact(@Nullable Object value) {
        return new JsonWriter("", true).write(value);
    }

    /// Serializes a tree like [#compact(Object)], but without escaping `<`, `>` and `&`.
    public static String plain(@Nullable Object value) {
        return new JsonWriter("", false).write(value);
    }

    /// Serializes a tree on several lines with this indentation, like Go's `json.MarshalIndent`.
    public static String prettyPrint(@Nullable Object value, String indentation) {
        return new JsonWriter(indentation, true).write(value);
    }
}
