package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Problem;
import io.panal.core.model.Secret;
import io.panal.core.model.SentAlerts;
import io.panal.core.text.Durations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A receiver of alerts. It is a secret, because a webhook's address is its password. The secret's labels have the
/// settings.
public record Receiver(Secret secret) {
    public static final String PREFIX = "io.panal.alert.";
    /// How long a problem must last, or the time between two pings, as Docker writes durations.
    public static final String PERIOD = PREFIX + "period";

    /// The form of the messages.
    public enum Format {
        JSON,
        SLACK,
        ALERTMANAGER,
        /// No problems, but a regular request while the swarm has a leader that works.
        PING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Format> of(String word) {
            return Stream.of(values())
                    .filter(format -> format.word().equals(word))
                    .findFirst();
        }

        public Duration defaultPeriod() {
            return Duration.ofSeconds(this == PING ? 60 : 30);
        }
    }

    public String name() {
        return secret.spec().name();
    }

    /// Never show it.
    public String address() {
        return new String(Base64.getMimeDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).strip();
    }

    public Format format() {
        return Format.of(label(Secret.ALERT_FORMAT)).orElse(Format.JSON);
    }

    Duration period() {
        return Durations.parse(label(PERIOD)).orElse(format().defaultPeriod());
    }

    public SentAlerts sent() {
        return secret.alerts().orElse(SentAlerts.NONE);
    }

    private String label(String name) {
        return secret.spec().labels().getOrDefault(name, "");
    }

    Optional<Problem> problem(Observation seen) {
        if (sent().error().isEmpty()) {
            return Optional.empty();
        }
        Condition failing = Condition.warning(
                Kind.ALERTS,
                "alerts do not reach %s: %s".formatted(name(), sent().error()),
                "repair the receiver, and run `panal alert test %s`".formatted(name()));
        return Optional.of(Problem.of(
                new Problem.Subject("alert", secret.id().value(), name()),
                failing.withSince(seen.dated(secret.meta().updatedAt()))));
    }
}
