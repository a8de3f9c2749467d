package io.panal.web.cluster;

import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// The result of reading a cluster once.
///
/// @param failures failed and rejected tasks by id; most of them are replaced and not in the picture
record ClusterObservation(Picture picture, Map<String, ObjectNode> failures) {
    static final ClusterObservation NONE = new ClusterObservation(Picture.NONE, Map.of());

    ClusterObservation asUnreachable(String reason) {
        return new ClusterObservation(picture.withReadError(reason), failures);
    }
}
