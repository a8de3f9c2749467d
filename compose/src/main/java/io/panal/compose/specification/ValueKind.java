package io.panal.compose.specification;

/// The type of a single value.
public enum ValueKind {
    /// An empty text counts as missing.
    TEXT("a text"),
    /// May be empty.
    CONTENT("a text"),
    /// May be null.
    VARIABLE("a text, or nothing for the value from the environment"),
    BOOLEAN("`true` or `false`"),
    INTEGER("a whole number"),
    COUNT("a whole number or `all`"),
    DECIMAL("a number, as in `0.5`"),
    BYTES("a size, as in `64m`"),
    DURATION("a time with its unit, as in `1m30s`"),
    MODE("permissions in octal, as in `0440`"),
    PORT("a port from 0 to 65535"),
    PORTS("a port, or a range as in `8080-8090`"),
    NAME("a name of two or more letters, digits, `_`, `.` and `-`"),
    PATH("a path, from the folder of the project"),
    SOURCE("a path or an address");

    private final String description;

    ValueKind(String description) {
        this.description = description;
    }

    /// For messages such as "must be a whole number".
    public String description() {
        return description;
    }
}
