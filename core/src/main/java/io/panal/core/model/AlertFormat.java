package io.panal.core.model;

import java.time.Duration;

/// The payload format of the messages sent to an alert receiver.
public enum AlertFormat {
    /// Sends alerts in Panal's own JSON format, for generic webhooks.
    JSON,
    /// Sends alerts as messages for a Slack incoming webhook.
    SLACK,
    /// Sends alerts in the format of Prometheus Alertmanager.
    ALERTMANAGER,
    /// A heartbeat request that lists no problems, sent regularly while the swarm has a working leader.
    PING;

    /// Returns the default of [Label#ALERT_PERIOD]: 60 seconds between pings, or for other formats the 30 seconds
    /// that a problem must last before an alert.
    public Duration defaultPeriod() {
        return Duration.ofSeconds(this == PING ? 60 : 30);
    }
}
