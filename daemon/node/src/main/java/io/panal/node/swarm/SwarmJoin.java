package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Node;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.link.CertificateRequests;
import io.panal.consensus.link.CertificateRequests.CertificateResult;
import io.panal.core.member.Intent;
import io.panal.core.member.MembershipAction;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.member.NodeFacts;
import io.panal.http.HttpRefusal;
import io.panal.node.swarm.MembershipFile.Details;
import io.panal.node.swarm.SwarmFiles.StoredIntent;
import io.panal.node.swarm.SwarmMembership.State;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Implements `docker swarm join`: exchanges a join token for a certificate. A joining manager then becomes a Raft
/// voter in the same way as a promoted node.
record SwarmJoin(SwarmMembership membership, Swarm.Join order) {
    private static final System.Logger LOG = System.getLogger(SwarmJoin.class.getName());
    private static final String TIMEOUT_MESSAGE =
            "Timeout was reached before node joined. The attempt to join the swarm will continue in the background."
                    + " Use the \"docker info\" command to see the current swarm status of your node.";
    /// Docker's error message for an invalid join token.
    private static final String WRONG_TOKEN =
            "rpc error: code = InvalidArgument desc = A valid join token is necessary to join this cluster";
    /// The wait after which `docker swarm join` fails and the join continues in the background.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// The time limit for requesting a node certificate from a manager.
    private static final Duration ENROL_TIMEOUT = Duration.ofSeconds(5);

    /// Joins the swarm, and waits until the node has reached the requested role and has a tunnel.
    void run() throws IOException, InterruptedException {
        boolean isIn = membership.request(this::begin, TIMEOUT)
                && membership.await(
                        status -> status.isSettled()
                                || membership.activeMembership().isEmpty(),
                        TIMEOUT);
        if (!isIn || membership.activeMembership().isEmpty()) {
            throw new HttpRefusal(
                    503, membership.state() instanceof State.Unusable(String reason) ? reason : TIMEOUT_MESSAGE);
        }
        Optional<ActiveMembership> node = membership.activeMembership();
        Optional<String> obstacle = node.isPresent() ? node.get().agent().awaitHandshake(TIMEOUT) : Optional.empty();
        if (obstacle.isPresent()) {
            throw new HttpRefusal(
                    503,
                    "this node has joined, but %s. It then connects without a second join".formatted(obstacle.get()));
        }
    }

    /// Validates and records a join request, and returns the action that obtains the certificate. A node that is
    /// cut off from the same swarm rejoins immediately.
    private SwarmMembership.BlockingAction begin() throws IOException, InterruptedException {
        Optional<ActiveMembership> lost = membership.activeMembership().filter(this::canRejoin);
        if (lost.isPresent()) {
            rejoin(lost.get());
            return () -> {};
        }
        membership.refuseIfJoined();
        if (!order.token().isEmpty() && JoinToken.parse(order.token()).isEmpty()) {
            throw new HttpRefusal(500, "invalid join token");
        }
        Details details = Details.fromRequest(
                order.addresses(), remotes(), membership.host().options().get());
        var ports = new SwarmPorts(membership.host());
        ports.requireFree(details, Optional.empty());
        var arrival = new Node.JoinInfo(
                NodeDescription.of(membership.host()).withoutSubnets(),
                Node.Availability.of(order.availability()),
                details.dataPathAddress(),
                ports.usedUdpPorts());
        KeyPair key = SigningRequest.newKey();
        membership.files().archiveLog();
        membership.saveIntent(new StoredIntent(Intent.JOIN));
        membership.transitionTo(new State.Joining(details));
        return () -> enrol(details, key, new String(Codec.JSON.write(arrival), StandardCharsets.UTF_8));
    }

    /// Requests a certificate from each manager once, and enters the swarm on the first success. If no manager
    /// responds, the join stays pending for a retry.
    ///
    /// @param arrival the node's description as JSON
    private void enrol(Details details, KeyPair key, String arrival) throws IOException, InterruptedException {
        for (String remote : remotes()) {
            Optional<Credentials> credentials =
                    credentialsFrom(remote, CertificateRequests.join(remote, key, token(), arrival, ENROL_TIMEOUT));
            if (credentials.isPresent()) {
                saveAndEnterSwarm(details, credentials.get());
                return;
            }
        }
    }

