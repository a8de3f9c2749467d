package io.panal.volumes.backup;

import java.io.IOException;
import java.util.List;

/// The result of listing snapshots in restic repositories.
///
/// A snapshot that cannot be read has no known time or tags. So it may be the newest one, and may need any image.
///
/// @param backups the readable snapshots, oldest first
/// @param unreadable the first eight digits of the ID of each snapshot that cannot be read
/// @param checks the stored results of checks
public record BackupListing(List<Backup> backups, List<String> unreadable, List<CheckRecord> checks) {
    /// Creates a listing without results of checks.
    public BackupListing(List<Backup> backups, List<String> unreadable) {
        this(backups, unreadable, List.of());
    }

    public BackupListing {
        checks = List.copyOf(checks);
        backups = List.copyOf(backups);
        unreadable = List.copyOf(unreadable);
    }

    /// Returns whether all snapshots could be read.
    public boolean isComplete() {
        return unreadable.isEmpty();
    }

    /// Returns a message about the unreadable snapshots with a remedy, or an empty string if there are none.
    public String warning() {
        return isComplete()
                ? ""
                : "snapshot %s cannot be read: if that lasts, delete its file from the repository's directory snapshots"
                        .formatted(String.join(", ", unreadable));
    }

    /// Returns all snapshots, for a decision about what to delete.
    ///
    /// @throws IOException if a snapshot cannot be read
    List<Backup> requireComplete() throws IOException {
        if (!isComplete()) {
            throw new IOException(warning());
        }
        return backups;
    }
}
