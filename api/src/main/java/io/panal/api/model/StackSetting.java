package io.panal.api.model;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A setting of a whole stack. Each is a config of the stack with [Label#STACK_SETTING], so it outlasts
/// deployments and rollbacks, and ends with the stack.
public enum StackSetting {
    /// The variables of `panal env set`, as JSON. Only clients read them.
    VARIABLES,
    /// The time at which the leader removes a preview with its volumes, in the form of RFC 3339.
    EXPIRY,
    /// The message with which the stack's routes respond instead of the services.
    MAINTENANCE;

    /// Returns the value of the label.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the setting that a config with these labels holds, if any.
    public static Optional<StackSetting> of(Map<String, String> labels) {
        String word = labels.get(Label.STACK_SETTING.key());
        return word == null
                ? Optional.empty()
                : Stream.of(values())
                        .filter(setting -> setting.word().equals(word))
                        .findFirst();
    }

    /// Returns the text of a setting's config.
    public static String decode(String base64) {
        return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    }

    /// Returns the time in the text of [#EXPIRY]; empty for any other text.
    public static Optional<Instant> parseExpiry(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
