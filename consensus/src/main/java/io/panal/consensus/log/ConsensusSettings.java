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
    Path logDirectory() {
        return directory.resolve("log");
    }

    Path removedGroupsDirectory() {
        return directory.resolve("removed");
    }

    Path dataKeysFile() {
        return directory.resolve("data-keys");
    }

    Path nextDataKeysFile() {
        return directory.resolve("data-keys.next");
    }

    Path addressesFile() {
        return directory.resolve("addresses");
    }

    Path memberIdFile() {
        return directory.resolve("member");
    }

    Path lastEntryFile() {
        return directory.resolve("last-entry");
    }

    Path generationFile() {
        return directory.resolve("generation");
    }
}
