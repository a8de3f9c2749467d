package io.panal.kernel.netfilter;

/// A three-valued result: whether a firewall rule's condition holds for no client, possibly for some, or for all
/// clients.
enum Match {
    /// The firewall condition holds for no client's packet.
    NEVER,
    /// The result depends on the client, or on something that is not evaluated.
    MAYBE,
    /// The firewall condition holds for every client's packet.
    ALWAYS;

    /// Converts a certain result of a firewall condition to `ALWAYS` or `NEVER`.
    static Match of(boolean holds) {
        return holds ? ALWAYS : NEVER;
    }

    /// Combines two firewall conditions by three-valued AND: `NEVER` wins, then `MAYBE`.
    Match and(Match other) {
        return compareTo(other) < 0 ? this : other;
    }

    /// Swaps `ALWAYS` and `NEVER` for a negated condition; `MAYBE` stays.
    Match invertIf(boolean isInverted) {
        return isInverted && this != MAYBE ? of(this == NEVER) : this;
    }
}
