package io.panal.core.setting;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A feature that a deployer may use only after `panal user update --grant` has named it.
public enum Grant {
    TEMPLATES,
    VOLUME_LABELS,
    MOVE,
    VERIFY,
    TAKEOVER;

    /// The features that every deployer had before release 0.3.1. A new grant never joins this list.
    public static final List<Grant> LEGACY_DEFAULTS = List.of(TEMPLATES, VOLUME_LABELS, MOVE, VERIFY, TAKEOVER);

    /// Returns the name in commands and in the API, such as `volume-labels`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the names of all grants.
    public static List<String> words() {
        return Stream.of(values()).map(Grant::word).toList();
    }
}
