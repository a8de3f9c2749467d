package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.core.model.Cluster;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.node.manager.SwarmKeys;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `panal swarm restore`: makes this node the only manager of a swarm with a saved state.
///
/// A node of that swarm keeps its id, and with it its tasks and volumes. Any other host becomes a new node, because it
/// has none of a former manager's data.
final class SwarmRestoration {
    private static final System.Logger LOG = System.getLogger(SwarmRestoration.class.getName());

    private final SwarmMembership membership;

    SwarmRestoration(SwarmMembership membership) {
        this.membership = membership;
    }

    /// Call it in [SwarmMembership#exclusively].
    ///
    /// @return this node's id
    String restore(Swarm.Init order, View saved) throws IOException, InterruptedException {
        Cluster cluster = saved.cluster().orElseThrow();
        Optional<MembershipFile.Details> former = former(cluster, order.forceNewCluster());
        MembershipFile.Details details = former.isPresent()
                ? SwarmInitialization.formerAddresses(order, former.get())
                : SwarmInitialization.details(membership, order, cluster.id().value());
        if (former.isEmpty()) {
            new SwarmPorts(membership.host())
                    .requireFree(details, Optional.of(cluster.addressing().dataPathPort()));
        }
        Credentials credentials = SwarmEntry.signed(
                cluster,
                new NodeName(details.nodeId(), NodeRole.MANAGER, details.clusterId()),
                SwarmKeys.certificates(cluster.authority().caCertificate()),
                membership.inside().map(ActiveMembership::identity));
        var identity = new Identity(credentials);
        membership.putAside();
        try {
            ActiveMembership opened = membership.open(details, identity);
            opened.beginLog(continued(saved, SwarmEntry.self(details, opened.description(), "active")));
        } finally {
            membership.close();
        }
        membership.keep(details, credentials);
        SwarmInitialization.leadAlone(membership.startSaved(details, identity), false);
        LOG.log(INFO, () -> "swarm restored cluster=%s node=%s".formatted(details.clusterId(), details.nodeId()));
        return details.nodeId();
    }

    /// This node's membership in the saved swarm; empty if it is in none.
    private Optional<MembershipFile.Details> former(Cluster cluster, boolean isForced) throws HttpRefusal {
        Optional<MembershipFile.Details> own = membership.saved();
        if (own.isEmpty()) {
            membership.refuseIfJoined();
        } else if (!own.get().clusterId().equals(cluster.id().value())) {
            throw new HttpRefusal(
                    409, "this node is in another swarm than the backup's: run `docker swarm leave --force` first");
        } else if (!isForced) {
            throw new HttpRefusal(
                    409,
                    "this node is in the backup's swarm, and a restore undoes all changes since the backup. If a manager is left, run `docker swarm init --force-new-cluster` on it instead; otherwise repeat this command with --force");
        }
        return own;
    }

    /// The saved state with this node, and without the moves and restores that were under way: they may have ended
    /// since, and a restore would replace the volume's newer data once more.
    private static View continued(View saved, Node self) {
        Instant now = Instant.now();
        List<Change> changes = new ArrayList<>();
        if (saved.nodes().find(self.id()).isEmpty()) {
            changes.add(new Change.Put(self));
        }
        for (Volume volume : saved.volumes().all()) {
            Volume still = volume.transfer().isEmpty()
                    ? volume
                    : volume.transferEnded("the swarm was restored from a backup: try again", now);
            changes.add(new Change.Put(still.restored()));
        }
        return saved.after(new Batch(now, changes));
    }
}
