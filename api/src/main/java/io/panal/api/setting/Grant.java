package io.panal.api.setting;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A feature that a deployer may use only after an administrator's `panal user update --grant`.
public enum Grant {
    /// Permits a deployer to use templates with placeholders.
    TEMPLATES,
    /// Permits a deployer to configure volumes with `io.panal.*` labels.
    VOLUME_LABELS,
    /// Permits a deployer to move a volume to another node.
    MOVE,
    /// Permits a deployer to verify a backup by a test restore.
    VERIFY,
    /// Permits a deployer to fail a volume over to the standby replica.
    TAKEOVER,
    /// Permits a deployer to build the images of the user's stacks on a manager.
    BUILD;

    /// The features that every deployer with deploy rights had before release 0.4.0. Never add a new grant to this
    /// list.
    public static final List<Grant> LEGACY_DEFAULTS = List.of(TEMPLATES, VOLUME_LABELS, MOVE, VERIFY, TAKEOVER);

    /// Returns the name in commands and in the API, such as `volume-labels`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the permission names that `panal user update --grant` accepts.
    public static List<String> words() {
        return Stream.of(values()).map(Grant::word).toList();
    }
}
