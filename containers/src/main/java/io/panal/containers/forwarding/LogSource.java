package io.panal.containers.forwarding;

import java.util.Map;

/// The container that lines come from, as receivers identify it.
///
/// @param attributes labels and variables that the user has selected
/// @param tag the name under which receivers store the lines
public record LogSource(
        String id, String name, String image, String imageId, Map<String, String> attributes, String tag) {
    private static final int SHORT_ID_LENGTH = 12;

    String shortId() {
        return id.substring(0, SHORT_ID_LENGTH);
    }
}
