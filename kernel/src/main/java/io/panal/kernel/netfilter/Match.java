package io.panal.kernel.netfilter;

/// A three-valued result: whether a firewall rule's condition holds for no client, possibly for some, or for all
/// clients.
enum Match {
    NEVER,
    /// The result depends on the client, or on something that is not evaluated.
    MAYBE,
    ALWAYS;

    static Match of(boolean holds) {
        return holds ? ALWAYS : NEVER;
    }

    Match and(Match other) {
        return compareTo(other) < 0 ? this : other;
    }

    Match invertIf(boolean isInverted) {
        return isInverted && this != MAYBE ? of(this == NEVER) : this;
    }
}
