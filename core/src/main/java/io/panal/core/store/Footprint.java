package io.panal.core.store;

/// What objects cost the daemons: an estimate of their heap, and of the work of a pass over them.
///
/// @param requestedBytes the heap that follows from what users have asked for: specs, tasks, secrets and configs
/// @param retainedBytes the heap of what the swarm keeps beside that: previous specs, revisions and volumes
/// @param historyBytes the heap of a stack's recorded releases
/// @param values the `HeapSize.values` of specs, and the distinct placeholders of templates
/// @param templateBytes what templates become for all tasks of services with a fixed number of tasks
/// @param templateBytesPerNode the same for global services, on each node
public record Footprint(
        long requestedBytes,
        long retainedBytes,
        long historyBytes,
        long values,
        long templateBytes,
        long templateBytesPerNode) {
    public static final Footprint NONE = new Footprint(0, 0, 0, 0, 0, 0);

    static Footprint ofRequested(long bytes, long values) {
        return new Footprint(bytes, 0, 0, values, 0, 0);
    }

    static Footprint ofRetained(long bytes) {
        return new Footprint(0, bytes, 0, 0, 0, 0);
    }

    static Footprint ofHistory(long bytes) {
        return new Footprint(0, 0, bytes, 0, 0, 0);
    }

    /// Returns the heap of all objects but the history, which the leader trims by itself.
    public long objectBytes() {
        return requestedBytes + retainedBytes;
    }

    /// Returns what all templates become in a swarm of so many nodes.
    public long templateBytesOn(int nodes) {
        return templateBytes + templateBytesPerNode * nodes;
    }

    /// @param sign 1 adds the other footprint, -1 subtracts it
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
