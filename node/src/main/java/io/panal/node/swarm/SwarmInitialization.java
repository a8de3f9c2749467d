package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.identity.Authority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.core.api.ApiRefusal;
import io.panal.core.api.ExternalCas;
import io.panal.core.api.Standing;
import io.panal.core.manager.control.Answer;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Cluster;
import io.panal.http.HttpRefusal;
import io.panal.node.manager.Halt;
import io.panal.node.manager.Ids;
import io.panal.node.manager.ManagerRole;
import io.panal.node.manager.SwarmKeys;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// `docker swarm init`: creates a swarm with this node as its only manager.
public final class SwarmInitialization {
    private static final System.Logger LOG = System.getLogger(SwarmInitialization.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SHOWN_TIMEOUT = Duration.ofSeconds(5);

    private final SwarmMembership membership;

    SwarmInitialization(SwarmMembership membership) {
        this.membership = membership;
    }

    /// @return this node's id
    String initialize(Swarm.Init order) throws IOException, InterruptedException {
        return membership.exclusively(() -> {
            Optional<ActiveMembership> inside = membership.inside();
            if (order.forceNewCluster() && inside.isPresent()) {
                return recreate(order, listening(order, inside.get()));
            }
            if (order.forceNewCluster() && membership.locked().isPresent()) {
                throw new HttpRefusal(503, new Standing.Locked().refusal().orElseThrow());
            }
            membership.refuseIfJoined();
            MembershipFile.Details details = details(membership, order, Ids.fresh());
            new SwarmPorts(membership.host()).requireFree(details, Optional.of(SwarmEntry.dataPathPort(order)));
            begin(order, details);
            LOG.log(INFO, () -> "swarm created cluster=%s node=%s".formatted(details.clusterId(), details.nodeId()));
            return details.nodeId();
        });
    }

    /// A backup from another host may name a listen address that this one lacks; the request can name another.
    private ActiveMembership listening(Swarm.Init order, ActiveMembership former) throws IOException {
        if (former.manager()
                .flatMap(ManagerRole::halt)
                .filter(halt -> halt.cause() == Halt.Cause.OTHER)
                .isEmpty()) {
            return former;
        }
        MembershipFile.Details details = formerAddresses(order, former.details());
        membership.close();
        return membership.startSaved(details, former.identity());
    }

    /// Recreates the swarm with this node as the only manager; keeps all acknowledged changes that its log holds.
    private String recreate(Swarm.Init order, ActiveMembership former) throws IOException, InterruptedException {
        if (order.spec()
                .filter(spec -> !spec.caConfig().externalCas().isEmpty())
                .isPresent()) {
            throw new HttpRefusal(
                    400,
                    "--force-new-cluster keeps the swarm's CA: leave out --external-ca, and run docker swarm update --external-ca afterwards");
        }
        // If an external CA made an earlier attempt fail, the log is open but the certificate is still a worker's.
        boolean wasManager =
                former.manager().isPresent() && former.identity().name().role() == NodeRole.MANAGER;
        ManagerRole manager = former.reopenFormerLog()
                .orElseThrow(() ->
                        new HttpRefusal(503, new Standing.Worker().refusal().orElseThrow()));
        Optional<String> halted = manager.halted();
        if (halted.isPresent()) {
            throw new HttpRefusal(503, halted.get());
        }
        MembershipFile.Details details = formerAddresses(order, former.details());
        Identity identity = former.identity();
        manager.consensus().removeOthers();
        membership.close();
        membership.keep(details, identity.credentials());
        leadAlone(membership.startSaved(details, identity), !wasManager);
        LOG.log(
                INFO,
                () -> "swarm restarted with this manager alone cluster=%s node=%s"
                        .formatted(details.clusterId(), details.nodeId()));
        return details.nodeId();
    }

    /// Waits until the only member of a log leads, and makes all other managers workers.
    static void leadAlone(ActiveMembership begun, boolean needsCertificate) throws IOException, InterruptedException {
        ManagerRole alone =
                begun.manager().orElseThrow(() -> new IllegalStateException("the manager's files were saved"));
        if (alone.halt().isPresent() || !alone.awaitLeadership(TIMEOUT)) {
            throw new HttpRefusal(
                    500, alone.halted().orElse("this manager did not become the only leader; see the daemon's log"));
        }
        if (needsCertificate) {
            begun.certify();
        }
        Answer answer = alone.submit(
                new Command.ForceNewCluster(begun.nodeId(), begun.details().advertiseAddress()), TIMEOUT);
        if (!(answer instanceof Answer.Done)) {
            throw new HttpRefusal(500, "could not restart the swarm: " + reasonOf(answer));
        }
        begun.awaitOrders(SHOWN_TIMEOUT);
    }

    /// Keeps the node's former addresses unless the request names others.
    static MembershipFile.Details formerAddresses(Swarm.Init order, MembershipFile.Details former) throws IOException {
        NodeAddresses.HostPort listen = NodeAddresses.listen(order.listen());
        String advertise = order.advertise().isEmpty()
                ? former.advertiseAddress()
                : NodeAddresses.advertise(order.advertise(), listen, "").toString();
        String dataPath = order.dataPath().address().isEmpty()
                        && order.advertise().isEmpty()
                ? former.dataPathAddress()
                : NodeAddresses.dataPath(order.dataPath().address(), NodeAddresses.split(advertise, listen.port()));
        return former.asOnlyManager(listen.toString(), advertise, dataPath);
    }

    /// A new node as the only manager of a swarm.
    static MembershipFile.Details details(SwarmMembership membership, Swarm.Init order, String clusterId)
            throws IOException {
        NodeAddresses.HostPort listen = NodeAddresses.listen(order.listen());
        NodeAddresses.HostPort advertise = NodeAddresses.advertise(
                membership.host().options().get().advertised(order.advertise(), listen), listen, "");
        return new MembershipFile.Details(
                clusterId,
                Ids.fresh(),
                true,
                listen.toString(),
                advertise.toString(),
                NodeAddresses.dataPath(order.dataPath().address(), advertise),
                List.of(advertise.toString()));
    }

    private static Duration validity(Swarm.Init order) {
        return order.spec().flatMap(spec -> spec.caConfig().nodeCertExpiry()).orElse(Authority.NODE_VALIDITY);
    }

    /// A new swarm and the credentials of its first manager.
    public record Founding(Cluster cluster, Credentials credentials) {}

    public static Founding founding(Swarm.Init order, MembershipFile.Details details) throws IOException {
        Optional<X509Certificate> external;
        try {
            external = order.spec().flatMap(ExternalCas::firstRoot).map(SwarmKeys::givenRoot);
        } catch (ApiRefusal refusal) {
            throw new HttpRefusal(refusal.status(), refusal.message());
        }
        if (external.isEmpty()) {
            Authority own = Authority.create(Instant.now());
            return new Founding(
                    SwarmEntry.cluster(order, details, own), SwarmEntry.first(own, details, validity(order)));
        }
        Cluster cluster = SwarmEntry.cluster(order, details, SwarmEntry.stored(external.get(), ""));
        var name = new NodeName(details.nodeId(), NodeRole.MANAGER, details.clusterId());
        try {
            return new Founding(
                    cluster,
                    SwarmKeys.external(
                                    cluster.authority(),
                                    cluster.spec().caConfig().externalCas(),
                                    Optional.empty())
                            .orElseThrow()
                            .credentials(name, List.of(external.get())));
        } catch (IOException failed) {
            throw new HttpRefusal(
                    400,
                    failed.getMessage()
                            + ". The first manager has no certificate yet: if the CA demands one, create the swarm without --external-ca, then run docker swarm ca --rotate --ca-cert FILE --external-ca ...");
        }
    }

    private void begin(Swarm.Init order, MembershipFile.Details details) throws IOException, InterruptedException {
        Founding founding = founding(order, details);
        Identity identity = new Identity(founding.credentials());
        boolean made = false;
        try {
            ActiveMembership begun = membership.open(details, identity);
            ManagerRole manager = begun.startManager(new ManagerRole.Beginning.Bootstrap());
            if (!manager.awaitLeadership(TIMEOUT)) {
                throw new HttpRefusal(500, "the new swarm's first manager did not become leader; see the daemon's log");
            }
            Answer answer = manager.submit(
                    new Command.CreateCluster(
                            founding.cluster(), SwarmEntry.self(details, begun.description(), order.availability())),
                    TIMEOUT);
            if (!(answer instanceof Answer.Done)) {
                throw new HttpRefusal(500, "could not create the swarm: " + reasonOf(answer));
            }
            membership.keep(details, identity.credentials());
            begun.work();
            begun.awaitOrders(SHOWN_TIMEOUT);
            made = true;
        } finally {
            if (!made) {
                membership.delete();
            }
        }
    }

    private static String reasonOf(Answer answer) {
        return answer instanceof Answer.Unavailable(String why)
                ? why + ". If the host or its disk is very busy, try again"
                : answer.toString();
    }
}
