package io.panal.core.setting;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A feature that a deployer (a non-admin user) may use only after an administrator's `panal user update --grant`.
public enum Grant {
    /// Permits a non-admin user to use templates with placeholders.
    TEMPLATES,
    /// Permits a non-admin user to configure volumes with `io.panal.*` labels.
    VOLUME_LABELS,
    /// Permits a non-admin user to move a volume to another node.
    MOVE,
    /// Permits a non-admin user to verify a backup by a test restore.
    VERIFY,
    /// Permits a non-admin user to fail a volume over to the standby replica.
    TAKEOVER,
    /// Permits a non-admin user to build the images of the user's stacks on a manager.
    BUILD;

    /// The features that every non-admin user with deploy rights had before release 0.4.0. Never add a new grant
    /// to this list.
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
