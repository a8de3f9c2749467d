package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;

/// The result of a successful backup.
///
/// @param snapshot restic's snapshot ID
/// @param notice a message about a step that failed after the backup; empty if none failed
/// @param sizeBytes the size of a volume's files; 0 for the swarm's state
public record BackupResult(String snapshot, String notice, long sizeBytes) {
    private static final System.Logger LOG = System.getLogger(BackupResult.class.getName());

    /// The deletion of the snapshots that the retention rules do not keep.
    interface Retention {
        /// Deletes the snapshots.
        void apply() throws IOException, InterruptedException;
    }

    /// Deletes the swarm's older snapshots. A failure only adds a notice to the returned result, because the new
    /// snapshot is valid anyway.
    BackupResult applyRetention(Retention retention) throws InterruptedException {
        try {
            retention.apply();
            return this;
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not delete old snapshots after=%s reason=%s".formatted(snapshot, failed.getMessage()));
            return withNotice("old snapshots stay until the next backup, because " + failed.getMessage());
        }
    }

    /// Returns a copy of this successful backup's result with an additional warning for the user.
    public BackupResult withNotice(String message) {
        return new BackupResult(snapshot, notice.isEmpty() ? message : notice + "; " + message, sizeBytes);
    }
}
