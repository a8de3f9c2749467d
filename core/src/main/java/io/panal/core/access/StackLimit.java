package io.panal.core.access;

/// The table of the fixed limits of a deployer's stack. [StackMemory] has those that depend on the managers' heap.
public enum StackLimit {
    /// Networks, each of which takes a subnet from the swarm's pool.
    NETWORKS(20),
    /// Named volumes, mounted or not.
    VOLUMES(200),
    ROUTES(200),
    /// Secrets and configs.
    FILES(500),
    /// The contents of secrets and configs together, in base 64.
    FILE_BYTES(16 << 20),
    /// The spec of one object, as the log encodes it.
    SPEC_BYTES(64 << 10),
    /// The [io.panal.core.codec.HeapSize#values] of one spec.
    SPEC_VALUES(2_500),
    /// The same for all specs and templates together, for each 100 tasks of the deployer's quota.
    VALUES(20_000);

    private final int max;

    StackLimit(int max) {
        this.max = max;
    }

    public int max() {
        return max;
    }
}
