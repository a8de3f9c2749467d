package io.panal.network.task;

import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import java.io.IOException;

/// Notices when other programs change the nf_tables of a namespace: the kernel counts all changes, and [Netlink]
/// counts this daemon's.
public final class TableWatch {
    private final Netlink netfilter;
    private int lastGeneration;
    private int lastOwnBatchCount;
    private boolean hasChanged;
    /// @param hasChanged whether the tables may have been changed before
    public TableWatch(Netlink netfilter, boolean hasChanged) throws IOException {
        this.netfilter = netfilter;
        this.hasChanged = hasChanged;
        lastOwnBatchCount = netfilter.batches();
        lastGeneration = Nftables.generation(netfilter);
    }

    /// Whether another program has changed a table since the last [#reset].
    public boolean hasChanged() throws IOException {
        int now = Nftables.generation(netfilter);
        int ownBatches = netfilter.batches();
        hasChanged |= now - lastGeneration != ownBatches - lastOwnBatchCount;
        lastGeneration = now;
        lastOwnBatchCount = ownBatches;
        return hasChanged;
    }

    /// Notes that the tables have been compared.
    public void reset() {
        hasChanged = false;
    }
}
