package io.panal.core.store;

import java.util.Optional;

/// An object's value before and after a change; at least one value is present.
///
/// @param previous the old value; empty if the object is new
/// @param next the new value; empty if the object was deleted
record ObjectChange<T>(Optional<T> previous, Optional<T> next) {
    /// Returns the object's new value, or the last value of a deleted object.
    T object() {
        return next.isPresent() ? next.get() : previous.orElseThrow();
    }

    /// Returns 1 if the object was created, -1 if deleted, and 0 if replaced.
    int countDelta() {
        return (next.isPresent() ? 1 : 0) - (previous.isPresent() ? 1 : 0);
    }
}
