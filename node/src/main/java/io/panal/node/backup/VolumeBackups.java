package io.panal.node.backup;

import io.panal.core.agent.VolumeOrder;
import io.panal.node.transfer.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// Saves this node's volumes, and restores them. An interrupt cancels the work.
@SuppressWarnings("DoNotCallSuggester")
public final class VolumeBackups {
    /// @param data the directory of the volume's files
    /// @return the id of the snapshot
    /// @throws IOException with a message for the user
    public String backUp(VolumeOrder order, VolumeOrder.Backup backup, Path data)
            throws IOException, InterruptedException {
        throw new IOException("this node cannot make backups");
    }

    /// Makes `incoming/_data`, verified and on the disk. An earlier attempt may have left files there.
    ///
    /// @param labels the volume's
    public void restore(VolumeOrder.FromBackup source, Map<String, String> labels, Path incoming, Progress progress)
            throws IOException, InterruptedException {
        throw new IOException("this node cannot restore backups");
    }

    /// What must still happen before a restored volume is whole; empty if nothing. Called in each round of the
    /// keeper
    /// for each volume that is here, so it must not block.
    public String notice(VolumeOrder order, Path data) {
        return "";
    }
}
