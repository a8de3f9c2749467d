package io.panal.api.request;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.codec.Codec;
import io.panal.api.host.Ignored;
import io.panal.api.host.Refused;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A case-insensitive index of the JSON fields of a record type that represents a request body.
///
/// @param components the components of the record and of embedded records
/// @param ignored the fields that are accepted without effect
/// @param refused the fields that Docker supports and Panal does not
record RecordFields(
        Map<String, RecordComponent> components, Map<String, Ignored> ignored, Map<String, Refused> refused) {
    /// An empty field index, in which every JSON field is unknown.
    static final RecordFields NONE = new RecordFields(Map.of(), Map.of(), Map.of());

    /// Caches the field index of each record type, because reflection costs more than parsing a body.
    private static final ClassValue<RecordFields> CACHE = new ClassValue<>() {
        @Override
        protected RecordFields computeValue(Class<?> type) {
            var fields = new RecordFields(newCaseInsensitiveMap(), newCaseInsensitiveMap(), newCaseInsensitiveMap());
            fields.addFieldsOf(type);
            return fields;
        }
    };

    /// Returns the field index of a record type. The result is shared, so the maps must not be modified.
    static RecordFields of(Class<?> type) {
        return CACHE.get(type);
    }

    private static <V> Map<String, V> newCaseInsensitiveMap() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    /// Indexes a record's JSON fields, including embedded records and the fields annotated as ignored or
    /// unsupported.
    private void addFieldsOf(Class<?> type) {
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                addFieldsOf(component.getType());
            } else {
                components.put(Codec.nameOf(component), component);
            }
        }
        for (Ignored annotation : type.getAnnotationsByType(Ignored.class)) {
            for (String field : annotation.fields()) {
                ignored.put(field, annotation);
            }
        }
        for (Refused annotation : type.getAnnotationsByType(Refused.class)) {
            refused.put(annotation.field(), annotation);
        }
    }

    /// Returns the record component for a JSON field name, ignoring case.
    Optional<RecordComponent> component(String name) {
        return Optional.ofNullable(components.get(name));
    }

    /// Returns the field whose nested record has a field of this name, such as `HostConfig` for `Dns`.
    Optional<String> findParentField(String name) {
        return components.entrySet().stream()
                .filter(field -> field.getValue().getType().isRecord()
                        && of(field.getValue().getType()).components().containsKey(name))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
