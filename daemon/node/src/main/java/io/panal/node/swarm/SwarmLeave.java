package io.panal.node.swarm;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.Upward;
import io.panal.core.member.Intent;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.http.HttpRefusal;
import io.panal.manager.runtime.ManagerRole;
import io.panal.node.swarm.SwarmFiles.StoredIntent;
import io.panal.node.swarm.SwarmMembership.State;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/// Implements `docker swarm leave`: notifies the leader, and removes this node's membership and tasks.
record SwarmLeave(SwarmMembership membership, boolean isForced) {
    private static final System.Logger LOG = System.getLogger(SwarmLeave.class.getName());
    /// The error for leaving an autolocked swarm without `--force`.
    private static final String LOCKED_MESSAGE =
            "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.";
    /// The longest wait for the latest Raft state, which may contain this node's demotion.
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);
    /// The longest wait for the leader to acknowledge that this node leaves.
    private static final Duration FAREWELL_TIMEOUT = Duration.ofSeconds(5);
    /// The longest wait for this manager's demotion before leaving the swarm.
    private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(20);
    /// The longest wait for the removal of this node's tasks when leaving the swarm.
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(30);

    /// Leaves the swarm, and blocks until the tasks are removed. First waits for a demotion in progress, so that
    /// `swarm leave` can directly follow `node demote`.
    void run() throws IOException, InterruptedException {
        Optional<ManagerRole> manager = membership.activeMembership().flatMap(ActiveMembership::manager);
        if (!isForced && manager.isPresent()) {
            boolean _ = isBeingDemoted() || manager.get().catchUp(CATCH_UP_TIMEOUT);
            if (!membership.await(_ -> !isBeingDemoted(), DEMOTION_TIMEOUT)) {
                throw new HttpRefusal(
                        503,
                        "this node is still being demoted: `docker info` says what it waits for. Try again, or use `--force`");
            }
        }
        if (!membership.request(this::begin, REMOVAL_TIMEOUT)) {
            throw new HttpRefusal(503, "this node is still removing its tasks");
        }
    }

    private boolean isBeingDemoted() {
        return membership
                .activeMembership()
                .filter(node -> node.manager().isPresent())
                .filter(node -> node.contactState()
                                .orders()
                                .filter(orders -> !orders.phase().shouldBeVoter())
                                .isPresent()
                        || node.manager()
                                .flatMap(role -> role.view().nodes().find(node.nodeId()))
                                .filter(self -> !self.isManager())
                                .isPresent())
                .isPresent();
    }

    /// Checks that this node may leave the swarm, notifies the leader, and records the pending leave on disk.
    private SwarmMembership.BlockingAction begin() throws IOException, InterruptedException {
        Optional<String> objection = switch (membership.state()) {
            case State.Outside _ -> throw new HttpRefusal(503, "This node is not part of a swarm");
            case State.Joining _ -> Optional.empty();
            case State.Locked _ -> Optional.of(LOCKED_MESSAGE);
            case State.Unusable(String reason) -> Optional.of(reason);
            case State.Inside _
            when membership.status().next() == Wait.IDENTITY ->
                Optional.of(membership.status().problem());
            case State.Inside(ActiveMembership node) ->
                node.manager().map(role -> role.haltReason().orElseGet(() -> leaveWarning(role)));
        };
        if (objection.isPresent() && !isForced) {
            throw new HttpRefusal(503, objection.get());
        }
        if (membership.state() instanceof State.Inside(ActiveMembership node)) {
            Duration timeout =
                    node.manager().flatMap(ManagerRole::leader).isPresent() ? DEMOTION_TIMEOUT : FAREWELL_TIMEOUT;
            if (!node.agent().announceDeparture(new Upward.Farewell(), timeout)) {
                LOG.log(WARNING, "left without a response from the leader; the swarm will mark this node down");
            }
        }
        SwarmFiles files = membership.files();
        if (files.belongToDocker()) {
            if (Files.exists(files.dockerArchiveDirectory())) {
                throw new HttpRefusal(
                        409, "%s exists already: move it away first".formatted(files.dockerArchiveDirectory()));
            }
            Files.move(files.directory(), files.dockerArchiveDirectory());
        }
        membership.saveIntentBestEffort(new StoredIntent(Intent.LEAVE));
        return () -> {};
    }

    /// Returns Docker's error for a manager that leaves without `--force`.
    private static String leaveWarning(ManagerRole manager) {
        long managers = manager.view().managers().size();
        return "You are attempting to leave the swarm on a node that is participating as a manager. "
                + (managers <= 1
                        ? "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message. "
                        : "The only way to restore a swarm that has lost consensus is to reinitialize it with `--force-new-cluster`. Use `--force` to suppress this message.");
    }
}
