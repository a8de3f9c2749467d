package io.panal.compose.tree;

/// A single value.
///
/// @param text exactly as it was typed, so that `1.10` and `08001` do not change; empty for null
/// @param relative the path as it was typed, such as `./site` or `~/site`, if the text is an absolute path made from
///     it; otherwise empty
public record Scalar(Place place, String text, Form form, String relative) implements Tree {
    public Scalar(Place place, String text, Form form) {
        this(place, text, form, "");
    }

    /// Distinguishes `null` from `"null"`, and `80` from `"80"`.
    public enum Form {
        /// Without quotes: a number, a boolean or a text.
        PLAIN,
        /// Always a text, even if it looks like a number.
        QUOTED,
        NULL
    }

    public static Scalar ofPlain(Place place, String text) {
        return new Scalar(place, text, Form.PLAIN);
    }

    public static Scalar ofString(Place place, String text) {
        return new Scalar(place, text, Form.QUOTED);
    }

    public static Scalar ofNull(Place place) {
        return new Scalar(place, "", Form.NULL);
    }

    public boolean isNull() {
        return form == Form.NULL;
    }
}
