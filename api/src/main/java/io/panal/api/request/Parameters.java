package io.panal.api.request;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.codec.Codec;
import io.panal.api.host.Parameter;
import io.panal.api.host.PlatformSpec;
import io.panal.api.text.Booleans;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Binds a request's query parameters to a record, according to the component types. As in dockerd, unknown names
/// are ignored, and a repeated name yields all values for a list and otherwise the first value.
public final class Parameters {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private Parameters() {}

    /// Parses query parameters into a record, skipping parameters that the client's API version does not have.
    ///
    /// @param minor the client's minor API version, such as 44 for 1.44
    /// @throws ApiRefusal 400 with dockerd's message, for a value of the wrong type
    public static <T extends Record> T read(Query query, Class<T> type, int minor) {
        ObjectNode tree = JSON.objectNode();
        addComponentValues(tree, query, type, minor);
        return Codec.JSON.bind(tree, type);
    }

    /// Adds a JSON field for each record component that has a query parameter, if the client's minor API version
    /// supports that parameter.
    private static void addComponentValues(ObjectNode tree, Query query, Class<?> type, int minor) {
        for (RecordComponent component : type.getRecordComponents()) {
            Parameter annotation = component.getAnnotation(Parameter.class);
            String name = nameOf(component);
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                addComponentValues(tree, query, component.getType(), minor);
            } else if (hasValue(query, name, component.getGenericType(), annotation)
                    && (annotation == null || (minor >= annotation.since() && minor <= annotation.until()))) {
                tree.set(Codec.nameOf(component), parseValue(query, name, component.getGenericType(), annotation));
            }
        }
    }

    /// Returns whether a query parameter is present and not empty.
    private static boolean hasValue(Query query, String name, Type type, @Nullable Parameter annotation) {
        return isRepeated(type, annotation)
                ? query.all(name).stream().anyMatch(text -> !text.isEmpty())
                : !query.text(name).isEmpty();
    }

    /// Returns the query parameter name for a record component: the annotated name, or else the component's name.
    public static String nameOf(RecordComponent component) {
        Parameter annotation = component.getAnnotation(Parameter.class);
        return annotation == null || annotation.value().isEmpty() ? component.getName() : annotation.value();
    }

    /// Converts a query parameter to JSON according to the target type: string, boolean, number, list or JSON
    /// document.
    private static JsonNode parseValue(Query query, String name, Type type, @Nullable Parameter annotation) {
        if (type == String.class) {
            return JSON.stringNode(query.text(name));
        }
        if (type == boolean.class) {
            return JSON.booleanNode(query.isSet(name));
        }
        String errorPrefix =
                annotation == null || annotation.errorPrefix().isEmpty() ? "" : annotation.errorPrefix() + ": ";
        if (type == long.class) {
            return parseNumber(query.text(name), errorPrefix);
        }
        if (type instanceof ParameterizedType list && isRepeated(type, annotation)) {
            ArrayNode all = JSON.arrayNode();
            for (String text : query.all(name)) {
                Type inner = list.getActualTypeArguments()[0];
                if (!text.isEmpty()) {
                    all.add(inner == String.class ? JSON.stringNode(text) : parseJson(text, inner, errorPrefix));
                }
            }
            return all;
        }
        return parseJson(query.text(name), type, errorPrefix);
    }

    /// Returns whether a list is sent by repeating the parameter, as lists of strings and platforms are. Other
    /// lists are a single JSON document.
    private static boolean isRepeated(Type type, @Nullable Parameter annotation) {
        return type instanceof ParameterizedType list
                && list.getRawType() == List.class
                && (annotation == null || !annotation.json())
                && List.<Type>of(String.class, PlatformSpec.class).contains(list.getActualTypeArguments()[0]);
    }

    /// Parses an integer query parameter; throws a 400 error with Go's message if invalid.
    private static JsonNode parseNumber(String text, String errorPrefix) {
        try {
            return JSON.numberNode(Long.parseLong(text));
        } catch (NumberFormatException _) {
            throw new ApiRefusal(
                    400, "%sstrconv.ParseInt: parsing \"%s\": invalid syntax".formatted(errorPrefix, text));
        }
    }

    /// Parses a query parameter that contains JSON, and validates the value against a type.
    private static JsonNode parseJson(String text, Type type, String errorPrefix) {
        Optional<String> syntaxError = SyntaxErrors.find(text);
        if (syntaxError.isPresent()) {
            throw new ApiRefusal(400, errorPrefix + syntaxError.get());
        }
        try {
            return JsonShape.validate(Codec.JSON.parse(text.getBytes(StandardCharsets.UTF_8)), type);
        } catch (Codec.Malformed malformed) {
            throw new ApiRefusal(400, errorPrefix + malformed.getMessage());
        } catch (ApiRefusal misfit) {
            throw new ApiRefusal(misfit.status(), errorPrefix + misfit.message());
        }
    }

    /// Parses a boolean parameter for which dockerd accepts only specific spellings.
    ///
    /// @throws ApiRefusal 400 for any other value
    public static boolean parseStrictBoolean(String name, String text) {
        return Booleans.parse(text)
                .orElseThrow(() -> ApiRefusal.invalid(
                        "invalid value for %s: %s: %s".formatted(name, text, Booleans.parseError(text))));
    }
}
