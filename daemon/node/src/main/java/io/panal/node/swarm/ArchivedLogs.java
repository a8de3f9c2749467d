package io.panal.node.swarm;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.log.LogDirectories;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.util.Optional;

/// Keeps the logs of a former manager under autolock, although a worker's own keys are not locked.
final class ArchivedLogs {
    private final SwarmFiles files;
    /// The unlock key of the previous log, from `panal swarm unlock` until the daemon ends.
    private volatile Optional<EncryptionKey> unlockKey = Optional.empty();

    ArchivedLogs(SwarmFiles files) {
        this.files = files;
    }

    /// Encrypts the logs with the unlock key in place of the disk key. Idempotent.
    void lock() throws IOException {
        Optional<EncryptionKey> key = files.certificates().unlockKey();
        if (key.isEmpty()) {
            return;
        }
        EncryptionKey diskKey = files.certificates().diskKey();
        boolean _ = LogDirectories.resealArchive(files.previousLog(), diskKey, key.get());
        try {
            boolean _ = LogDirectories.resealArchive(files.damagedLog(), diskKey, key.get());
        } catch (IOException _) {
            // Its keys are damaged too, so nobody can read it.
        }
    }

    /// Returns whether the previous log needs its unlock key.
    boolean isLocked() throws IOException {
        return LogDirectories.isArchiveLocked(
                files.previousLog(), files.certificates().diskKey());
    }

    /// Remembers the unlock key of the previous log.
    ///
    /// @throws HttpRefusal 401 for another key
    void unlock(EncryptionKey key) throws IOException {
        if (LogDirectories.isArchiveLocked(files.previousLog(), key)) {
            throw new HttpRefusal(401, "this node's previous state needs the unlock key that it had as a manager");
        }
        unlockKey = Optional.of(key);
    }

    /// Lets the disk key open the previous log again, for `--force-new-cluster`.
    ///
    /// @throws HttpRefusal 503 without the unlock key
    void open() throws IOException {
        if (isLocked()) {
            EncryptionKey key = unlockKey.orElseThrow(
                    () -> new HttpRefusal(503, "this node's previous state is locked: run `panal swarm unlock` first"));
            boolean _ = LogDirectories.resealArchive(
                    files.previousLog(), key, files.certificates().diskKey());
        }
    }
}
