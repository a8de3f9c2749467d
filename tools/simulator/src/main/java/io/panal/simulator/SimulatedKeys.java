package io.panal.simulator;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.model.Node;
import io.panal.core.engine.KeyMaker;
import java.util.List;
import java.util.function.Supplier;

/// Creates fake CA keys, join tokens and unlock keys from unique names, without cryptography.
record SimulatedKeys(Supplier<String> freshName) implements KeyMaker {
    /// The X.509 subject of every fake CA.
    static final String SUBJECT = "CN=swarm-ca";

    @Override
    public Cluster.Rotation prepareRotation(
            Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals) {
        String name = freshName.get();
        return new Cluster.Rotation(
                "root " + name,
                "key " + name,
                "root " + name + " by " + present.caCertificate(),
                new Cluster.JoinTokens("SWMTKN-1-worker-" + name, "SWMTKN-1-manager-" + name),
                new Node.TlsInfo("root " + name, SUBJECT, "public " + name),
                "");
    }

    @Override
    public String unlockKey() {
        return "SWMKEY-1-" + freshName.get();
    }
}
