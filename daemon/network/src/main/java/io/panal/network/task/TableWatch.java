package io.panal.network.task;

import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import java.io.IOException;

/// Detects nf_tables changes by other programs in a namespace. Compares the kernel's generation counter, which
/// counts all transactions, with this daemon's transaction count in [Netlink].
public final class TableWatch {
    /// The socket through which this daemon changes nftables, and reads the kernel's transaction counter.
    private final Netlink netfilter;
    /// The kernel's count of nftables transactions at the last check.
    private int lastGeneration;
    /// The number of nftables transactions that this daemon had sent at the last check.
    private int lastOwnBatchCount;
    /// Indicates that another program has changed nftables since the last [#reset].
    private boolean hasChanged;
    /// Starts watching from the kernel's current nf_tables generation.
    ///
    /// @param hasChanged whether to assume that the tables have already been changed
    public TableWatch(Netlink netfilter, boolean hasChanged) throws IOException {
        this.netfilter = netfilter;
        this.hasChanged = hasChanged;
        lastOwnBatchCount = netfilter.batches();
        lastGeneration = Nftables.generation(netfilter);
    }

    /// Returns whether another program has changed an nf_tables table since the last [#reset].
    public boolean hasChanged() throws IOException {
        int now = Nftables.generation(netfilter);
        int ownBatches = netfilter.batches();
        hasChanged |= now - lastGeneration != ownBatches - lastOwnBatchCount;
        lastGeneration = now;
        lastOwnBatchCount = ownBatches;
        return hasChanged;
    }

    /// Marks the detected nftables changes by other programs as handled, after the tables have been checked.
    public void reset() {
        hasChanged = false;
    }
}
