package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.util.Map;

/// A backup that has succeeded.
///
/// @param notice what failed afterwards; empty if nothing
/// @param sizeBytes the size of a volume's files; 0 for the state
public record BackupResult(String snapshot, String notice, long sizeBytes) {
    private static final System.Logger LOG = System.getLogger(BackupResult.class.getName());

    /// Deletes the swarm's older snapshots. If that fails, the new one is good nevertheless.
    ///
    /// @param tags that all of them have, separated by commas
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

    public BackupResult withNotice(String message) {
        return new BackupResult(snapshot, notice.isEmpty() ? message : notice + "; " + message, sizeBytes);
    }
}
