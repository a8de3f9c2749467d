package io.panal.core.access;

/// The fixed limits of a deployer's stack. [StackMemory] has the limits that depend on the managers' heap.
public enum StackLimit {
    /// The number of stacks that match a user's patterns, because each has the whole quotas.
    STACKS(50),
    /// The number of networks, each of which takes a subnet from the swarm's pool.
    NETWORKS(20),
    /// The number of named volumes, mounted or not.
    VOLUMES(200),
    /// The number of HTTPS routes of all services together.
    ROUTES(200),
    /// The number of secrets and configs together.
    FILES(500),
    /// The total size of all secrets and configs, encoded in Base64.
    FILE_BYTES(16 << 20),
    /// The size of a single object's spec, as encoded in the Raft log.
    SPEC_BYTES(64 << 10),
    /// The number of list entries and labels ([io.panal.api.codec.HeapSize#values]) in a single spec.
    SPEC_VALUES(2_500),
    /// Limits the list entries, labels and placeholders in all specs and templates of a stack. The limit applies
    /// per 100 tasks of the user's quota.
    VALUES(20_000);

    /// The value of this limit on a deployer's stack, as a count or a size in bytes.
    private final int max;

    StackLimit(int max) {
        this.max = max;
    }

    /// Returns the highest allowed count or size in bytes.
    public int max() {
        return max;
    }
}
