package io.panal.core.health;

import io.panal.core.model.AlertFormat;
import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Label;
import io.panal.core.model.Problem;
import io.panal.core.model.Secret;
import io.panal.core.model.SentAlerts;
import io.panal.core.model.Settings;
import io.panal.core.setting.LabelPlace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/// A webhook that receives alerts. The receiver is stored as a secret, because a webhook's URL is a credential;
/// the secret's labels hold the settings.
public record Receiver(Secret secret) {
    /// Returns the alert receiver's name, which is the name of the secret.
    public String name() {
        return secret.spec().name();
    }

    /// Returns the webhook's URL, which is a credential and must never be displayed or logged.
    public String address() {
        return new String(Base64.getMimeDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).strip();
    }

    /// Returns the payload format that the receiver expects; generic JSON by default.
    public AlertFormat format() {
        return settings().find(Label.ALERT_FORMAT).orElse(AlertFormat.JSON);
    }

    /// Returns how long a problem must last before an alert is sent, or the interval between pings.
    Duration period() {
        return settings().find(Label.ALERT_PERIOD).orElse(format().defaultPeriod());
    }

    /// Returns the receiver's persisted open alerts and delivery status.
    public SentAlerts sentAlerts() {
        return secret.alerts().orElse(SentAlerts.NONE);
    }

    /// Parses the alert webhook's settings from the labels of its secret.
    private Settings settings() {
        return Settings.of(secret.spec().labels(), LabelPlace.SECRET);
    }

    /// Returns a warning if the last alert could not be delivered to this webhook.
    Optional<Problem> findDeliveryProblem(Observation observation) {
        if (sentAlerts().error().isEmpty()) {
            return Optional.empty();
        }
        Condition failing = Condition.warning(
                Kind.ALERTS,
                "alerts do not reach %s: %s".formatted(name(), sentAlerts().error()),
                "repair the receiver, and run `panal alert test %s`".formatted(name()));
        return Optional.of(Problem.of(
                new Problem.Subject("alert", secret.id().value(), name()),
                failing.withSince(observation.toWallClock(secret.meta().updatedAt()))));
    }
}
