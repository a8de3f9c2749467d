package io.panal.api.request;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import io.panal.api.codec.Codec;
import io.panal.api.host.GoName;
import io.panal.api.host.HostConfig;
import io.panal.api.host.Ignored;
import io.panal.api.host.Refused;
import io.panal.api.model.Id;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Unsigned;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Validates a client's JSON against a record, as Go's `encoding/json` does with a struct: names are
/// case-insensitive, unknown fields have no effect, and values of the wrong type or out of range are rejected.
///
/// Without these checks, the API would return invalid values to Docker's clients, and a single unreadable value
/// makes the whole response unreadable.
public final class JsonShape {
    /// Limits the warnings about ignored fields for one request body.
    private static final int WARNINGS_MAX = 20;
    /// The length at which a field's path is truncated in a warning.
    private static final int PATH_CHARACTERS_MAX = 200;
    /// The text between the field's name and the reason in a warning about an ignored field.
    private static final String IGNORED = " is ignored: ";

    /// A request body that has been validated against a record type.
    ///
    /// @param tree the body with field names spelled as in the record; unknown fields are kept
    /// @param warnings the warnings for the client about fields that have a value but no effect
    public record ValidatedBody(ObjectNode tree, List<String> warnings) {
        /// Returns a copy without the "ignored" warning for a field. Used when a client repeats a query
        /// parameter in the body.
        public ValidatedBody withoutWarningFor(String name) {
            return new ValidatedBody(
                    tree,
                    warnings.stream()
                            .filter(line -> !line.startsWith(name + IGNORED))
                            .toList());
        }
    }

    /// The position of a value in a request body, for error messages.
    ///
    /// @param struct the name of the containing record
    /// @param path the dotted path of the field; empty for the body itself
    /// @param unsigned whether a number must be at least 0
    /// @param warnings the collector for the warnings of the whole body
    private record FieldPosition(String struct, String path, boolean unsigned, Set<String> warnings) {
        /// Returns the position of a nested JSON field, for error messages.
        FieldPosition child(Class<?> record, String name, boolean isUnsigned) {
            return new FieldPosition(
                    isHostRequest() ? struct : structOf(record), childPath(name), isUnsigned, warnings);
        }

        /// Adds a warning for the client that a field is ignored, unless there are too many warnings.
        void warn(String name, String reason) {
            if (warnings.size() < WARNINGS_MAX) {
                warnings.add(name.substring(0, Math.min(name.length(), PATH_CHARACTERS_MAX)) + IGNORED + reason + ".");
            }
        }

        /// Returns whether JSON errors must use Docker's wording for non-swarm requests, which names the
        /// top-level Go struct. Such requests are recognized by a package-qualified Go type name.
        private boolean isHostRequest() {
            return struct.contains(".");
        }

        /// Returns the name of Docker's Go struct for a record. Only `ReplicatedService` differs from the
        /// record's name.
        private static String structOf(Class<?> record) {
            return record.equals(ServiceSpec.Mode.Replicated.class) ? "ReplicatedService" : record.getSimpleName();
        }

        /// Returns the dotted JSON path of a nested field.
        String childPath(String name) {
            return path.isEmpty() ? name : path + "." + name;
        }

        /// Creates a 400 error with Go's "cannot unmarshal" message for this field.
        ApiRefusal typeMismatchError(String found, Type expected) {
            String type = goType(expected, unsigned);
            String place = path.isEmpty()
                    ? "Go value"
                    : "Go struct field %s.%s".formatted(struct.replaceFirst("^.*\\.", ""), path);
            return new ApiRefusal(
                    400,
                    "%sjson: cannot unmarshal %s into %s of type %s"
                            .formatted(isHostRequest() ? "invalid JSON: " : "", found, place, type));
        }
    }

    private JsonShape() {}

    /// Validates a body against a record type, and normalizes the field names. `null` counts as an empty body.
    ///
    /// @throws ApiRefusal 400 with Go's message if a value has the wrong type, or for a field that Docker supports
    ///     and Panal does not
    public static ValidatedBody validate(JsonNode tree, Class<? extends Record> type) {
        GoName name = type.getAnnotation(GoName.class);
        var place = new FieldPosition(name == null ? "" : name.value(), "", false, new LinkedHashSet<>());
        ObjectNode fitted = tree.isNull() ? JsonNodeFactory.instance.objectNode() : validateRecord(tree, type, place);
        return new ValidatedBody(fitted, List.copyOf(place.warnings()));
    }

    /// Validates the JSON value of a query parameter against a type. Unknown fields are kept.
    ///
    /// @throws ApiRefusal see [#validate(JsonNode, Class)]
    public static JsonNode validate(JsonNode tree, Type type) {
        return validateValue(tree, type, new FieldPosition("", "", false, new LinkedHashSet<>()));
    }

