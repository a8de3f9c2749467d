package io.panal.core.template;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An object with a fixed set of fields. Unlike a map it refuses unknown names, as Go does for a struct.
///
/// @param kind the type's name in this error, such as `*service.serviceContext`
/// @param fields values by name; a [TemplateFunction] is a method with arguments, such as `.Label "x"`
/// @param isObject whether its JSON keeps the order of the fields, like the API's objects; a line of a list is
/// ordered by name
public record Row(String kind, Map<String, @Nullable Object> fields, boolean isObject) {
    /// A line of a list.
    public Row(String kind, Map<String, @Nullable Object> fields) {
        this(kind, fields, false);
    }
}
