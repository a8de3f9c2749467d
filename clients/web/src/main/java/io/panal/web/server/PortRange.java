package io.panal.web.server;

import java.util.Optional;

/// The inclusive range of host ports that the playground uses for forwarding to machines.
public record PortRange(int first, int last) {
    /// Parses a port range such as `8881-8899`.
    ///
    /// @return the range; empty if malformed, descending, or outside 1 to 65535
    public static Optional<PortRange> parse(String text) {
        if (!text.matches("[1-9]\\d{0,4}-[1-9]\\d{0,4}")) {
            return Optional.empty();
        }
        int hyphen = text.indexOf('-');
        var range = new PortRange(
                Integer.parseInt(text.substring(0, hyphen)), Integer.parseInt(text.substring(hyphen + 1)));
        return Optional.of(range).filter(candidate -> candidate.first <= candidate.last && candidate.last <= 65535);
    }

    /// Returns the number of ports in the range.
    int size() {
        return last - first + 1;
    }
}
