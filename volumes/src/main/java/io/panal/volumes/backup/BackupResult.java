package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.util.Map;

/// The result of a successful backup.
///
/// @param snapshot restic's snapshot ID
/// @param notice a message about a step that failed after the backup; empty if none failed
/// @param sizeBytes the size of a volume's files; 0 for the swarm's state
public record BackupResult(String snapshot, String notice, long sizeBytes) {
    private static final System.Logger LOG = System.getLogger(BackupResult.class.getName());

    /// Deletes the swarm's older snapshots by the retention rules. A failure only adds a notice to the returned
    /// result, because the new snapshot is valid anyway.
    ///
    /// @param tags the comma-separated tags that all affected snapshots have
    BackupResult applyRetention(Restic restic, String tags, Map<String, Integer> keep) throws InterruptedException {
        try {
            restic.applyRetention(tags, keep);
            return this;
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not delete old snapshots tags=%s reason=%s".formatted(tags, failed.getMessage()));
            return withNotice("old snapshots stay until the next backup, because " + failed.getMessage());
        }
    }

    /// Returns a copy of this successful backup's result with an additional warning for the user.
    public BackupResult withNotice(String message) {
        return new BackupResult(snapshot, notice.isEmpty() ? message : notice + "; " + message, sizeBytes);
    }
}
