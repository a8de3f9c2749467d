package io.panal.core.member;

import java.util.Optional;

/// Decides the next step when the swarm changes its data keys, which encrypt the log and snapshots on every
/// member's disk. The leader takes the steps, and a new leader continues them.
///
/// All members learn a key before any of them uses it. Afterwards a snapshot replaces everything that was
/// encrypted with an older key.
public final class KeyRotation {
    private KeyRotation() {}

    /// The keys in the leader's log.
    ///
    /// @param newest the last key that was created
    /// @param used the key that encrypts new entries
    /// @param settled the oldest key that still encrypts data on any disk
    /// @param purpose why the newest key was created; another number requests another key
    /// @param knownToAll whether every member, reachable or not, has learnt the newest key, and also a node that
    ///     is joining, see [#mayJoin]
    public record Keys(int newest, int used, int settled, long purpose, boolean knownToAll) {}

    /// An entry for the log.
    public sealed interface Step {
        /// Tells all members a new key.
        record Know(int id, long purpose) implements Step {}

        /// All members encrypt with this key from now on.
        record Use(int id) implements Step {}

        /// All members delete data that was encrypted with older keys.
        record Settle(int id) implements Step {}
    }

    /// Whether a node may join as a member. It may receive only a snapshot, which is encrypted with the present
    /// key. No other key comes into use before the node has joined or failed to join.
    ///
    /// @param known the newest key that the node has learnt
    /// @param newest the newest key that the leader knows
    public static boolean mayJoin(int known, int newest) {
        return known >= newest;
    }

    /// @param desired the purpose for which the newest key should have been created; 0 for no change
    /// @return empty if there is nothing to do, or if a member has not learnt the newest key yet
    public static Optional<Step> next(Keys keys, long desired) {
        if (keys.newest() != keys.used()) {
            return keys.knownToAll() ? Optional.of(new Step.Use(keys.newest())) : Optional.empty();
        }
        if (keys.settled() != keys.used()) {
            return Optional.of(new Step.Settle(keys.used()));
        }
        return desired == 0 || keys.purpose() == desired
                ? Optional.empty()
                : Optional.of(new Step.Know(keys.newest() + 1, desired));
    }
}
