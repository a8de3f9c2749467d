package io.panal.kernel.netfilter;

/// Says for which clients a rule's condition holds.
enum Match {
    NEVER,
    /// It depends on the client, or on something that is not evaluated.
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
