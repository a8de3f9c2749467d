package io.panal.api.model;

import io.panal.api.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The delivery state of an alert receiver, stored so that the next leader can continue.
///
/// @param problems the problems that were reported and not yet reported as resolved
/// @param error the reason why the last message failed; empty after a delivery
/// @param deliveredAt the time of the last delivered message or test. A ping or a repeated message sets the time
///     only after an error
public record SentAlerts(List<Problem> problems, String error, Optional<Instant> deliveredAt) {
    /// The state of an alert receiver to which nothing has been sent.
    public static final SentAlerts NONE = new SentAlerts(List.of(), "", Optional.empty());

    public SentAlerts {
        problems = List.copyOf(problems);
    }

    /// Removes the labels in which release 0.2.0 stored the delivery state, and returns that state. If the labels
    /// are corrupt, the problems are sent again.
    static SentAlerts extractFromLegacyLabels(Map<String, String> labels) {
        byte[] open =
                Objects.toString(labels.remove("io.panal.alert.open"), "{}").getBytes(StandardCharsets.UTF_8);
        String error = Objects.toString(labels.remove("io.panal.alert.error"), "");
        Optional<String> time = Optional.ofNullable(labels.remove("io.panal.alert.delivered"));
        try {
            List<Problem> problems =
                    Codec.JSON.readLimited(open, SentAlerts.class).problems();
            return new SentAlerts(problems, error, time.map(Instant::parse));
        } catch (Codec.Malformed | DateTimeParseException _) {
            return new SentAlerts(List.of(), error, Optional.empty());
        }
    }
}
