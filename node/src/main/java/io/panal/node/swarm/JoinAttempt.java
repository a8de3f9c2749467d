package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.core.model.Node;
import io.panal.http.HttpRefusal;
import io.panal.node.manager.TlsFacts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// `docker swarm join`: the attempt continues in the background if it takes long.
final class JoinAttempt {
    private static final System.Logger LOG = System.getLogger(JoinAttempt.class.getName());
    private static final String LATE =
            "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the \"docker info\" command to see the current swarm status of your node.";
    private static final String BROKEN_OFF =
            "This node has not joined: the attempt was cancelled or failed. See the daemon's log.";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SHOWN_TIMEOUT = Duration.ofSeconds(5);

    private final SwarmMembership membership;
    private volatile @Nullable Attempt joining;

    JoinAttempt(SwarmMembership membership) {
        this.membership = membership;
    }

    void join(Swarm.Join order) throws IOException, InterruptedException {
        MembershipFile.Details details = membership.exclusively(() -> {
            membership.refuseIfJoined();
            MembershipFile.Details asked = asked(order);
            new SwarmPorts(membership.host()).requireFree(asked, Optional.empty());
            membership.joinBegins(asked);
            return asked;
        });
        Attempt attempt = new Attempt(details, order);
        joining = attempt;
        attempt.await(TIMEOUT);
    }

    /// Cancels an attempt that continues in the background.
    void stop() {
        Attempt attempt = joining;
        if (attempt != null) {
            attempt.stop();
        }
    }

    private MembershipFile.Details asked(Swarm.Join order) throws IOException {
        if (!order.token().isEmpty() && JoinToken.parse(order.token()).isEmpty()) {
            throw new HttpRefusal(500, "invalid join token");
        }
        NodeAddresses.HostPort listen = NodeAddresses.listen(order.listen());
        String first = order.remotes().isEmpty()
                ? ""
                : NodeAddresses.hostOf(order.remotes().getFirst());
        NodeAddresses.HostPort advertise = NodeAddresses.advertise(
                membership.host().options().get().advertised(order.advertise(), listen), listen, first);
        return new MembershipFile.Details(
                "",
                "",
                false,
                listen.toString(),
                advertise.toString(),
                NodeAddresses.dataPath(order.dataPathAddress(), advertise),
                NodeAddresses.managers(order.remotes()));
    }

    private final class Attempt {
        private final CountDownLatch decided = new CountDownLatch(1);
        private final Thread thread;
        /// Present until the attempt has succeeded.
        private volatile Optional<HttpRefusal> refusal = Optional.of(new HttpRefusal(500, BROKEN_OFF));

        Attempt(MembershipFile.Details details, Swarm.Join order) {
            thread = Thread.ofVirtual().name("joining").start(() -> run(details, order));
        }

        void await(Duration timeout) throws IOException, InterruptedException {
            if (!decided.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new HttpRefusal(503, LATE);
            }
            if (refusal.isPresent()) {
                throw refusal.get();
            }
        }

        void stop() {
            thread.interrupt();
        }

        private void run(MembershipFile.Details details, Swarm.Join order) {
            try {
                enter(details, order);
                refusal = Optional.empty();
            } catch (HttpRefusal refused) {
                refusal = Optional.of(refused);
            } catch (InterruptedIOException _) {
                Thread.currentThread().interrupt();
            } catch (IOException failed) {
                LOG.log(WARNING, "joining failed", failed);
                refusal = Optional.of(new HttpRefusal(500, String.valueOf(failed.getMessage())));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                membership.joinEnded();
                decided.countDown();
            }
        }
    }

    private void enter(MembershipFile.Details details, Swarm.Join order) throws IOException, InterruptedException {
        Node.Arrival arrival = new Node.Arrival(
                NodeDescription.describe(
                                membership.host().engineVersion(),
                                membership.host().options().get(),
                                TlsFacts.NONE)
                        .withoutSubnets(),
                Node.Availability.of(order.availability()),
                details.dataPathAddress(),
                new SwarmPorts(membership.host()).udp());
        Credentials credentials = SwarmEntry.enrolled(order, arrival);
        NodeName name = credentials.name();
        MembershipFile.Details own = details.admitted(name.clusterId(), name.nodeId(), name.role() == NodeRole.MANAGER);
        ActiveMembership _ = membership.exclusively(() -> entered(own, credentials, order));
        LOG.log(
                INFO,
                () -> "swarm joined cluster=%s node=%s role=%s"
                        .formatted(name.clusterId(), name.nodeId(), name.role()));
    }

    private ActiveMembership entered(MembershipFile.Details own, Credentials credentials, Swarm.Join order)
            throws IOException, InterruptedException {
        boolean entered = false;
        try {
            ActiveMembership begun = membership.open(own, new Identity(credentials));
            if (own.manager()) {
                begun.becomeMember(NodeAddresses.split(order.remotes().getFirst(), NodeAddresses.MANAGER_PORT)
                        .toString());
            }
            membership.keep(own, credentials);
            begun.work();
            begun.awaitOrders(SHOWN_TIMEOUT);
            entered = true;
            return begun;
        } finally {
            if (!entered) {
                membership.delete();
            }
        }
    }
}
