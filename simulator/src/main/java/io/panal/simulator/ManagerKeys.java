package io.panal.simulator;

import io.panal.core.member.KeyRotation;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The data keys of one simulated manager by number. A manager can read only what was encrypted with a key that it
/// has.
///
/// @param used the number of the key with which it encrypts
/// @param settled nothing on its disk is encrypted with a key before this one
record ManagerKeys(NavigableMap<Integer, Key> held, int used, int settled) {
    /// The keys of a manager that was told of none.
    static final ManagerKeys NONE = new ManagerKeys(new TreeMap<>(), 0, 0);

    /// @param secret distinguishes keys with the same number
    /// @param purpose the reason for which it was created
    record Key(long secret, long purpose) {}

    /// The key with which something was encrypted.
    record KeyTag(int number, Key key) {}

    ManagerKeys {
        held = Collections.unmodifiableNavigableMap(new TreeMap<>(held));
    }

    static ManagerKeys first(long secret) {
        return new ManagerKeys(new TreeMap<>(Collections.singletonMap(1, new Key(secret, 0))), 1, 1);
    }

    int newest() {
        return held.isEmpty() ? 0 : held.lastKey();
    }

    KeyTag currentKeyTag() {
        Key key = held.get(used);
        if (key == null) {
            throw new IllegalStateException("data key %d is missing".formatted(used));
        }
        return new KeyTag(used, key);
    }

    boolean canDecrypt(KeyTag seal) {
        return seal.key().equals(held.get(seal.number()));
    }

    /// As in the daemon, the first of two keys with the same number counts.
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

    /// All keys of both, with the progress of the further one.
    ManagerKeys merge(ManagerKeys others) {
        NavigableMap<Integer, Key> all = new TreeMap<>(held);
        all.putAll(others.held);
        return new ManagerKeys(all, Math.max(used, others.used), Math.max(settled, others.settled));
    }

    KeyRotation.Keys toRotationState(boolean isKnownToAll) {
        return new KeyRotation.Keys(
                newest(), used, settled, held.lastEntry().getValue().purpose(), isKnownToAll);
    }
}
