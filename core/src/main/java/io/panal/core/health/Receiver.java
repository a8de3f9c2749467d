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

/// A receiver of alerts. It is a secret, because a webhook's address is its password. The secret's labels have the
/// settings.
public record Receiver(Secret secret) {
    public String name() {
        return secret.spec().name();
    }

    /// Never show it.
    public String address() {
        return new String(Base64.getMimeDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).strip();
    }

    public AlertFormat format() {
        return settings().find(Label.ALERT_FORMAT).orElse(AlertFormat.JSON);
    }

    Duration period() {
        return settings().find(Label.ALERT_PERIOD).orElse(format().defaultPeriod());
    }

    public SentAlerts sentAlerts() {
        return secret.alerts().orElse(SentAlerts.NONE);
    }

    private Settings settings() {
        return Settings.of(secret.spec().labels(), LabelPlace.SECRET);
    }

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
