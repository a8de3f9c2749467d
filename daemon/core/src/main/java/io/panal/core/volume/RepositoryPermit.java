package io.panal.core.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.Hashes;
import io.panal.api.codec.Feature;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/// Lets a worker use the repository of one volume through the managers, which keep the S3 or SFTP key.
///
/// @param proof an HMAC of the use and the worker, with the secret as its key
public record RepositoryPermit(Use use, String proof) {
    /// What a node does with a repository.
    ///
    /// @param job the id of the backup, check or restore, with which the permit ends
    /// @param mayWrite false for a restore
    public record Use(Id<Secret> secret, String volume, String job, boolean mayWrite) {}

    /// The transfer port of a manager.
    public record Relay(Id<Node> node, String address, int port) {}

    /// A permit, and the managers that accept it.
    public record Route(RepositoryPermit permit, List<Relay> managers) {
        public Route {
            managers = List.copyOf(managers);
        }
    }

    /// Returns how a node reaches a repository; empty for a manager, and for a node whose release needs the key.
    static Optional<Route> issue(Use use, Id<Node> node, View view) {
        if (view.nodes()
                .find(node)
                .filter(self -> self.isManager() || !self.supports(Feature.REPOSITORY_RELAY))
                .isPresent()) {
            return Optional.empty();
        }
        List<Relay> managers = view.nodes().all().stream()
                .filter(other -> other.isManager() && !other.isDown() && other.supports(Feature.REPOSITORY_RELAY))
                .map(manager -> new Relay(manager.id(), manager.status().addr(), manager.transferPort()))
                .toList();
        return Optional.of(new Route(
                new RepositoryPermit(use, prove(use, node, view.secrets().require(use.secret()))), managers));
    }

    /// Returns the repository's secret if the leader has issued this permit to the node, and its job still runs.
    public Optional<Secret> redeem(Id<Node> node, View view) {
        boolean isRunning = isRunningOn(node, view);
        return view.secrets()
                .find(use.secret())
                .filter(secret -> isRunning
                        && MessageDigest.isEqual(prove(use, node, secret).getBytes(UTF_8), proof.getBytes(UTF_8)));
    }

    /// Returns whether the node still has the job.
    public boolean isRunningOn(Id<Node> node, View view) {
        return view.volumesOn(node).stream().anyMatch(this::hasJob);
    }

    private boolean hasJob(Volume volume) {
        Optional<String> job = Optional.of(use.job());
        return volume.backups().current().map(Volume.Run::id).equals(job)
                || volume.transfer().map(Volume.Transfer::id).equals(job);
    }

    private static String prove(Use use, Id<Node> node, Secret secret) {
        return Hashes.hmacHex(
                "permit " + secret.spec().data(),
                String.join("\n", node.value(), use.volume(), use.job(), Boolean.toString(use.mayWrite())));
    }
}
