package io.panal.core.engine;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.model.Node;
import java.util.List;

/// A [KeyMaker] for tests that returns readable strings instead of real keys and certificates.
public final class FakeKeys implements KeyMaker {
    @Override
    public Cluster.Rotation prepareRotation(
            Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals) {
        String next = certificate.isEmpty() ? "after " + present.caCertificate() : certificate;
        return new Cluster.Rotation(
                next,
                "key of " + next,
                next + " by " + present.caCertificate(),
                new Cluster.JoinTokens("worker token of " + next, "manager token of " + next),
                new Node.TlsInfo(next, "subject", "public key of " + next),
                "");
    }

    @Override
    public String unlockKey() {
        return "SWMKEY-1-fresh";
    }
}
