package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// The identity, addresses and files of a Raft member.
///
/// @param nodeId the ID of the member's node
/// @param clusterId the ID of the swarm, which names the log
/// @param listen the bind address of the shared port
/// @param advertised the `host:port` that the other managers dial
/// @param directory the directory for the log, snapshots, addresses and data keys
/// @param diskKey the key that encrypts the data keys in the directory
/// @param retention the initial snapshot settings, which [Consensus#setRetention] can change
public record ConsensusSettings(
        String nodeId,
        String clusterId,
        InetSocketAddress listen,
        String advertised,
        Path directory,
        EncryptionKey diskKey,
        Retention retention) {
    /// Returns the directory in which Ratis stores log segments and snapshots.
    Path logDirectory() {
        return directory.resolve("log");
    }

    /// Returns the directory to which Ratis moves the files of a removed Raft group.
    Path removedGroupsDirectory() {
        return directory.resolve("removed");
    }

    /// Returns the encrypted file with the Raft log's encryption keys.
    Path dataKeysFile() {
        return dataKeysFileIn(directory);
    }

    static Path dataKeysFileIn(Path directory) {
        return directory.resolve("data-keys");
    }

    /// Returns the path of a temporary copy of the Raft log's encryption keys. The copy makes rotating the
    /// key-encryption key (disk key) crash-safe.
    Path nextDataKeysFile() {
        return directory.resolve("data-keys.next");
    }

    /// Returns the file with the Raft members' current `host:port` addresses.
    Path addressesFile() {
        return directory.resolve("addresses");
    }

    /// Returns the file with this node's Raft member ID.
    Path memberIdFile() {
        return directory.resolve("member");
    }

    /// Returns the file that is used to detect a truncated Raft log. The file stores the index of an entry that
    /// the log is known to have contained.
    Path lastEntryFile() {
        return directory.resolve("last-entry");
    }

    /// Returns the file that counts how often the swarm has been recreated from a single manager.
    Path generationFile() {
        return directory.resolve("generation");
    }
}
