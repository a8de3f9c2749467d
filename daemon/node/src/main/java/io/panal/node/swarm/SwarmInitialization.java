package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.LogDirectories;
import io.panal.core.engine.InitSettings;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.member.Intent;
import io.panal.core.member.MembershipAction.Step;
import io.panal.core.member.NodeFacts;
import io.panal.http.HttpRefusal;
import io.panal.manager.runtime.Halt;
import io.panal.manager.runtime.Ids;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.NewSwarm;
import io.panal.manager.runtime.SwarmKeys;
import io.panal.node.swarm.MembershipFile.Details;
import io.panal.node.swarm.SwarmFiles.StoredIntent;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `docker swarm init`: creates a swarm with this node as the only manager, or removes all other
/// managers with `--force-new-cluster`.
public final class SwarmInitialization {
    /// The time limit for each phase of creating a swarm, such as the first election or commit.
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// The timeout of an init or restore request, which is long because opening a log may load a large snapshot.
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(30);

    private static final System.Logger LOG = System.getLogger(SwarmInitialization.class.getName());

    /// The actor that changes this node's swarm membership.
    private final SwarmMembership membership;

    SwarmInitialization(SwarmMembership membership) {
        this.membership = membership;
    }

    /// Executes `docker swarm init`, with or without `--force-new-cluster`, and waits for completion.
    void initialize(Swarm.Init order) throws IOException, InterruptedException {
        becomeSoleManager(
                () -> order.forceNewCluster() && membership.activeMembership().isPresent()
                        ? beginForceNewCluster(order)
                        : beginNewSwarm(order));
    }

    /// Runs an init or restore that makes this node the only manager. Waits until the node's agent has received
    /// the first desired state.
    void becomeSoleManager(SwarmMembership.RequestStarter request) throws IOException, InterruptedException {
        if (!membership.request(request, REQUEST_TIMEOUT)) {
            throw new HttpRefusal(503, "the swarm is still starting: see docker info");
        }
        boolean _ = membership.await(
                status ->
                        status.facts().stream().allMatch(facts -> facts.orders().isPresent()),
                TIMEOUT);
    }

    /// Validates a `swarm init` request and generates the CA. Returns the action that bootstraps Raft and stores
    /// the cluster.
    private SwarmMembership.BlockingAction beginNewSwarm(Swarm.Init order) throws IOException {
        if (order.forceNewCluster() && membership.state() instanceof SwarmMembership.State.Locked) {
            throw new HttpRefusal(503, new SwarmStanding.Locked().refusal().orElseThrow());
        }
        membership.refuseIfJoined();
        Details details = Details.fromRequest(
                        order.addresses(),
                        List.of(),
                        membership.host().options().get())
                .withIds(Ids.generate(), Ids.generate())
                .withManagerRole(true);
        var name = new NodeName(details.nodeId(), NodeRole.MANAGER, details.clusterId());
        NewSwarm founding = NewSwarm.of(
                defaultSpec(), order.settings(), order.addressing(), name, CertificateAuthority.create(Instant.now()));
        new SwarmPorts(membership.host())
                .requireFree(details, Optional.of(order.addressing().dataPathPort()));
        membership.files().archiveLog();
        membership.saveIntent(new StoredIntent(Intent.INIT));
        return () -> {
            ActiveMembership node = membership.open(details, founding.credentials());
            ManagerRole manager = requireLeadership(node.startManager(new ManagerRole.StartMode.Bootstrap()));
            Node self = firstManagerNode(
                    details,
                    node.buildHello("").description(),
                    order.settings().availability().orElse(Node.Availability.ACTIVE));
            submit(manager, new Command.CreateCluster(founding.cluster(), self));
            membership.files().save(details, founding.credentials());
            membership.saveIntent(new StoredIntent(Intent.NONE));
            node.startAutolock();
            LOG.log(INFO, () -> "swarm created cluster=%s node=%s".formatted(details.clusterId(), details.nodeId()));
        };
    }

    /// Returns the settings of a new swarm. Packets between local machines never leave their host.
    private static Cluster.ClusterSpec defaultSpec() {
        return NodeOptions.isLocalMachine()
                ? Cluster.ClusterSpec.DEFAULT.withLabels(Map.of(Label.NETWORK_TRUSTED.key(), "true"))
                : Cluster.ClusterSpec.DEFAULT;
    }

