package io.panal.cli.command;

/// Defines an option of a command.
///
/// @param name the name without dashes
/// @param shorthand a single letter, or empty
/// @param type the value's type as shown in the help; empty for a boolean switch
/// @param help the description, with the default at the end; may contain line feeds
public record Flag(String name, String shorthand, String type, String help) {
    /// Returns whether this is a boolean option, which needs no value.
    public boolean isSwitch() {
        return type.isEmpty();
    }

    /// Returns the option's name for error messages, such as `-q, --quiet`.
    String displayName() {
        return shorthand.isEmpty() ? "--" + name : "-" + shorthand + ", --" + name;
    }

    /// Returns the left column of the option's help line: shorthand, name and value type.
    String helpLabel() {
        String start = shorthand.isEmpty() ? "      --" : "  -" + shorthand + ", --";
        return start + name + (type.isEmpty() ? "" : " " + type);
    }
}
