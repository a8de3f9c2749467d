package io.panal.web.cluster;

import java.util.Locale;

/// The one-word status of a service in the dashboard. `docs/reference/play-api.md` explains each value.
enum ServiceCondition {
    /// All desired tasks of the service are running.
    HEALTHY,
    /// Some tasks are not running yet, and none was lost.
    STARTING,
    /// A rolling update or a rollback is in progress.
    UPDATING,
    /// A rolling update or a rollback is paused.
    PAUSED,
    /// The service lacks tasks, because tasks have exited or nodes are down.
    DEGRADED,
    /// A task cannot be scheduled, for lack of a suitable node or a required service.
    WAITING,
    /// At least one replica is in a crash loop.
    CRASHING,
    /// The service is scaled to zero replicas.
    STOPPED,
    /// An autoscaled service has zero replicas until there is load.
    ASLEEP,
    /// A job has not reached the desired number of completions yet.
    RUNNING,
    /// A job, or a service without restarts, has finished successfully.
    COMPLETED,
    /// A task has failed, and the restart policy allows no replacement.
    FAILED,
    /// A cron job is waiting for the next run.
    SCHEDULED;

    /// Returns this service status in lower case, as in the dashboard's JSON.
    String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
