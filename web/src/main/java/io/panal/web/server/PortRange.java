package io.panal.web.server;

import java.util.Optional;

/// The ports of this host that lead to machines, including both ends.
public record PortRange(int first, int last) {
    /// @param text such as `8881-8899`
    /// @return empty if it is no range of ports
    public static Optional<PortRange> parse(String text) {
        if (!text.matches("[1-9]\\d{0,4}-[1-9]\\d{0,4}")) {
            return Optional.empty();
        }
        int hyphen = text.indexOf('-');
        var range = new PortRange(
                Integer.parseInt(text.substring(0, hyphen)), Integer.parseInt(text.substring(hyphen + 1)));
        return Optional.of(range).filter(candidate -> candidate.first <= candidate.last && candidate.last <= 65535);
    }

    int size() {
        return last - first + 1;
    }
}
