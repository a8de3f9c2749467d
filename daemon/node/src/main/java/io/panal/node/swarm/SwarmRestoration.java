package io.panal.node.swarm;

import io.panal.api.model.Cluster;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.volume.Repositories;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.log.LogDirectories;
import io.panal.core.member.Intent;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.core.volume.OutdatedVolumes;
import io.panal.http.HttpRefusal;
import io.panal.manager.runtime.Ids;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.SwarmKeys;
import io.panal.node.swarm.MembershipFile.Details;
import io.panal.node.swarm.SwarmFiles.StoredIntent;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Implements `panal swarm restore`: makes this node the only manager of a swarm with a saved state.
///
/// A node of that swarm keeps the node ID, and thereby the tasks and volumes. Any other host becomes a new node,
/// because the host has no data of a previous manager.
record SwarmRestoration(SwarmMembership membership, View saved) {
    /// Validates and records a restore of the swarm from a backup. Returns the action that writes the new Raft
    /// log.
    SwarmMembership.BlockingAction begin(Swarm.Addresses addresses, boolean isForced) throws IOException {
        Cluster cluster = saved.cluster().orElseThrow();
        Optional<Details> previous = existingMembership(cluster, isForced);
        Details details = previous.isPresent()
                ? previous.get().withAddresses(addresses)
                : Details.fromRequest(
                                addresses,
                                List.of(),
                                membership.host().options().get())
                        .withIds(cluster.id().value(), Ids.generate());
        if (previous.isEmpty()) {
            new SwarmPorts(membership.host())
                    .requireFree(details, Optional.of(cluster.addressing().dataPathPort()));
        }
        Credentials credentials = SwarmKeys.managerCredentials(
                cluster, details.nodeId(), membership.activeMembership().map(ActiveMembership::identity));
        membership.saveIntent(new StoredIntent(Intent.RESTORE));
        return () -> writeLog(details.withManagerRole(true), credentials);
    }

    /// Creates a new Raft log from the backed-up cluster state, and restarts this node's swarm membership from
    /// that log.
    ///
    /// The new log must supersede every other log of this swarm, even a log recreated after the backup. So the
    /// log's generation number is the current time in seconds. A previous manager that returns has a lower
    /// generation, and becomes a worker.
    private void writeLog(Details details, Credentials credentials) throws IOException, InterruptedException {
        membership.transitionTo(new SwarmMembership.State.Outside());
        membership.files().archiveLog();
        ActiveMembership node = membership.open(details, credentials);
        Node self = SwarmInitialization.firstManagerNode(
                details, node.buildHello("").description(), Node.Availability.ACTIVE);
        try {
            node.startManager(new ManagerRole.StartMode.Bootstrap(Instant.now().getEpochSecond()))
                    .writeRestoredState(prepareRestoredState(self), SwarmInitialization.TIMEOUT);
        } catch (IOException failed) {
            membership.transitionTo(new SwarmMembership.State.Outside());
            LogDirectories.erase(membership.files().log());
            throw new IOException(
                    "could not restore the swarm: %s. Remove the cause, and restore it again"
                            .formatted(failed.getMessage()),
                    failed);
        }
        membership.saveIntent(new StoredIntent(Intent.LEAD_ALONE));
        membership.files().save(details, credentials);
        membership.load();
    }

    /// Returns this node's membership in the saved swarm; empty if the node is in no swarm.
    ///
    /// @throws HttpRefusal if the node is in another swarm, or in the same swarm without `--force`
    private Optional<Details> existingMembership(Cluster cluster, boolean isForced) throws HttpRefusal {
        Optional<Details> stored = membership.files().tryLoadDetails();
        if (stored.isEmpty()) {
            membership.refuseIfJoined();
        } else if (!stored.get().clusterId().equals(cluster.id().value())) {
            throw new HttpRefusal(
                    409, "this node is in another swarm than the backup's: run `docker swarm leave --force` first");
        } else if (!isForced) {
            throw new HttpRefusal(
                    409,
                    "this node is in the backup's swarm, and a restore undoes all changes since the backup. If a manager is left, run `docker swarm init --force-new-cluster` on it instead; otherwise repeat this command with --force");
        }
        return stored;
    }

    /// Adapts the cluster state from a backup for the restore. Adds this node, and marks the other nodes as not
    /// ready until they reconnect. The volumes wait until all nodes have reported their copies.
    private View prepareRestoredState(Node self) {
        Instant now = Instant.now();
        List<Change> changes = new ArrayList<>();
        if (saved.nodes().find(self.id()).isEmpty()) {
            changes.add(new Change.Put(self));
        }
        saved.nodes().all().stream()
                .filter(node -> !node.id().equals(self.id()) && !node.isDown())
                .forEach(node -> changes.add(new Change.Put(node.withState(Node.State.UNKNOWN, ""))));
        Cluster cluster = saved.cluster().orElseThrow();
        String author = Repositories.author(cluster) + "." + now.getEpochSecond();
        changes.add(new Change.Put(OutdatedVolumes.awaitAllNodes(
                cluster.withBackups(cluster.backups().withAuthor(author)), saved)));
        for (Volume volume : saved.volumes().all()) {
            changes.add(new Change.Put(OutdatedVolumes.mark(volume, now)));
        }
        saved.volumes().all().stream()
                .flatMap(volume -> OutdatedVolumes.stopStartingTasks(volume, saved).stream())
                .distinct()
                .forEach(task -> changes.add(new Change.Put(task)));
        return saved.after(new Batch(now, changes));
    }
}