    /// Returns whether the node is cut off from the swarm, and the join token belongs to the same swarm.
    private boolean canRejoin(ActiveMembership node) {
        boolean isCutOff = node.contactState().session() != NodeFacts.Session.OPEN
                || membership.host().health().conditions().stream()
                        .anyMatch(condition -> condition.kind() == Condition.Kind.PEERS)
                || List.<MembershipAction>of(Wait.TOKEN, Wait.ADDRESS)
                        .contains(membership.status().next());
        return isCutOff
                && JoinToken.parse(order.token())
                        .filter(token ->
                                node.identity().credentials().roots().stream().anyMatch(token::pins))
                        .isPresent();
    }

    /// Rejoins a node that has lost access to the swarm, keeping the node ID. Uses the join token to get a new
    /// certificate.
    private void rejoin(ActiveMembership node) throws IOException, InterruptedException {
        String remote = remotes().getFirst();
        boolean isMoved =
                !order.addresses().advertise().isEmpty() || membership.status().next() == Wait.ADDRESS;
        Details next = isMoved
                ? Details.fromRequest(
                                order.addresses(),
                                remotes(),
                                membership.host().options().get())
                        .withManagerRole(node.details().manager())
                : node.details().withManagers(remotes());
        CertificateResult response =
                CertificateRequests.rejoin(remote, node.identity().credentials(), token(), ENROL_TIMEOUT);
        if (response instanceof CertificateResult.TimedOut(String reason, boolean _)) {
            throw new HttpRefusal(
                    503,
                    "%s gave this node no usable certificate: %s. Check the address, and the clocks of both hosts"
                            .formatted(remote, reason));
        }
        Credentials credentials = credentialsFrom(remote, response).orElseThrow();
        if (!credentials.name().nodeId().equals(node.details().nodeId())) {
            throw new HttpRefusal(501, "the leader cannot take a node back as itself: upgrade it first");
        }
        saveAndEnterSwarm(next, credentials);
    }

    /// Completes the join: stores the issued certificate and the addresses on disk, and activates this node in the
    /// swarm.
    private void saveAndEnterSwarm(Details details, Credentials credentials) throws IOException {
        NodeName name = credentials.name();
        membership.files().save(details.withIds(name.clusterId(), name.nodeId()), credentials);
        membership.saveIntent(new StoredIntent(Intent.NONE));
        membership.load();
        LOG.log(
                INFO,
                () -> "swarm joined cluster=%s node=%s role=%s"
                        .formatted(name.clusterId(), name.nodeId(), name.role()));
    }

    /// Returns the managers to contact as `host:port`, and rejects an empty list.
    private List<String> remotes() throws HttpRefusal {
        if (order.remotes().isEmpty()) {
            throw new HttpRefusal(400, "at least 1 RemoteAddr is required to join");
        }
        return NodeAddresses.withManagerPorts(order.remotes());
    }

    /// Parses the request's join token, or fails with 400.
    private JoinToken token() throws HttpRefusal {
        return JoinToken.parse(order.token()).orElseThrow(() -> new HttpRefusal(400, WRONG_TOKEN));
    }

    /// Returns the credentials in a manager's join response; empty if the manager has not decided.
    ///
    /// @throws HttpRefusal if the join was rejected, or if the port is closed
    private Optional<Credentials> credentialsFrom(String address, CertificateResult response) throws HttpRefusal {
        return switch (response) {
            case CertificateResult.Admitted(Credentials credentials) -> Optional.of(credentials);
            case CertificateResult.Refused(String reason) ->
                throw new HttpRefusal(400, "rpc error: code = InvalidArgument desc = " + reason);
            case CertificateResult.OtherSwarm _ ->
                throw new HttpRefusal(500, "remote CA does not match fingerprint. Expected: " + token().fingerprint());
            case CertificateResult.OtherProgram _ ->
                throw new HttpRefusal(
                        400,
                        "%s is not a manager of Panal; probably it is one of Docker. Panal cannot join a Docker swarm, because their nodes speak different protocols: create a swarm of Panal beside it and move the stacks, as \"Migrate from Docker Swarm\" in the manual describes"
                                .formatted(address));
            case CertificateResult.TimedOut(String reason, boolean isPortClosed) -> {
                LOG.log(INFO, () -> "not admitted yet manager=%s reason=%s".formatted(address, reason));
                if (isPortClosed) {
                    throw new HttpRefusal(
                            503,
                            "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing dial tcp %s: connect: connection refused\""
                                    .formatted(address));
                }
                yield Optional.empty();
            }
        };
    }
}
