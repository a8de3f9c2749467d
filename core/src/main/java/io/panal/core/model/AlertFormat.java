package io.panal.core.model;

import java.time.Duration;

/// The form of the messages that a receiver of alerts gets.
public enum AlertFormat {
    JSON,
    SLACK,
    ALERTMANAGER,
    /// No problems, but a regular request while the swarm has a leader that works.
    PING;

    public Duration defaultPeriod() {
        return Duration.ofSeconds(this == PING ? 60 : 30);
    }
}
