package io.panal.api.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.reflect.RecordComponent;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.dataformat.smile.SmileMapper;
import tools.jackson.dataformat.smile.SmileWriteFeature;

/// Serializes records as the Engine API's JSON, or as Smile for the Raft log, snapshots and links between nodes.
///
/// Missing collections and strings are read as empty. Durations are nanoseconds, and instants follow RFC 3339.
/// Numbers and strings are never coerced into each other.
public final class Codec {
    /// The codec for the Engine API's JSON; as in Docker, field names are case-insensitive.
    public static final Codec JSON =
            new Codec(buildMapper(JsonMapper.builder().enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)));

    /// The codec for the compact binary format Smile, with the same field names as in JSON.
    ///
    /// An unpaired surrogate, which JSON can express and UTF-8 cannot, becomes U+FFFD, as in Docker.
    public static final Codec BINARY =
            new Codec(buildMapper(SmileMapper.builder().enable(SmileWriteFeature.LENIENT_UTF_ENCODING)));

    /// Limits the heap that a worker's message may take once deserialized: enough for reports about 8,000 tasks.
    public static final int MEMORY_BYTES_MAX = 16 << 20;

    /// The estimated heap size of a record or map, including the empty values of missing fields.
    private static final int OBJECT_BYTES = 96;

    /// The estimated heap overhead of a string, number, list or map entry, excluding characters.
    private static final int VALUE_BYTES = 48;

    /// The longest property name whose characters are left out of a message's heap estimate. A name this short is
    /// assumed to be a record's field name, which takes no extra heap.
    private static final int FIELD_CHARACTERS_MAX = 32;

    /// Limits the length of a string in a worker's message. An image's label may be this long; decoding takes six
    /// bytes per character.
    private static final int TEXT_CHARACTERS_MAX = 1 << 20;

    /// Converts record component names to the Engine API's field names.
    private static final ApiNamingStrategy SPELLING = new ApiNamingStrategy();

    /// The Jackson mapper for this codec's format, JSON or Smile.
    private final ObjectMapper mapper;
    /// Creates parsers with a string length limit, for untrusted messages from workers.
    private final TokenStreamFactory limitedParserFactory;

    private Codec(ObjectMapper mapper) {
        this.mapper = mapper;
        this.limitedParserFactory = mapper.tokenStreamFactory()
                .rebuild()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(TEXT_CHARACTERS_MAX)
                        .build())
                .build();
    }

    /// Configures a Jackson mapper with Docker's field names, Go's time formats, and no coercion between scalar
    /// types.
    private static <M extends ObjectMapper, B extends MapperBuilder<M, B>> M buildMapper(B builder) {
        JsonSetter.Value empties = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY, Nulls.AS_EMPTY);
        return builder.propertyNamingStrategy(new ApiNamingStrategy())
                .changeDefaultPropertyInclusion(
                        _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
                .withConfigOverride(String.class, override -> override.setNullHandling(empties))
                .withConfigOverride(List.class, override -> override.setNullHandling(empties))
                .withConfigOverride(Map.class, override -> override.setNullHandling(empties))
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .withCoercionConfig(
                        LogicalType.Textual,
                        texts -> texts.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
                .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                // Otherwise each method such as `isLive()` would be stored as a field too.
                .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
                .addModule(new CodecModule()
                        .addSerializer(Duration.class, new DurationSerializer())
                        .addDeserializer(Duration.class, new DurationDeserializer())
                        .addSerializer(double.class, new GoDoubleSerializer())
                        .addSerializer(Double.class, new GoDoubleSerializer())
                        .addSerializer(Instant.class, new Rfc3339Serializer())
                        .addDeserializer(Instant.class, new Rfc3339Deserializer()))
                .build();
    }

    /// Formats an instant as both codecs do: like Go's `time.RFC3339Nano`, without trailing zeros in the fraction.
    public static String formatInstant(Instant moment) {
        return InstantTexts.format(moment);
    }

    /// Returns the serialized field name of a record component, which is the same in both formats.
    public static String nameOf(RecordComponent component) {
        JsonProperty annotation = component.getAccessor().getAnnotation(JsonProperty.class);
        return annotation == null ? SPELLING.translate(component.getName()) : annotation.value();
    }

    /// Returns a writer for streaming values that are too large for a byte array. The caller supplies and closes
    /// the stream.
    public ObjectWriter writer() {
        return mapper.writer().without(StreamWriteFeature.AUTO_CLOSE_TARGET);
    }

    /// Returns a reader for streams that [#writer()] has produced. The caller closes the stream.
    public ObjectReader reader() {
        return mapper.reader().without(StreamReadFeature.AUTO_CLOSE_SOURCE);
    }

    /// Serializes a value to a byte array in this codec's format.
    public byte[] write(Object value) {
        return mapper.writeValueAsBytes(value);
    }

    /// Deserializes a value, ignoring unknown fields.
    ///
    /// @throws Malformed if the bytes do not contain a value of the type
    public <T> T read(byte[] bytes, Class<T> type) {
        try {
            return mapper.readValue(bytes, type);
        } catch (JacksonException malformed) {
            throw new Malformed(malformed);
        }
    }

    /// Deserializes an untrusted message from a worker, after checking the memory limits.
    ///
    /// @throws Malformed as [#measure] and [MeasuredMessage#read] do
    public <T> T readLimited(byte[] bytes, Class<T> type) {
        return measure(bytes).read(type);
    }

    /// Estimates the heap that a worker's message would take, without deserializing the message.
    ///
    /// The encoded length is a poor guide: a single byte may become a hundred bytes of objects, and Smile can
    /// refer to the same long string many times.
    ///
    /// @throws Malformed if the bytes are not in this format, would take more than [#MEMORY_BYTES_MAX], or contain
    ///     a string of more than 2^20 characters
    public MeasuredMessage measure(byte[] bytes) {
        try (JsonParser parser = limitedParserFactory.createParser(ObjectReadContext.empty(), bytes)) {
            int memory = 0;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                memory += memoryBytes(token, parser);
                if (memory > MEMORY_BYTES_MAX) {
                    throw new StreamConstraintsException(
                            "it would take more than %d MiB of memory".formatted(MEMORY_BYTES_MAX >> 20));
                }
            }
            return new MeasuredMessage(bytes, memory);
        } catch (JacksonException malformed) {
            throw new Malformed(malformed);
        }
    }

    /// Estimates the heap that the current token takes once deserialized; rejects binary data and overlong
    /// strings.
    private static int memoryBytes(JsonToken token, JsonParser parser) {
        return switch (token) {
            case START_OBJECT -> OBJECT_BYTES;
            case END_OBJECT, END_ARRAY -> 0;
            case PROPERTY_NAME -> {
                int length = parser.getStringLength();
                yield VALUE_BYTES + (length > FIELD_CHARACTERS_MAX ? 2 * length : 0);
            }
            case VALUE_STRING -> {
                if (parser.getStringLength() > TEXT_CHARACTERS_MAX) {
                    throw new StreamConstraintsException("it has a text that is too long");
                }
                yield VALUE_BYTES + 2 * parser.getStringLength();
            }
            // No record has a binary field, and the parser allocates the declared size before reading the bytes.
            case VALUE_EMBEDDED_OBJECT -> throw new StreamReadException("it has binary data");
            default -> VALUE_BYTES;
        };
    }

    /// A worker's serialized message whose estimated heap size is within the limits.
    public final class MeasuredMessage {
        /// The worker's message, still serialized.
        private final byte[] bytes;
        /// The estimated heap size of the message once deserialized.
        private final int memoryBytes;

        private MeasuredMessage(byte[] bytes, int memoryBytes) {
            this.bytes = bytes;
            this.memoryBytes = memoryBytes;
        }

        /// Returns a conservative estimate of the deserialized message's heap size; at most
        /// [#MEMORY_BYTES_MAX].
        public int memoryBytes() {
            return memoryBytes;
        }

        /// Deserializes the measured message.
        ///
        /// @throws Malformed if the message is null or not of the type
        public <T> T read(Class<T> type) {
            return Optional.ofNullable(Codec.this.read(bytes, type))
                    .orElseThrow(() -> new Malformed(new StreamReadException("it is null")));
        }
    }

    /// Deserializes hand-written input, rejecting unknown fields and trailing content with readable messages.
    ///
    /// @throws Malformed if the bytes do not match the type exactly
    public <T> T readStrict(byte[] bytes, Class<T> type) {
        try {
            return mapper.readerFor(type)
                    .with(
                            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readValue(bytes);
        } catch (UnrecognizedPropertyException unknown) {
            throw new Malformed("\"%s\" is unknown".formatted(unknown.getPropertyName()), unknown);
        } catch (ValueInstantiationException refused) {
            String reason =
                    refused.getCause() instanceof IllegalArgumentException invalid ? invalid.getMessage() : null;
            throw new Malformed(reason == null ? refused.getOriginalMessage() : reason, refused);
        } catch (MismatchedInputException other) {
            throw new Malformed("%s has a value of the wrong type".formatted(describeErrorPath(other)), other);
        } catch (JacksonException malformed) {
            throw new Malformed(malformed);
        }
    }

    /// Names the JSON field at which deserialization failed, for the user's error message.
    private static String describeErrorPath(JacksonException failure) {
        String names = failure.getPath().stream()
                .map(JacksonException.Reference::getPropertyName)
                .filter(Objects::nonNull)
                .map(name -> "\"" + name + "\"")
                .collect(Collectors.joining(" in "));
        return names.isEmpty() ? "it" : names;
    }

    /// Converts a value to a JSON tree, which the caller may change.
    public JsonNode tree(Object value) {
        return mapper.valueToTree(value);
    }

    /// Parses bytes into a JSON tree.
    ///
    /// @throws Malformed if the bytes are not valid in this codec's format
    public JsonNode parse(byte[] bytes) {
        try {
            return mapper.readTree(bytes);
        } catch (JacksonException malformed) {
            throw new Malformed(malformed);
        }
    }

    /// Deserializes a JSON tree into a value of a type.
    ///
    /// @throws Malformed if the tree does not match the type
    public <T> T bind(JsonNode tree, Class<T> type) {
        try {
            return mapper.treeToValue(tree, type);
        } catch (JacksonException malformed) {
            throw new Malformed(malformed);
        }
    }

    /// Signals input that cannot be parsed or does not match the expected type. The message may be shown to users.
    public static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Malformed(JacksonException cause) {
            this(cause.getOriginalMessage(), cause);
        }

        Malformed(String message, JacksonException cause) {
            super(message, cause);
        }
    }

    /// The Jackson module that holds Panal's serializers and installs [RecordConstructors].
    private static final class CodecModule extends SimpleModule {
        private static final long serialVersionUID = 1;

        @Override
        public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.addValueInstantiators(new RecordConstructors());
        }
    }

    /// Writes a duration as an integer number of nanoseconds, as Go does.
    private static final class DurationSerializer extends StdSerializer<Duration> {
        DurationSerializer() {
            super(Duration.class);
        }

        @Override
        public void serialize(Duration value, JsonGenerator out, SerializationContext context) {
            out.writeNumber(value.toNanos());
        }
    }

    /// Reads a duration from an integer number of nanoseconds.
    private static final class DurationDeserializer extends StdDeserializer<Duration> {
        DurationDeserializer() {
            super(Duration.class);
        }

        @Override
        public Duration deserialize(JsonParser in, DeserializationContext context) {
            if (in.currentToken() != JsonToken.VALUE_NUMBER_INT) {
                return context.reportInputMismatch(Duration.class, "a duration must be a number of nanoseconds");
            }
            return Duration.ofNanos(in.getLongValue());
        }
    }

    /// Writes a double as Go does: whole numbers have no decimal point.
    private static final class GoDoubleSerializer extends StdSerializer<Double> {
        GoDoubleSerializer() {
            super(Double.class);
        }

        @Override
        public void serialize(Double value, JsonGenerator out, SerializationContext context) {
            if (value == Math.rint(value) && Math.abs(value) < 1e15) {
                out.writeNumber(value.longValue());
            } else {
                out.writeNumber(value);
            }
        }
    }

    /// Writes an instant in the format of Go's `time.RFC3339Nano`.
    private static final class Rfc3339Serializer extends StdSerializer<Instant> {
        Rfc3339Serializer() {
            super(Instant.class);
        }

        @Override
        public void serialize(Instant value, JsonGenerator out, SerializationContext context) {
            out.writeString(formatInstant(value));
        }
    }

    /// Reads an RFC 3339 timestamp, including Go's zero time in year 1, which clients send for "never".
    private static final class Rfc3339Deserializer extends StdDeserializer<Instant> {
        Rfc3339Deserializer() {
            super(Instant.class);
        }

        @Override
        public Instant deserialize(JsonParser in, DeserializationContext context) {
            try {
                return InstantTexts.parse(in.getString());
            } catch (DateTimeException wrong) {
                return context.reportInputMismatch(Instant.class, "a time must be in the format of RFC 3339");
            }
        }
    }
}
