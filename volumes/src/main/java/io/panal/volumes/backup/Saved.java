package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.util.Map;

/// A backup that has succeeded.
///
/// @param notice what failed afterwards; empty if nothing
public record Saved(String snapshot, String notice) {
    private static final System.Logger LOG = System.getLogger(Saved.class.getName());

    /// As the result of a volume's backup in the swarm's state.
    public String result() {
        return (snapshot + " " + notice).strip();
    }

    /// Deletes older snapshots. If that fails, the new one is good nevertheless.
    static Saved retaining(Restic restic, String snapshot, String tag, Map<String, Integer> keep)
            throws InterruptedException {
        try {
            restic.retain(tag, keep);
            return new Saved(snapshot, "");
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not delete old snapshots tag=%s reason=%s".formatted(tag, failed.getMessage()));
            return new Saved(snapshot, "old snapshots stay until the next backup, because " + failed.getMessage());
        }
    }
}