    /// Validates a JSON value against a Java type, and returns the value with normalized field names.
    private static JsonNode validateValue(JsonNode tree, Type type, FieldPosition place) {
        if (tree.isNull()) {
            return tree;
        }
        return switch (type) {
            case ParameterizedType generic -> validateGeneric(tree, generic, place);
            case Class<?> plain -> validateNonGeneric(tree, plain, place);
            default -> tree;
        };
    }

    /// Validates JSON against an `Optional`, `List` or `Map` type, including the elements, and returns the
    /// normalized value.
    private static JsonNode validateGeneric(JsonNode tree, ParameterizedType type, FieldPosition place) {
        Type inner = type.getActualTypeArguments()[type.getActualTypeArguments().length - 1];
        if (type.getRawType() == Optional.class) {
            return validateValue(tree, inner, place);
        }
        if (type.getRawType() == List.class) {
            require(tree.isArray(), tree, type, place);
            var fitted = JsonNodeFactory.instance.arrayNode();
            tree.forEach(element -> fitted.add(validateElement(element, inner, place)));
            return fitted;
        }
        if (type.getRawType() == Map.class) {
            require(tree.isObject(), tree, type, place);
            ObjectNode fitted = JsonNodeFactory.instance.objectNode();
            tree.properties()
                    .forEach(entry -> fitted.set(entry.getKey(), validateElement(entry.getValue(), inner, place)));
            return fitted;
        }
        return validateNonGeneric(tree, (Class<?>) type.getRawType(), place);
    }

    /// Validates an element of a list or map. For a record type, `null` becomes an empty object.
    private static JsonNode validateElement(JsonNode tree, Type type, FieldPosition place) {
        return tree.isNull() && type instanceof Class<?> plain && plain.isRecord()
                ? JsonNodeFactory.instance.objectNode()
                : validateValue(tree, type, place);
    }

    /// Validates JSON against a scalar, record or sealed type, and returns the normalized value.
    private static JsonNode validateNonGeneric(JsonNode tree, Class<?> type, FieldPosition place) {
        if (type == String.class || type == Id.class || type.isEnum()) {
            require(tree.isString(), tree, type, place);
        } else if (type == boolean.class || type == Boolean.class) {
            require(tree.isBoolean(), tree, type, place);
        } else if (type == double.class) {
            require(tree.isNumber(), tree, type, place);
        } else if (type == int.class
                || type == Integer.class
                || type == long.class
                || type == Long.class
                || type == Duration.class) {
            validateInteger(tree, type, place);
        } else if (type.isRecord()) {
            return validateRecord(tree, type, place);
        } else if (type.isSealed()) {
            return validateOneOf(tree, type, place);
        }
        return tree;
    }

    /// Rejects a JSON value that is not an integer in the field's range.
    private static void validateInteger(JsonNode tree, Class<?> type, FieldPosition place) {
        require(tree.isNumber(), tree, type, place);
        boolean isInRange =
                (type == int.class || type == Integer.class) ? tree.canConvertToInt() : tree.canConvertToLong();
        if (!tree.isIntegralNumber() || !isInRange || (place.unsigned() && tree.asLong() < 0)) {
            throw place.typeMismatchError("number " + tree.asString(), type);
        }
    }

