package io.panal.core.member;

import java.util.Optional;

/// Decides the next step in rotating the data keys, which encrypt the Raft log and snapshots on every member's
/// disk. The leader takes the steps, and a new leader continues the rotation.
///
/// All members receive a key before any member uses that key. Afterwards a snapshot replaces everything that was
/// encrypted with an older key.
public final class KeyRotation {
    private KeyRotation() {}

    /// The state of the data keys in the leader's Raft log.
    ///
    /// @param newest the id of the last key that was created
    /// @param used the id of the key that encrypts new entries
    /// @param settled the id of the oldest key that still encrypts data on any disk
    /// @param purpose a number that identifies why the newest key was created; a different number requests a new
    ///     key
    /// @param knownToAll whether every member, reachable or not, and any joining node has received the newest key;
    ///     see [#mayJoin]
    public record Keys(int newest, int used, int settled, long purpose, boolean knownToAll) {}

    /// A step of a key rotation, which the leader appends to the Raft log.
    public sealed interface Step {
        /// Distributes a new data key to all members, without activating the key.
        record Know(int id, long purpose) implements Step {}

        /// Makes all members encrypt with this data key from now on.
        record Use(int id) implements Step {}

        /// Makes all members delete the data that was encrypted with older keys.
        record Settle(int id) implements Step {}
    }

    /// Returns whether a node may join the Raft group, which requires the newest log encryption key.
    ///
    /// The key is needed because the node might receive only a snapshot, encrypted with the current key. The key
    /// does not change until the join has succeeded or failed.
    ///
    /// @param known the id of the newest key that the node has
    /// @param newest the id of the newest key that the leader has
    public static boolean mayJoin(int known, int newest) {
        return known >= newest;
    }

    /// Returns the next step in rotating the Raft log's encryption key: distribute a new key, activate the key, or
    /// delete data under older keys.
    ///
    /// @param desired the number that identifies the requested rotation; 0 for none
    /// @return empty if there is nothing to do, or if a member has not received the newest key yet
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
