package io.panal.core.api;

import io.panal.core.model.Cluster;
import io.panal.core.model.ExternalCa;
import java.util.List;

/// Creates keys and certificates, because core has no random numbers and no cryptography.
public interface KeyMaker {
    /// Creates a new root certificate for the swarm, signed by itself and by the present one, with join tokens
    /// that contain its digest.
    ///
    /// @param certificate PEM of the root certificate to use; empty to create one
    /// @param key PEM of its key; empty if `certificate` is empty, or if only an external CA has the key
    /// @param externals may sign for the present root if the swarm lacks its key
    /// @throws ApiRefusal if they cannot be read or do not match
    Cluster.Rotation prepareRotation(Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals);

    /// Has a trial certificate signed, so that the swarm never begins to depend on servers that do not work.
    ///
    /// @throws ApiRefusal if no server of the signing root returns a usable certificate
    default void testExternalCas(Cluster.RootCa ca, List<ExternalCa> externals) {
        throw ApiRefusal.invalid("a simulated swarm cannot reach an external CA");
    }

    /// Creates an unlock key as users see it: `SWMKEY-1-` and 256 bits in base 64.
    String unlockKey();
}
