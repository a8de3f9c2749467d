package io.panal.consensus.log;

import io.panal.api.model.Membership;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Inspects, archives and erases the directory of a Raft log that is not open.
public final class LogDirectories {

    private LogDirectories() {}

    /// Returns whether the directory contains a Raft log that [Consensus#restart] can open.
    public static boolean exists(Path directory) {
        return MemberFiles.exist(directory);
    }

    /// Returns the member ID and generation of the Raft log in a directory; empty if the log is missing or
    /// unreadable.
    public static Optional<Membership.LogId> readLogId(Path directory) {
        return MemberFiles.readLogId(directory);
    }

    /// Moves a closed log to `aside` after the swarm was recreated without this member, replacing any log archived
    /// there.
    ///
    /// @param newGeneration the generation of the recreated swarm
    public static void archiveSupersededLog(Path directory, Path aside, long newGeneration) throws IOException {
        Generation.markSuperseded(directory, newGeneration);
        archiveLog(directory, aside);
    }

    /// Moves a closed log's directory, if present, to `aside`, replacing any log archived there.
    public static void archiveLog(Path directory, Path aside) throws IOException {
        if (Files.exists(directory)) {
            FileTrees.delete(aside);
            Files.move(directory, aside);
        }
    }

    /// Encrypts an archived log with another key, and returns false if there is none that `current` opens.
    public static boolean resealArchive(Path aside, EncryptionKey current, EncryptionKey next) throws IOException {
        return KeyRing.reseal(aside, current, next);
    }

    /// Returns whether there is an archived log that this key does not open.
    public static boolean isArchiveLocked(Path aside, EncryptionKey key) throws IOException {
        return KeyRing.isLocked(aside, key);
    }

    /// Reactivates the Raft log that [#archiveSupersededLog] set aside after the swarm was recreated from another
    /// manager. [Consensus#restart] and [Consensus#removeOthers] can then recreate the swarm from this log.
    ///
    /// @return false if there is no superseded log
    public static boolean restoreSupersededLog(ConsensusSettings settings, Path aside) throws IOException {
        if (exists(aside) && !exists(settings.directory())) {
            FileTrees.delete(settings.directory());
            Files.move(aside, settings.directory());
        }
        return Generation.raiseAboveSuccessor(settings);
    }

    /// Deletes the Raft log of a closed member. The log's ID is deleted last, so that an erase request that names
    /// the ID can be repeated after a crash.
    public static void erase(Path directory) throws IOException {
        new DurableFile(directory.resolve("data-keys")).remove();
        FileTrees.delete(directory.resolve("log"));
        FileTrees.delete(directory);
    }
}
