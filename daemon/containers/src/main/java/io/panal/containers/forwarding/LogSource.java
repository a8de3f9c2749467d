package io.panal.containers.forwarding;

import java.util.Map;

/// The metadata by which log receivers identify the container that wrote a line.
///
/// @param attributes the labels and environment variables that the user has selected
/// @param tag the name under which receivers store the lines
public record LogSource(
        String id, String name, String image, String imageId, Map<String, String> attributes, String tag) {
    private static final int SHORT_ID_LENGTH = 12;

    /// Returns the first 12 characters of the container's ID.
    String shortId() {
        return id.substring(0, SHORT_ID_LENGTH);
    }
}
