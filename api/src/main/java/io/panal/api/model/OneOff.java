package io.panal.api.model;

import java.util.Locale;
import java.util.Map;

/// The kind of a job that `panal run` has made from a service. Such a job has its stack's label, and is no part of
/// the stack's releases.
public enum OneOff {
    /// The container starts when its client has attached, and stops when that client leaves.
    ATTACHED,
    /// The container runs without a client.
    DETACHED;

    /// The container label by which a node knows a container of [#ATTACHED].
    public static final String AWAITS_CLIENT_LABEL = "internal.panal.awaits-client";

    /// Returns the value of [Label#ONE_OFF].
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns whether a service with these labels is a one-off job.
    public static boolean isOneOff(Map<String, String> labels) {
        return labels.containsKey(Label.ONE_OFF.key());
    }

    /// Returns whether a service with these labels is a one-off job of this kind.
    public boolean isKindOf(Map<String, String> labels) {
        return word().equals(labels.get(Label.ONE_OFF.key()));
    }
}
