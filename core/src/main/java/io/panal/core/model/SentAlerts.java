package io.panal.core.model;

import io.panal.core.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// What the leader has sent to a receiver of alerts, so that the next leader knows it.
///
/// @param problems the problems that were sent, and whose end was not
/// @param error why the last message failed; empty if it arrived
/// @param deliveredAt when a message or a test last arrived. A ping or a repetition sets it only after an error
public record SentAlerts(List<Problem> problems, String error, Optional<Instant> deliveredAt) {
    public static final SentAlerts NONE = new SentAlerts(List.of(), "", Optional.empty());

    public SentAlerts {
        problems = List.copyOf(problems);
    }

    /// Removes the state of release 0.2.0 from these labels. If somebody has spoilt it, the problems are sent again.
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
