package io.panal.web.cluster;

import java.util.Locale;

/// The kinds of objects that the dashboard displays, in their order in messages.
enum PicturePart {
    NODES,
    SERVICES,
    TASKS,
    NETWORKS;

    /// Returns the name of this part's JSON field in the messages `picture` and `changes`.
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
