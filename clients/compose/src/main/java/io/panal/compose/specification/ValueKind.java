package io.panal.compose.specification;

import io.panal.api.reason.ComposeText;
import io.panal.api.reason.LabelText;
import io.panal.api.reason.ReasonKind;

/// The type of a scalar in a compose file, which determines how the scalar is validated and normalized.
public enum ValueKind {
    /// A string, where an empty string counts as a missing key.
    TEXT(ComposeText.A_TEXT),
    /// A string that may be empty, such as the inline content of a config.
    CONTENT(ComposeText.A_TEXT),
    /// An environment variable's value, where null takes the value from the client's environment.
    VARIABLE(ComposeText.A_TEXT_OR_NOTHING),
    BOOLEAN(ComposeText.A_BOOLEAN),
    INTEGER(LabelText.VALUE_NUMBER),
    /// A number of devices, where `all` is normalized to -1.
    COUNT(ComposeText.A_COUNT),
    DECIMAL(ComposeText.A_DECIMAL),
    /// A size with an optional unit, normalized to bytes.
    BYTES(ComposeText.A_SIZE),
    DURATION(ComposeText.A_TIME_WITH_UNIT),
    /// Unix file permissions, normalized to octal.
    MODE(ComposeText.OCTAL_PERMISSIONS),
    PORT(ComposeText.A_PORT_OR_ZERO),
    /// A single port number or a port range.
    PORTS(ComposeText.A_PORT_OR_RANGE),
    /// A container's name.
    NAME(ComposeText.A_LONGER_NAME),
    /// A file path, which the parser makes absolute.
    PATH(ComposeText.A_PROJECT_PATH),
    /// A build context: a local path, or a remote address such as a Git URL.
    SOURCE(ComposeText.A_PATH_OR_ADDRESS);

    /// The valid values in words, for error messages.
    @SuppressWarnings("ImmutableEnumChecker") // a constant of an enum
    private final ReasonKind description;

    ValueKind(ReasonKind description) {
        this.description = description;
    }

    /// Returns a description of the valid values, for error messages such as "must be a whole number".
    public String description() {
        return description.format();
    }
}
