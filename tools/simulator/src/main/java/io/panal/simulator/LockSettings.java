package io.panal.simulator;

import io.panal.api.model.Cluster;
import io.panal.core.manager.control.Command;
import java.util.Optional;

/// Builds the commands that `docker swarm unlock-key --rotate` and `docker swarm update --autolock` send.
final class LockSettings {
    /// The empty join tokens with which a cluster update keeps the current tokens.
    private static final Cluster.JoinTokens UNCHANGED_TOKENS = new Cluster.JoinTokens("", "");

    private LockSettings() {}

    /// Returns the command that sets the swarm's unlock key.
    ///
    /// @param key the new unlock key; empty turns autolock off
    static Command autolockCommand(Cluster cluster, Optional<String> key) {
        Cluster.ClusterSpec spec = cluster.spec();
        return new Command.UpdateCluster(
                cluster.meta().version().index(),
                new Cluster.ClusterSpec(
                        spec.name(),
                        spec.labels(),
                        spec.orchestration(),
                        spec.raft(),
                        spec.dispatcher(),
                        spec.caConfig(),
                        spec.taskDefaults(),
                        new Cluster.EncryptionConfig(key.isPresent())),
                new Command.FreshKeys(UNCHANGED_TOKENS, Optional.empty(), key));
    }
}
