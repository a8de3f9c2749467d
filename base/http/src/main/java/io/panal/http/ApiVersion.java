package io.panal.http;

import java.util.Optional;

/// A version of the Docker Engine API, such as 1.52.
///
/// @param major the number before the dot, which is 1 in all existing versions
/// @param minor the number after the dot, which increases with each version
public record ApiVersion(int major, int minor) implements Comparable<ApiVersion> {
    /// The newest Engine API version that the server supports.
    public static final ApiVersion NEWEST = new ApiVersion(1, 52);
    /// The oldest Engine API version that the server supports.
    public static final ApiVersion OLDEST = new ApiVersion(1, 24);

    /// Parses the first segment of a request path, such as `v1.52`; returns empty if the segment is not an API
    /// version.
    static Optional<ApiVersion> ofSegment(String segment) {
        int dot = segment.indexOf('.');
        if (!segment.startsWith("v") || dot < 0) {
            return Optional.empty();
        }
        String major = segment.substring(1, dot);
        String minor = segment.substring(dot + 1);
        return isNumber(major) && isNumber(minor)
                ? Optional.of(new ApiVersion(Integer.parseInt(major), Integer.parseInt(minor)))
                : Optional.empty();
    }

    /// Returns whether a version component consists of 1 to 4 decimal digits.
    private static boolean isNumber(String text) {
        return !text.isEmpty() && text.length() < 5 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    /// Returns whether this API version is 1.`leastMinor` or newer.
    public boolean isAtLeast(int leastMinor) {
        return compareTo(new ApiVersion(1, leastMinor)) >= 0;
    }

    @Override
    public int compareTo(ApiVersion other) {
        return major == other.major ? Integer.compare(minor, other.minor) : Integer.compare(major, other.major);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
