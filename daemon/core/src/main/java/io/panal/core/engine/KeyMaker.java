package io.panal.core.engine;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.request.ApiRefusal;
import java.util.List;

/// Generates keys and certificates on behalf of `core`, which has no random numbers or cryptography.
public interface KeyMaker {
    /// Prepares a CA rotation: a new root certificate, self-signed and cross-signed by the current root, and join
    /// tokens with the new root's digest.
    ///
    /// @param certificate the root certificate to use, in PEM; empty to generate a root
    /// @param key the root's key in PEM; empty if `certificate` is empty, or if only an external CA has the key
    /// @param externals the external CAs that may sign for the current root if the swarm lacks that key
    /// @throws ApiRefusal if the certificate and key cannot be parsed or do not match
    Cluster.Rotation prepareRotation(
            Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals);

    /// Requests a test certificate from the external CAs, so that the swarm never starts to depend on broken
    /// servers.
    ///
    /// @throws ApiRefusal if no server for the signing root returns a usable certificate
    default void testExternalCas(Cluster.RootCa ca, List<ExternalCa> externals) {
        throw ApiRefusal.invalid("a simulated swarm cannot reach an external CA");
    }

    /// Generates a swarm unlock key in the user-facing format: `SWMKEY-1-` and 256 bits in Base64.
    String unlockKey();
}
