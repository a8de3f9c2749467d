package io.panal.core.store;

/// An estimate of the heap that a set of objects takes in the daemons, and of the work of a pass over the objects.
///
/// @param requestedBytes the heap for the specs, tasks, secrets and configs that users have requested
/// @param retainedBytes the heap for the previous specs, revisions and volumes that the swarm also keeps
/// @param historyBytes the heap for a stack's recorded releases
/// @param values the `HeapSize.values` of specs, plus the distinct placeholders of templates
/// @param templateBytes the expanded size of templates for all tasks of services with a fixed task count
/// @param templateBytesPerNode the expanded size of templates for global services, on each node
public record Footprint(
        long requestedBytes,
        long retainedBytes,
        long historyBytes,
        long values,
        long templateBytes,
        long templateBytesPerNode) {
    public static final Footprint NONE = new Footprint(0, 0, 0, 0, 0, 0);

    /// Creates the footprint of an object that a user has requested, such as a spec or a secret.
    static Footprint ofRequested(long bytes, long values) {
        return new Footprint(bytes, 0, 0, values, 0, 0);
    }

    /// Creates the footprint of an object that the swarm keeps in addition, such as a previous spec.
    static Footprint ofRetained(long bytes) {
        return new Footprint(0, bytes, 0, 0, 0, 0);
    }

    static Footprint ofHistory(long bytes) {
        return new Footprint(0, 0, bytes, 0, 0, 0);
    }

    /// Returns the heap of all objects except the stack history, which the leader trims automatically.
    public long objectBytes() {
        return requestedBytes + retainedBytes;
    }

    /// Returns the total expanded size of all templates in a swarm of `nodes` nodes.
    public long templateBytesOn(int nodes) {
        return templateBytes + templateBytesPerNode * nodes;
    }

    /// Returns the component-wise sum or difference of two footprints.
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
