package io.panal.cli.command;

/// An option of a command.
///
/// @param name the name without dashes
/// @param shorthand one letter, or empty
/// @param type the type of its value in the help; empty for a switch
/// @param help its description, with the default at the end; may contain line feeds
public record Flag(String name, String shorthand, String type, String help) {
    boolean isSwitch() {
        return type.isEmpty();
    }

    /// Its name in error messages.
    String displayName() {
        return shorthand.isEmpty() ? "--" + name : "-" + shorthand + ", --" + name;
    }

    /// The left column of its line in the help.
    String helpLabel() {
        String start = shorthand.isEmpty() ? "      --" : "  -" + shorthand + ", --";
        return start + name + (type.isEmpty() ? "" : " " + type);
    }
}
