package io.panal.core.model;

import java.time.Instant;

/// An object's version and times.
///
/// Only the store sets them, when it applies a change.
public record Meta(Version version, Instant createdAt, Instant updatedAt) {
    /// For an object that the store has not stored yet.
    public static final Meta UNSTAMPED = new Meta(new Version(0), Instant.EPOCH, Instant.EPOCH);

    /// The cluster-wide number of the change that stored the object. An update names the version on which it is
    /// based.
    public record Version(long index) {}

    public Meta withVersion(long index, Instant at) {
        return new Meta(new Version(index), createdAt.equals(Instant.EPOCH) ? at : createdAt, at);
    }
}
