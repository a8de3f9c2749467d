package io.panal.core.health;

import static java.lang.System.Logger.Level.ERROR;

import io.panal.core.codec.Codec;
import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Secret;
import io.panal.core.text.Durations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A receiver of alerts. It is a secret, because a webhook's address is its password. The secret's labels have the
/// settings, and what the leader has sent, so that the next leader knows it.
public record Receiver(Secret secret) {
    public static final String PREFIX = "io.panal.alert.";
    /// How long a problem must last, or the time between two pings, as Docker writes durations.
    public static final String PERIOD = PREFIX + "period";
    /// JSON of the [Open] alerts.
    public static final String OPEN = PREFIX + "open";
    /// Why the last message failed.
    public static final String ERROR = PREFIX + "error";
    /// When a message or a test last arrived. A ping or a repetition sets it only after an error.
    public static final String DELIVERED = PREFIX + "delivered";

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

    /// The problems that were sent, and whose end was not.
    record Open(List<Problem> problems) {
        Open {
            problems = List.copyOf(problems);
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

    /// Empty if somebody has spoilt the label; the problems are then sent again.
    public static List<Problem> open(Map<String, String> labels) {
        String text = labels.getOrDefault(OPEN, "");
        try {
            return text.isEmpty()
                    ? List.of()
                    : Codec.JSON
                            .read(text.getBytes(StandardCharsets.UTF_8), Open.class)
                            .problems();
        } catch (Codec.Malformed _) {
            return List.of();
        }
    }

    String label(String name) {
        return secret.spec().labels().getOrDefault(name, "");
    }

    Optional<Problem> problem(Observation seen) {
        Condition failing = Condition.warning(
                Kind.ALERTS,
                "alerts do not reach %s: %s".formatted(name(), label(ERROR)),
                "repair the receiver, and run `panal alert test %s`".formatted(name()));
        return Optional.of(Problem.of(
                        new Problem.Subject("alert", secret.id().value(), name()),
                        failing.withSince(seen.dated(secret.meta().updatedAt()))))
                .filter(_ -> !label(ERROR).isEmpty());
    }
}
