package io.panal.compose.tree;

/// A YAML scalar, kept as unparsed text.
///
/// @param text the exact text from the file, so that `1.10` and `08001` do not change; empty for null
/// @param relative the original path, such as `./site` or `~/site`, if `text` is the resolved absolute path;
///     otherwise empty
public record Scalar(Place place, String text, Form form, String relative) implements Tree {
    /// Creates a scalar that was not resolved from a relative path.
    public Scalar(Place place, String text, Form form) {
        this(place, text, form, "");
    }

    /// The YAML style of a scalar, which distinguishes `null` from `"null"`, and `80` from `"80"`.
    public enum Form {
        /// An unquoted scalar, which may be a number, a boolean or a string.
        PLAIN,
        /// A scalar that is always a string, even if the text looks like a number.
        QUOTED,
        /// A YAML null: `null`, `~` or an omitted value.
        NULL
    }

    /// Creates an unquoted scalar, which may be interpreted as a number or boolean.
    public static Scalar ofPlain(Place place, String text) {
        return new Scalar(place, text, Form.PLAIN);
    }

    /// Creates a scalar that is always a string, as if quoted in the file.
    public static Scalar ofString(Place place, String text) {
        return new Scalar(place, text, Form.QUOTED);
    }

    /// Creates a YAML null, whose text is empty.
    public static Scalar ofNull(Place place) {
        return new Scalar(place, "", Form.NULL);
    }

    /// Returns whether this scalar is a YAML null, as opposed to an empty string.
    public boolean isNull() {
        return form == Form.NULL;
    }
}
