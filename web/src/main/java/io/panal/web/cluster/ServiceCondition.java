package io.panal.web.cluster;

import java.util.Locale;

/// The one-word status of a service in the dashboard. `docs/reference/play-api.md` explains each value.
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
