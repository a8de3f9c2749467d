package io.panal.core.setting;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The definition of one label.
///
/// @param key such as `io.panal.scale.min`; one that ends with `.NAME` stands for any name there
/// @param defaultValue counts if the label is missing
/// @param access who may write the label, and why
/// @param isVisible whether viewers see the value
/// @param prerequisite the label without which this one would have no effect
public record Setting<T>(
        String key,
        List<LabelPlace> places,
        ValueType<T> type,
        Optional<Default<T>> defaultValue,
        Access access,
        boolean isVisible,
        Optional<Setting<?>> prerequisite) {
    public static final String PREFIX = "io.panal.";
    private static final String ANY_NAME = "NAME";

    /// @param text the value as a user would write it
    public record Default<T>(String text, T value) {}

    /// Defines a label that only administrators may write.
    ///
    /// @param name the key without [#PREFIX]
    public static <T> Setting<T> label(String name, ValueType<T> type, LabelPlace... places) {
        return new Setting<>(
                PREFIX + name, List.of(places), type, Optional.empty(), Access.ADMIN, false, Optional.empty());
    }

    public Setting<T> orElse(String text) {
        var parsed = new Default<>(text, type.parser().apply(text));
        return new Setting<>(key, places, type, Optional.of(parsed), access, isVisible, prerequisite);
    }

    /// Returns this label, opened to the deployers that `next` describes.
    public Setting<T> openedAs(Access next) {
        return new Setting<>(key, places, type, defaultValue, next, isVisible, prerequisite);
    }

    public Setting<T> visible() {
        return new Setting<>(key, places, type, defaultValue, access, true, prerequisite);
    }

    public Setting<T> needs(Setting<?> other) {
        return new Setting<>(key, places, type, defaultValue, access, isVisible, Optional.of(other));
    }

    /// The key with this in place of `NAME`.
    public String keyFor(String name) {
        return key.replace(ANY_NAME, name);
    }

    public boolean matches(String label) {
        return key.endsWith(ANY_NAME)
                ? label.regionMatches(0, key, 0, key.length() - ANY_NAME.length())
                : label.equals(key);
    }

    /// Whether an empty value counts as no label, as when a variable switches a backup off. An empty guard of a
    /// service must not open its route.
    public boolean mayBeEmpty() {
        return defaultValue.isEmpty() && (places.contains(LabelPlace.VOLUME) || places.contains(LabelPlace.SWARM));
    }

    /// Where the label belongs, and how to put it there.
    public String directions() {
        return places.stream().map(LabelPlace::directions).collect(Collectors.joining(", or to "));
    }

    @Override
    public String toString() {
        return key;
    }
}
