package io.panal.web.cluster;

import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// The result of reading a cluster once.
///
/// @param failures failed and rejected tasks by id; most of them are replaced and not in the picture
record Sighting(Picture picture, Map<String, ObjectNode> failures) {
    static final Sighting NONE = new Sighting(Picture.NONE, Map.of());

    Sighting unreachable(String reason) {
        return new Sighting(picture.unreachable(reason), failures);
    }
}
