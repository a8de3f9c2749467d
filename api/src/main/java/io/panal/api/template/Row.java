package io.panal.api.template;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Template data with a fixed set of fields, like a Go struct. Unlike a map, a row rejects unknown field names.
///
/// @param kind the type's name in that error, such as `*service.serviceContext`
/// @param fields the values by name; a [TemplateFunction] is a method with arguments, such as `.Label "x"`
/// @param isObject whether the JSON form keeps the field order, like the API's objects; otherwise, as for a line
///     of a listing, fields are sorted by name
public record Row(String kind, Map<String, @Nullable Object> fields, boolean isObject) {
    /// Creates the data for a line of a listing, whose JSON fields are sorted by name.
    public Row(String kind, Map<String, @Nullable Object> fields) {
        this(kind, fields, false);
    }
}
