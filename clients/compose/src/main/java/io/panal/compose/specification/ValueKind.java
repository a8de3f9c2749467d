package io.panal.compose.specification;

/// The type of a scalar in a compose file, which determines how the scalar is validated and normalized.
public enum ValueKind {
    /// A string, where an empty string counts as a missing key.
    TEXT("a text"),
    /// A string that may be empty, such as the inline content of a config.
    CONTENT("a text"),
    /// An environment variable's value, where null takes the value from the client's environment.
    VARIABLE("a text, or nothing for the value from the environment"),
    BOOLEAN("`true` or `false`"),
    INTEGER("a whole number"),
    /// A number of devices, where `all` is normalized to -1.
    COUNT("a whole number or `all`"),
    DECIMAL("a number, as in `0.5`"),
    /// A size with an optional unit, normalized to bytes.
    BYTES("a size, as in `64m`"),
    DURATION("a time with its unit, as in `1m30s`"),
    /// Unix file permissions, normalized to octal.
    MODE("permissions in octal, as in `0440`"),
    PORT("a port from 0 to 65535"),
    /// A single port number or a port range.
    PORTS("a port, or a range as in `8080-8090`"),
    /// A container's name.
    NAME("a name of two or more letters, digits, `_`, `.` and `-`"),
    /// A file path, which the parser makes absolute.
    PATH("a path, from the folder of the project"),
    /// A build context: a local path, or a remote address such as a Git URL.
    SOURCE("a path or an address");

    /// The valid values in words, for error messages.
    private final String description;

    ValueKind(String description) {
        this.description = description;
    }

    /// Returns a description of the valid values, for error messages such as "must be a whole number".
    public String description() {
        return description;
    }
}
