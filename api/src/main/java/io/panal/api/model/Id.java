package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/// The typed id of a cluster object: 25 characters of base 36, as in the Engine API.
///
/// @param <T> the kind of object, so that the compiler distinguishes a task's id from a node's id
public record Id<T>(@JsonValue String value) implements Comparable<Id<T>> {
    @JsonCreator
    public Id {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("an id has at least one character");
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the state shares ids, and their texts are seldom in the cache
    public int compareTo(Id<T> other) {
        return this == other ? 0 : value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
