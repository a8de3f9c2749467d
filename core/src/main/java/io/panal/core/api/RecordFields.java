package io.panal.core.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.core.codec.Codec;
import io.panal.core.host.Ignored;
import io.panal.core.host.Refused;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// The fields of a body that is read as a record, by name. Names are not case-sensitive.
///
/// @param held    components of the record, or of records embedded in it
/// @param ignored fields that are accepted without effect
/// @param refused unsupported fields with their own error message
record RecordFields(Map<String, RecordComponent> held, Map<String, Ignored> ignored, Map<String, Refused> refused) {
    /// Reflection on a record costs more than reading a body into it.
    private static final ClassValue<RecordFields> KNOWN = new ClassValue<>() {
        @Override
        protected RecordFields computeValue(Class<?> type) {
            var fields = new RecordFields(empty(), empty(), empty());
            fields.add(type);
            return fields;
        }
    };

    /// The result is shared; do not change its maps.
    static RecordFields of(Class<?> type) {
        return KNOWN.get(type);
    }

    private static <V> Map<String, V> empty() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    private void add(Class<?> type) {
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                add(component.getType());
            } else {
                held.put(Codec.nameOf(component), component);
            }
        }
        for (Ignored each : type.getAnnotationsByType(Ignored.class)) {
            for (String field : each.fields()) {
                ignored.put(field, each);
            }
        }
        for (Refused each : type.getAnnotationsByType(Refused.class)) {
            refused.put(each.field(), each);
        }
    }

    Optional<RecordComponent> component(String name) {
        return Optional.ofNullable(held.get(name));
    }

    /// The error message for a field without a component; empty if the field is accepted.
    ///
    /// @param path of the field, for the message if the field is unknown
    Optional<String> refusal(String name, JsonNode value, String path) {
        Refused known = refused.get(name);
        if (known == null) {
            return ignored.containsKey(name)
                    ? Optional.empty()
                    : Optional.of("%s is not supported: leave it out".formatted(path));
        }
        String word = value.isValueNode() && !value.isBoolean() ? value.asString("") : "";
        if (List.of(known.usual()).contains(word)) {
            return Optional.empty();
        }
        String whole = word.isEmpty() ? known.option() : known.option() + " " + word;
        return Optional.of("%s is not supported: %s".formatted(whole, known.instead()));
    }

    /// The warnings for the client about ignored fields.
    List<String> warnings(JsonNode tree) {
        List<String> warnings = new ArrayList<>();
        for (Map.Entry<String, Ignored> field : ignored.entrySet()) {
            String option = field.getValue().option();
            if (!option.isEmpty() && !Blanks.isBlank(tree.path(field.getKey()))) {
                warnings.add("%s is not supported and is ignored.".formatted(option));
            }
        }
        return warnings;
    }
}