    /// Validates `--force-new-cluster`, and records the pending operation on disk.
    ///
    /// The new cluster keeps all acknowledged changes in this node's Raft log, or in the archived previous log.
    private SwarmMembership.BlockingAction beginForceNewCluster(Swarm.Init order) throws IOException {
        if (order.settings().specifiesCa()) {
            throw new HttpRefusal(
                    400,
                    "--force-new-cluster keeps the swarm's CA: leave out --external-ca and the signing CA, and run"
                            + " docker swarm update --external-ca or docker swarm ca --rotate afterwards");
        }
        ActiveMembership node = membership.activeMembership().orElseThrow();
        Optional<Halt> halt =
                node.manager().flatMap(ManagerRole::halt).filter(stop -> stop.cause() != Halt.Cause.OTHER);
        if (halt.isPresent()) {
            throw new HttpRefusal(503, halt.get().reason());
        }
        if (node.manager()
                .filter(role -> role.memberStatus() == NodeFacts.Member.UNLISTED
                        && role.view().nodes().find(node.nodeId()).isEmpty())
                .isPresent()) {
            throw new HttpRefusal(
                    503, "this manager has not received the swarm's state yet: run the command on another");
        }
        Details details = node.details().withAddresses(order.addresses());
        if (node.manager().isEmpty()) {
            node.archivedLogs().open();
        }
        if (node.manager().isEmpty()
                && !LogDirectories.restoreSupersededLog(
                        node.settings(), membership.files().previousLog())) {
            throw new HttpRefusal(503, new SwarmStanding.Worker().refusal().orElseThrow());
        }
        node.store(details);
        membership.saveIntent(new StoredIntent(Intent.FORCE_NEW, order.settings(), ""));
        return () -> {};
    }

    /// Records this node as the only manager, and applies the requested settings. Runs before the agent starts, so
    /// nothing else changes the swarm's or this node's record.
    void completeForceNewCluster(InitSettings settings) throws IOException, InterruptedException {
        ActiveMembership node = membership.activeMembership().orElseThrow();
        ManagerRole alone = requireLeadership(node.manager().orElseThrow());
        if (node.identity().name().role() != NodeRole.MANAGER) {
            node.perform(Step.ISSUE_CERTIFICATE);
        }
        submit(alone, new Command.ForceNewCluster(node.nodeId(), node.details().advertiseAddress()));
        try {
            for (Command change : settings.commands(alone.view(), node.nodeId(), new SwarmKeys(Optional::empty))) {
                submit(alone, change);
            }
        } catch (HttpRefusal refused) {
            membership.saveIntent(new StoredIntent(Intent.NONE));
            throw new HttpRefusal(
                    500, "this node is the only manager now, but without the new settings: " + refused.message());
        }
        membership.saveIntent(new StoredIntent(Intent.NONE));
        LOG.log(INFO, () -> "swarm restarted with this manager alone node=" + node.nodeId());
    }

    /// Waits up to 20 s for this manager to become the Raft leader, or fails.
    private static ManagerRole requireLeadership(ManagerRole manager) throws HttpRefusal, InterruptedException {
        if (!manager.awaitLeadership(TIMEOUT)) {
            throw new HttpRefusal(500, "this manager did not become the only leader; see the daemon's log");
        }
        return manager;
    }

    /// Commits a command through the manager, and throws any other outcome as status 500.
    private static void submit(ManagerRole manager, Command command) throws HttpRefusal, InterruptedException {
        Response response = manager.submit(command, TIMEOUT);
        if (!(response instanceof Response.Done)) {
            throw new HttpRefusal(
                    500,
                    response instanceof Response.Unavailable(String reason)
                            ? reason + ". If the host or its disk is very busy, try again"
                            : response.toString());
        }
    }

    /// Returns the node record with which this host enters the cluster state as the only manager.
    public static Node firstManagerNode(Details details, Node.Description description, Node.Availability availability) {
        return Node.create(
                        new Id<>(details.nodeId()), Node.Role.MANAGER, NodeAddresses.hostOf(details.advertiseAddress()))
                .withManagerAddress(details.advertiseAddress())
                .withJoinInfo(new Node.JoinInfo(description, availability, details.dataPathAddress()));
    }
}
