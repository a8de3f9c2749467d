package io.panal.simulator;

import io.panal.core.member.KeyRotation;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The data keys with which a simulated manager encrypts the Raft log. A manager can read only data whose key the
/// manager has.
///
/// @param held the keys by number
/// @param used the number of the key that encrypts new data
/// @param settled the number of the oldest key with which anything on the manager's disk is still encrypted
record ManagerKeys(NavigableMap<Integer, Key> held, int used, int settled) {
    /// The empty key set of a manager that has not received any key yet.
    static final ManagerKeys NONE = new ManagerKeys(new TreeMap<>(), 0, 0);

    /// A simulated data encryption key.
    ///
    /// @param secret a random value that distinguishes keys with the same number
    /// @param purpose the reason for the key's creation: a hash of the unlock key, or 0
    record Key(long secret, long purpose) {}

    /// Identifies the data key with which a log entry or a snapshot was encrypted.
    record KeyTag(int number, Key key) {}

    ManagerKeys {
        held = Collections.unmodifiableNavigableMap(new TreeMap<>(held));
    }

    /// Returns the key set of a new Raft log, with only encryption key number 1.
    static ManagerKeys first(long secret) {
        return new ManagerKeys(new TreeMap<>(Collections.singletonMap(1, new Key(secret, 0))), 1, 1);
    }

    /// Returns the number of the newest encryption key, or 0 without keys.
    int newest() {
        return held.isEmpty() ? 0 : held.lastKey();
    }

    /// Returns the identity of the key that encrypts new log entries and snapshots.
    KeyTag currentKeyTag() {
        Key key = held.get(used);
        if (key == null) {
            throw new IllegalStateException("data key %d is missing".formatted(used));
        }
        return new KeyTag(used, key);
    }

    /// Returns whether this key set contains the key with which an entry or snapshot was encrypted.
    boolean canDecrypt(KeyTag seal) {
        return seal.key().equals(held.get(seal.number()));
    }

    /// Returns the Raft log's encryption keys after one step of a key rotation. As in the real daemon, a new key
    /// is ignored if a key with the same number exists.
    ManagerKeys withStep(KeyRotation.Step step, long secret) {
        return switch (step) {
            case KeyRotation.Step.Know(int id, long purpose) -> {
                NavigableMap<Integer, Key> more = new TreeMap<>(held);
                more.putIfAbsent(id, new Key(secret, purpose));
                yield new ManagerKeys(more, used, settled);
            }
            case KeyRotation.Step.Use(int id) ->
                held.containsKey(id) ? new ManagerKeys(held, Math.max(used, id), settled) : this;
            case KeyRotation.Step.Settle(int id) -> new ManagerKeys(held, used, Math.max(settled, id));
        };
    }

    /// Returns the union of both key sets, with the more advanced rotation progress.
    ManagerKeys merge(ManagerKeys others) {
        NavigableMap<Integer, Key> all = new TreeMap<>(held);
        all.putAll(others.held);
        return new ManagerKeys(all, Math.max(used, others.used), Math.max(settled, others.settled));
    }

    /// Summarizes these keys as the input from which [KeyRotation] chooses the next step.
    ///
    /// @param isKnownToAll whether all Raft members have the newest key
    KeyRotation.Keys toRotationState(boolean isKnownToAll) {
        return new KeyRotation.Keys(
                newest(), used, settled, held.lastEntry().getValue().purpose(), isKnownToAll);
    }
}
