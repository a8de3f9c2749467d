package io.panal.core.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.core.codec.Codec;
import io.panal.core.host.Ignored;
import io.panal.core.host.Refused;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The fields of a body that is read as a record, by name. Names are not case-sensitive.
///
/// @param components    components of the record, or of records embedded in it
/// @param ignored fields that are accepted without effect
/// @param refused fields that Docker honours and Panal does not
record RecordFields(Map<String, RecordComponent> components, Map<String, Ignored> ignored, Map<String, Refused> refused) {
    static final RecordFields NONE = new RecordFields(Map.of(), Map.of(), Map.of());

    /// Reflection on a record costs more than reading a body into it.
    private static final ClassValue<RecordFields> CACHE = new ClassValue<>() {
        @Override
        protected RecordFields computeValue(Class<?> type) {
            var fields = new RecordFields(newCaseInsensitiveMap(), newCaseInsensitiveMap(), newCaseInsensitiveMap());
            fields.addFieldsOf(type);
            return fields;
        }
    };

    /// The result is shared; do not change its maps.
    static RecordFields of(Class<?> type) {
        return CACHE.get(type);
    }

    private static <V> Map<String, V> newCaseInsensitiveMap() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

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

    Optional<RecordComponent> component(String name) {
        return Optional.ofNullable(components.get(name));
    }

    /// The field whose own record has a field of this name, such as `HostConfig` for `Dns`.
    Optional<String> findParentField(String name) {
        return components.entrySet().stream()
                .filter(field -> field.getValue().getType().isRecord()
                        && of(field.getValue().getType()).components().containsKey(name))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
