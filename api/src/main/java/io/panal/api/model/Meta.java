package io.panal.api.model;

import java.time.Instant;

/// The version, creation time and update time of a stored object.
///
/// Only the store sets these values, when applying a change.
public record Meta(Version version, Instant createdAt, Instant updatedAt) {
    /// The placeholder metadata of an object that has not been stored yet.
    public static final Meta UNSTAMPED = new Meta(new Version(0), Instant.EPOCH, Instant.EPOCH);

    /// The cluster-wide number of the change that last stored an object. An update names the base version, for
    /// optimistic locking.
    public record Version(long index) {}

    /// Returns the metadata after a write with version `index` at time `at`. The first write also sets the
    /// creation time.
    public Meta withVersion(long index, Instant at) {
        return new Meta(new Version(index), createdAt.equals(Instant.EPOCH) ? at : createdAt, at);
    }
}
