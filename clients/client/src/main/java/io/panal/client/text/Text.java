package io.panal.client.text;

import io.panal.api.model.PortConfig;
import io.panal.api.text.Durations;
import io.panal.client.view.PortView;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;

/// Formats and sorts ids, names, addresses and timestamps for the client's tables and messages.
public final class Text {
    private static final int SHORT_ID_LENGTH = 12;

    private Text() {}

    /// Returns a published port's bind address as printed before the port number: `127.0.0.1`, `[::1]`, or `*` for
    /// all addresses.
    public static String formatPortAddress(PortView port) {
        String address = PortConfig.addressIn(port.name());
        if (address.isEmpty()) {
            return "*";
        }
        return address.contains(":") ? "[" + address + "]" : address;
    }

    /// Returns docker's short form of an id: the first 12 characters after any `sha256:` prefix.
    public static String shortId(String id) {
        String bare = id.startsWith("sha256:") ? id.substring(7) : id;
        return bare.length() > SHORT_ID_LENGTH ? bare.substring(0, SHORT_ID_LENGTH) : bare;
    }

    /// Converts the first letter to upper case: `running` becomes `Running`.
    public static String capitalize(String word) {
        return word.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }

    /// Truncates a string to a maximum number of code points. A truncated string ends with an ellipsis, which
    /// counts towards the maximum.
    public static String truncate(String text, int maxLength) {
        int length = text.codePointCount(0, text.length());
        return length <= maxLength ? text : text.substring(0, text.offsetByCodePoints(0, maxLength - 1)) + "…";
    }

    /// Returns the age of an API timestamp, such as `5 seconds ago`; an empty string if the timestamp is invalid.
    public static String formatAge(String timestamp, Instant now) {
        String elapsed = formatElapsed(timestamp, now);
        return elapsed.isEmpty() ? "" : elapsed + " ago";
    }

    /// Returns the time since an API timestamp, such as `5 seconds`; an empty string if the timestamp is invalid.
    public static String formatElapsed(String timestamp, Instant now) {
        try {
            long seconds = Duration.between(Instant.parse(timestamp), now).toSeconds();
            return Durations.human(seconds);
        } catch (DateTimeParseException _) {
            return "";
        }
    }

    /// Returns whether an API timestamp is set. Go serializes an unset time as the year 1.
    public static boolean isTimestampSet(String timestamp) {
        return !timestamp.isEmpty() && !timestamp.startsWith("0001-01-01");
    }

    /// Orders names naturally, comparing runs of digits as numbers, so that `web.2` comes before `web.10`.
    public static final Comparator<String> NATURAL = Text::compareNaturally;

    /// Compares two names, treating each run of digits as a number.
    private static int compareNaturally(String left, String right) {
        int i = 0;
        int j = 0;
        while (i < left.length() && j < right.length()) {
            boolean digits = isDigit(left.charAt(i)) && isDigit(right.charAt(j));
            if (!digits) {
                if (left.charAt(i) != right.charAt(j)) {
                    return Character.compare(left.charAt(i), right.charAt(j));
                }
                i++;
                j++;
                continue;
            }
            int endLeft = endOfDigits(left, i);
            int endRight = endOfDigits(right, j);
            String one = stripLeadingZeros(left, i, endLeft);
            String other = stripLeadingZeros(right, j, endRight);
            int order = one.length() != other.length()
                    ? Integer.compare(one.length(), other.length())
                    : one.compareTo(other);
            if (order != 0) {
                return order;
            }
            i = endLeft;
            j = endRight;
        }
        return Integer.compare(left.length() - i, right.length() - j);
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    /// Returns the index after the run of digits that starts at `from`.
    private static int endOfDigits(String text, int from) {
        int at = from;
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static String stripLeadingZeros(String text, int from, int to) {
        int at = from;
        while (at < to - 1 && text.charAt(at) == '0') {
            at++;
        }
        return text.substring(at, to);
    }
}