    /// Validates a JSON object against a record type, and returns a copy with normalized field names. Unknown
    /// fields cause warnings.
    private static ObjectNode validateRecord(JsonNode tree, Class<?> type, FieldPosition place) {
        require(tree.isObject(), tree, type, place);
        RecordFields fields = RecordFields.of(type);
        ObjectNode fitted = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            Optional<RecordComponent> component = fields.component(entry.getKey());
            Refused refused = fields.refused().get(entry.getKey());
            if (refused != null && !BlankFields.isBlank(entry.getValue())) {
                rejectUnlessDefault(refused, entry.getValue());
            }
            if (component.isPresent()) {
                FieldNames.mergeField(
                        fitted,
                        Codec.nameOf(component.get()),
                        validateComponent(entry.getValue(), component.get(), place));
            } else {
                warnAboutIgnoredField(entry.getKey(), entry.getValue(), fields, place);
                fitted.set(entry.getKey(), entry.getValue());
            }
        }
        return fitted;
    }

    /// Warns the client that a JSON field of the request has no effect, because the record has no such component.
    /// Blank fields and some known fields cause no warning (design/containers.md#unknown-fields).
    private static void warnAboutIgnoredField(String name, JsonNode value, RecordFields fields, FieldPosition place) {
        if (BlankFields.isBlank(value) || fields.refused().containsKey(name)) {
            return;
        }
        Ignored ignored = fields.ignored().get(name);
        if (ignored == null) {
            place.warn(
                    place.childPath(name),
                    fields.findParentField(name)
                            .map(holder -> "it belongs in " + place.childPath(holder))
                            .orElse("this request has no such field"));
        } else if (!ignored.option().isEmpty()) {
            place.warn(ignored.option(), ignored.because());
        }
    }

    /// Rejects a field that Panal does not support, unless the field has an accepted default value.
    private static void rejectUnlessDefault(Refused refused, JsonNode value) {
        String word = value.isValueNode() && !value.isBoolean() ? value.asString("") : "";
        if (!List.of(refused.acceptedValues()).contains(word)) {
            String whole = word.isEmpty() ? refused.option() : refused.option() + " " + word;
            throw new ApiRefusal(400, "%s is not supported: %s".formatted(whole, refused.instead()));
        }
    }

    /// Validates a JSON field against a record component's type and annotations, and returns the normalized value.
    private static JsonNode validateComponent(JsonNode tree, RecordComponent component, FieldPosition place) {
        boolean unsigned = component.isAnnotationPresent(Unsigned.class);
        JsonFormat form = component.getAccessor().getAnnotation(JsonFormat.class);
        boolean acceptsSingleValue =
                form != null && List.of(form.with()).contains(Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY);
        return validateValue(
                acceptsSingleValue && tree.isString()
                        ? JsonNodeFactory.instance.arrayNode().add(tree)
                        : tree,
                component.getGenericType(),
                place.child(component.getDeclaringRecord(), Codec.nameOf(component), unsigned));
    }

    /// Validates the JSON of a sealed type: an object whose field name selects the subtype. Other fields are kept.
    private static JsonNode validateOneOf(JsonNode tree, Class<?> type, FieldPosition place) {
        require(tree.isObject(), tree, type, place);
        Map<String, Class<?>> kinds = new TreeMap<>();
        for (Class<?> kind : type.getPermittedSubclasses()) {
            kinds.put(kind.getSimpleName(), kind);
        }
        ObjectNode fitted = JsonNodeFactory.instance.objectNode();
        tree.properties().forEach(entry -> {
            String name = canonicalSpelling(entry.getKey(), kinds.keySet());
            Class<?> kind = kinds.get(name);
            if (kind == null) {
                warnAboutIgnoredField(name, entry.getValue(), RecordFields.NONE, place);
                fitted.set(name, entry.getValue());
            } else {
                FieldNames.mergeField(
                        fitted, name, validateValue(entry.getValue(), kind, place.child(type, name, false)));
            }
        });
        return fitted;
    }

    /// Returns the known name that equals a key ignoring case, or else the key.
    private static String canonicalSpelling(String key, Iterable<String> names) {
        for (String name : names) {
            if (name.equalsIgnoreCase(key)) {
                return name;
            }
        }
        return key;
    }

    /// Throws Go's type mismatch error for a JSON value unless `fits` is true.
    private static void require(boolean fits, JsonNode tree, Type expected, FieldPosition place) {
        if (!fits) {
            throw place.typeMismatchError(jsonTypeName(tree), expected);
        }
    }

    /// Returns the name of a JSON value's type as in Go's error messages, such as `bool`.
    static String jsonTypeName(JsonNode tree) {
        return switch (tree.getNodeType()) {
            case ARRAY -> "array";
            case STRING -> "string";
            case NUMBER -> "number";
            case BOOLEAN -> "bool";
            case OBJECT -> "object";
            case NULL, MISSING, BINARY, POJO -> "null";
        };
    }

    /// Returns the Go equivalent of a Java type, such as `[]string`, for Docker-compatible error messages.
    private static String goType(@Nullable Type type, boolean unsigned) {
        if (type instanceof ParameterizedType generic) {
            Type[] inner = generic.getActualTypeArguments();
            if (generic.getRawType() == List.class) {
                return "[]" + goType(inner[0], false);
            }
            return generic.getRawType() == Map.class
                    ? "map[string]" + goType(inner[1], false)
                    : goType(inner[0], unsigned);
        }
        if (type == long.class || type == Long.class) {
            return unsigned ? "uint64" : "int64";
        }
        if (type == int.class || type == Integer.class) {
            return unsigned ? "uint32" : "int";
        }
        if (type == double.class) {
            return "float32";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "bool";
        }
        if (type == String.class || type == Id.class) {
            return "string";
        }
        if (type == Duration.class) {
            return "time.Duration";
        }
        return type instanceof Class<?> plain ? goName(plain) : "interface {}";
    }

    /// Returns the qualified name of Docker's Go type for a class, such as `swarm.ServiceSpec`.
    private static String goName(Class<?> type) {
        GoName annotation = type.getAnnotation(GoName.class);
        boolean isOfHost = type.getName().startsWith(HostConfig.class.getPackageName());
        return annotation != null ? annotation.value() : (isOfHost ? "container." : "swarm.") + type.getSimpleName();
    }
}
