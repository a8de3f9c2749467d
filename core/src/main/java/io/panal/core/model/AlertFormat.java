package io.panal.core.model;

import java.time.Duration;

/// The payload format of the messages sent to an alert receiver.
public enum AlertFormat {
    JSON,
    SLACK,
    ALERTMANAGER,
    /// A heartbeat request that lists no problems, sent regularly while the swarm has a working leader.
    PING;

    /// Returns the default period of an alert receiver with this format: 60 seconds for pings, and otherwise 30
    /// seconds.
    public Duration defaultPeriod() {
        return Duration.ofSeconds(this == PING ? 60 : 30);
    }
}
