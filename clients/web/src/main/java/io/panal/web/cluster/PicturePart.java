package io.panal.web.cluster;

import java.util.Locale;

/// The kinds of objects that the dashboard displays, in their order in messages.
enum PicturePart {
    /// The dashboard's list of swarm nodes.
    NODES,
    /// The dashboard's list of services.
    SERVICES,
    /// The dashboard's list of tasks.
    TASKS,
    /// The dashboard's list of swarm-scoped networks.
    NETWORKS;

    /// Returns the JSON field name for this kind of object, such as `nodes`, in the browser messages `picture` and
    /// `changes`.
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
