package io.panal.core.store;

import java.util.Optional;

/// One object before and after a change; at least one of the two is present.
///
/// @param previous empty if the object is new
/// @param next empty if the object was deleted
record ObjectChange<T>(Optional<T> previous, Optional<T> next) {
    /// The object after the change, or before it if it was deleted.
    T object() {
        return next.isPresent() ? next.get() : previous.orElseThrow();
    }

    /// 1 if the object is new, -1 if it was deleted, otherwise 0.
    int countDelta() {
        return (next.isPresent() ? 1 : 0) - (previous.isPresent() ? 1 : 0);
    }
}
