package io.panal.machines.model;

import java.util.Locale;
import java.util.regex.Pattern;

/// The validated name of a machine, which is also the host name: a single DNS label of at most 63 characters.
public record MachineName(String text) implements Comparable<MachineName> {
    /// Matches names that consist only of the characters allowed in host names.
    private static final Pattern HOST_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9\\-.]*");
    /// Matches a valid machine name: at most 63 letters, digits and inner hyphens.
    private static final Pattern DNS_LABEL = Pattern.compile("[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?");

    public MachineName {
        if (!DNS_LABEL.matcher(text).matches()) {
            throw new IllegalStateException("no DNS label: " + text);
        }
    }

    /// Validates a machine name that the user entered.
    ///
    /// @throws MachineFailure if the name is not a DNS label
    public static MachineName of(String text) throws MachineFailure {
        if (!HOST_NAME.matcher(text).matches()) {
            throw new MachineFailure("Invalid hostname specified. Allowed hostname chars are: 0-9a-zA-Z . -");
        }
        if (!DNS_LABEL.matcher(text).matches()) {
            throw new MachineFailure(
                    ("Invalid hostname specified. \"%s\" is not a DNS label: at most 63 letters, digits"
                                    + " and hyphens, no dot, no hyphen at the end")
                            .formatted(text));
        }
        return new MachineName(text);
    }

    /// Returns whether both names denote the same host. Host names are case-insensitive.
    public boolean isSameHostAs(MachineName other) {
        return text.equalsIgnoreCase(other.text);
    }

    @Override
    public int compareTo(MachineName other) {
        return text.toLowerCase(Locale.ROOT).compareTo(other.text.toLowerCase(Locale.ROOT));
    }

    @Override
    public String toString() {
        return text;
    }
}
