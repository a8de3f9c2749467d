package io.panal.api.setting;

import io.panal.api.reason.LabelText;
import java.util.List;
import java.util.Optional;

/// The definition of an `io.panal.*` label: key, value type, default and access rights.
///
/// @param key the key, such as `io.panal.scale.min`; a trailing `.NAME` stands for any name
/// @param defaultValue the value if the label is missing
/// @param access the users who may write the label, and the reason
/// @param isVisible whether users with the viewer role see the value
/// @param prerequisite another label without which this label would have no effect
public record Setting<T>(
        String key,
        List<LabelPlace> places,
        ValueType<T> type,
        Optional<Default<T>> defaultValue,
        Access access,
        boolean isVisible,
        Optional<Setting<?>> prerequisite) {
    /// The common prefix of the label keys that Panal interprets.
    public static final String PREFIX = "io.panal.";
    /// The placeholder at the end of a label key that matches any suffix.
    private static final String ANY_NAME = "NAME";

    /// The default value of a label, both as a string and parsed.
    ///
    /// @param text the value as written by a user
    public record Default<T>(String text, T value) {}

    /// Defines a label that only administrators may write.
    ///
    /// @param name the key without [#PREFIX]
    public static <T> Setting<T> label(String name, ValueType<T> type, LabelPlace... places) {
        return new Setting<>(
                PREFIX + name, List.of(places), type, Optional.empty(), Access.ADMIN, false, Optional.empty());
    }

    /// Returns this definition with a default value, parsed from `text`.
    public Setting<T> orElse(String text) {
        var parsed = new Default<>(text, type.parser().apply(text));
        return new Setting<>(key, places, type, Optional.of(parsed), access, isVisible, prerequisite);
    }

    /// Returns this definition with another access level, so that deployers may write the label.
    public Setting<T> openedAs(Access next) {
        return new Setting<>(key, places, type, defaultValue, next, isVisible, prerequisite);
    }

    /// Returns this definition with the label's value visible to users with the viewer role.
    public Setting<T> visible() {
        return new Setting<>(key, places, type, defaultValue, access, true, prerequisite);
    }

    /// Returns this definition with a prerequisite: the label is an error unless `other` is also set.
    public Setting<T> needs(Setting<?> other) {
        return new Setting<>(key, places, type, defaultValue, access, isVisible, Optional.of(other));
    }

    /// Returns the label key with `name` in place of the placeholder `NAME`.
    public String keyFor(String name) {
        return key.replace(ANY_NAME, name);
    }

    /// Returns whether a label key belongs to this definition. A trailing `NAME` in the definition matches any
    /// suffix.
    public boolean matches(String label) {
        return key.endsWith(ANY_NAME)
                ? label.regionMatches(0, key, 0, key.length() - ANY_NAME.length())
                : label.equals(key);
    }

    /// Returns whether an empty value is accepted and means that the label is unset. An empty variable can thus
    /// switch a backup off. False for service labels, where an empty access restriction must not make an HTTPS
    /// route public.
    public boolean mayBeEmpty() {
        return defaultValue.isEmpty() && (places.contains(LabelPlace.VOLUME) || places.contains(LabelPlace.SWARM));
    }

    /// Returns a phrase for error messages on where the label belongs and how to set the label there.
    public String directions() {
        return places.stream()
                .map(LabelPlace::directions)
                .reduce(LabelText.OR_OTHER_PLACE::format)
                .orElse("");
    }

    @Override
    public String toString() {
        return key;
    }
}
