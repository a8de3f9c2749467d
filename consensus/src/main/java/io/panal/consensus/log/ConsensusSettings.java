package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// A member's identity, addresses and files.
///
/// @param nodeId id of its node
/// @param clusterId id of the swarm, which names the log
/// @param listen address of the shared port
/// @param advertised `host:port` that the other managers dial
/// @param directory the directory for the log, snapshots, addresses and data keys
/// @param diskKey encrypts the data keys in the directory
/// @param retention until [Consensus#retain] changes it
public record ConsensusSettings(
        String nodeId,
        String clusterId,
        InetSocketAddress listen,
        String advertised,
        Path directory,
        EncryptionKey diskKey,
        Retention retention) {
    Path log() {
        return directory.resolve("log");
    }

    Path removed() {
        return directory.resolve("removed");
    }

    Path keys() {
        return directory.resolve("data-keys");
    }

    Path nextKeys() {
        return directory.resolve("data-keys.next");
    }

    Path addresses() {
        return directory.resolve("addresses");
    }

    Path memberName() {
        return directory.resolve("member");
    }

    Path extent() {
        return directory.resolve("last-entry");
    }

    Path generation() {
        return directory.resolve("generation");
    }
}
