package io.panal.web.cluster;

import java.util.Locale;

/// How a service is, in one word; docs/reference/play-api.md explains each.
enum ServiceCondition {
    HEALTHY,
    STARTING,
    UPDATING,
    PAUSED,
    DEGRADED,
    WAITING,
    CRASHING,
    STOPPED,
    ASLEEP,
    RUNNING,
    COMPLETED,
    FAILED,
    SCHEDULED;

    String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
