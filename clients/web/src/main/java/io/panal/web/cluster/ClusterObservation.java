package io.panal.web.cluster;

import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// The dashboard's view of a cluster after one refresh, with the failed tasks.
///
/// @param failures the failed and rejected tasks, by id; most are already replaced and absent from `picture`
record ClusterObservation(Picture picture, Map<String, ObjectNode> failures) {
    /// The empty dashboard state before the cluster has been read.
    static final ClusterObservation NONE = new ClusterObservation(Picture.NONE, Map.of());

    /// Returns a copy that marks the cluster as unreachable.
    ClusterObservation asUnreachable(String reason) {
        return new ClusterObservation(picture.withReadError(reason), failures);
    }
}
