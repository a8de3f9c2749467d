package io.panal.core.store;

/// Estimates the cost of a set of cluster objects: the heap usage in the daemons, and the work to process the
/// objects once.
///
/// @param requestedBytes the heap for the specs, tasks, secrets and configs that users have requested
/// @param retainedBytes the heap for the previous specs, revisions and volumes that the swarm also keeps
/// @param historyBytes the heap for a stack's deployment history
/// @param values a measure of the processing work: the `HeapSize.values` of specs, plus the distinct placeholders
///     of templates
/// @param templateBytes the expanded size of templates for all tasks of services with a fixed task count
/// @param templateBytesPerNode the expanded size of templates for global services, on each node
public record Footprint(
        long requestedBytes,
        long retainedBytes,
        long historyBytes,
        long values,
        long templateBytes,
        long templateBytesPerNode) {
    /// The zero heap estimate, for an empty set of objects.
    public static final Footprint NONE = new Footprint(0, 0, 0, 0, 0, 0);

    /// Creates the heap usage estimate for a user-supplied object, such as a spec or a secret.
    static Footprint ofRequested(long bytes, long values) {
        return new Footprint(bytes, 0, 0, values, 0, 0);
    }

    /// Creates the heap estimate for data that the swarm keeps besides the users' current objects, such as a
    /// service's previous spec.
    static Footprint ofRetained(long bytes) {
        return new Footprint(0, bytes, 0, 0, 0, 0);
    }

    /// Creates the heap estimate of an entry in a stack's deployment history.
    static Footprint ofHistory(long bytes) {
        return new Footprint(0, 0, bytes, 0, 0, 0);
    }

    /// Returns the estimated heap usage in bytes, excluding the stacks' deployment history, which the leader trims
    /// automatically.
    public long objectBytes() {
        return requestedBytes + retainedBytes;
    }

    /// Returns the total size of the templates after expansion for all tasks. The size depends on `nodes`, the
    /// swarm's node count, because a global service has a task on each node.
    public long templateBytesOn(int nodes) {
        return templateBytes + templateBytesPerNode * nodes;
    }

    /// Adds or subtracts another heap usage estimate, field by field, and returns the result.
    ///
    /// @param sign the factor for `other`: 1 to add, -1 to subtract
    Footprint add(Footprint other, int sign) {
        return new Footprint(
                requestedBytes + sign * other.requestedBytes,
                retainedBytes + sign * other.retainedBytes,
                historyBytes + sign * other.historyBytes,
                values + sign * other.values,
                templateBytes + sign * other.templateBytes,
                templateBytesPerNode + sign * other.templateBytesPerNode);
    }
}
