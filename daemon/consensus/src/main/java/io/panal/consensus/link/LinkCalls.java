package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.MemberSet;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.system.HeldLock;
import java.io.DataInputStream;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Deadline;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/// Handles the unary gRPC calls to a manager: enrollment, certificate renewal, forwarded requests and Raft
/// membership.
final class LinkCalls {
    /// The time limit for a request that another manager forwards without a gRPC deadline.
    private static final Duration DEFAULT_FORWARD_TIMEOUT = Duration.ofSeconds(60);
    /// The longest wait for a quorum to confirm the leadership, before a joining manager gets the log's encryption
    /// keys.
    private static final Duration READ_BARRIER_TIMEOUT = Duration.ofSeconds(10);
    /// Limits the size of a node's unauthenticated request to join the swarm.
    private static final int ENROLMENT_BYTES_MAX = 16 << 10;

    /// Decides which nodes get a certificate.
    private final Enrollment enrollment;
    /// Executes forwarded requests, and looks up the nodes' roles.
    private final ManagerServices services;
    /// Detects, and proves to peers, that the swarm was recreated without some of the managers.
    private final Generations generations;
    /// Relays join requests from this follower to the leader.
    private final ManagerLinks managers;
    /// Lets only one thread verify keys and sign certificates, so that many requests cannot occupy all CPUs.
    private final ReentrantLock signingLock = new ReentrantLock();

    /// The local Raft member; null until [#serve] is called.
    private volatile @Nullable Consensus consensus;

    LinkCalls(Enrollment enrollment, ManagerServices services, Generations generations, ManagerLinks managers) {
        this.enrollment = enrollment;
        this.services = services;
        this.generations = generations;
        this.managers = managers;
    }

    /// Sets the local Raft member. Until then, calls about the Raft log fail as not ready.
    void serve(Consensus member) {
        consensus = member;
    }

    /// Returns the serialized response with the swarm's root CA certificates as PEM.
    byte[] roots() {
        List<X509Certificate> roots = enrollment.roots();
        if (roots.isEmpty()) {
            throw notReady();
        }
        return LinkProtocol.serialize(out -> LinkProtocol.writeText(out, Pem.text(roots)));
    }

    /// Validates the size and the token of a join request. Returns the serialized rejection, or empty if the
    /// request may proceed.
    ///
    /// @throws IOException if the request is malformed or too large
    Optional<byte[]> validateJoinRequest(byte[] request) throws IOException {
        if (request.length > ENROLMENT_BYTES_MAX) {
            throw new IOException("a request to join may have at most %d KiB".formatted(ENROLMENT_BYTES_MAX >> 10));
        }
        return enrollment
                .validateToken(LinkProtocol.readText(LinkProtocol.reader(request)))
                .map(verdict -> toResponse(verdict).encode());
    }

    /// Enrolls a joining node whose request [#validateJoinRequest] has accepted, and returns the serialized
    /// response.
    ///
    /// A follower relays the request to the leader, because the leader's firewall admits only nodes of the swarm.
    byte[] enroll(Caller caller, byte[] request) throws IOException {
        AdmissionResponse issued = processJoinRequest(caller.remoteAddress(), request);
        if (issued instanceof AdmissionResponse.Elsewhere(String leader)) {
            try {
                return managers.relay(leader, caller.remoteAddress(), request).encode();
            } catch (IOException _) {
                // The node may reach a leader that this manager does not.
                return issued.encode();
            }
        }
        return issued.encode();
    }

    /// Validates and processes a join request that another manager has relayed, and returns the serialized
    /// response.
    byte[] enrollRelayed(byte[] relayed) throws IOException {
        DataInputStream in = LinkProtocol.reader(relayed);
        String address = LinkProtocol.readText(in);
        byte[] request = LinkProtocol.readBytes(in);
        Optional<byte[]> refusal = validateJoinRequest(request);
        return refusal.isPresent()
                ? refusal.get()
                : processJoinRequest(address, request).encode();
    }

    /// Parses a node's request to join the swarm, and issues a certificate if the node is admitted.
    private AdmissionResponse processJoinRequest(String address, byte[] request) throws IOException {
        DataInputStream in = LinkProtocol.reader(request);
        String token = LinkProtocol.readText(in);
        String text = LinkProtocol.readText(in);
        String arrival = LinkProtocol.readText(in);
        List<X509Certificate> previous = in.available() > 0 ? Pem.certificates(LinkProtocol.readText(in)) : List.of();
        return parseSigningRequest(text)
                .map(key -> issue(
                        enrollment.enroll(new Enrollment.Applicant(key.publicKey(), token, arrival, address, previous)),
                        key,
                        text))
                .orElseGet(() -> new AdmissionResponse.Refused("the certificate request cannot be read"));
    }

    /// Handles a node's request to renew its certificate, and returns the serialized response.
    byte[] renew(NodeName peer, byte[] request) throws IOException {
        String text = LinkProtocol.readText(LinkProtocol.reader(request));
        return parseSigningRequest(text)
                .map(key -> issue(decideRenewal(peer), key, text))
                .orElseGet(() -> new AdmissionResponse.Refused("the certificate request cannot be read"))
                .encode();
    }

    /// Decides, under the signing lock, whether a node may renew its certificate.
    private Enrollment.Verdict decideRenewal(NodeName peer) {
        try (var _ = HeldLock.lock(signingLock)) {
            return enrollment.renew(peer);
        }
    }

    /// Parses and verifies a CSR in PEM, under the signing lock; empty if invalid.
    private Optional<SigningRequest> parseSigningRequest(String text) {
        try (var _ = HeldLock.lock(signingLock)) {
            return SigningRequest.parse(text);
        }
    }

    private X509Certificate signCertificate(Enrollment.Verdict.Admitted admitted, SigningRequest key) {
        try (var _ = HeldLock.lock(signingLock)) {
            return admitted.ca().issue(key, admitted.name(), Instant.now(), admitted.validity());
        }
    }

    /// Builds the response to a node's certificate request from the manager's decision. If the request is
    /// approved, the swarm's CA or the external CA signs the certificate.
    private AdmissionResponse issue(Enrollment.Verdict verdict, SigningRequest key, String request) {
        if (verdict instanceof Enrollment.Verdict.Delegated delegated) {
            return toResponse(delegated.signing().apply(request, key.publicKey()));
        }
        if (verdict instanceof Enrollment.Verdict.Admitted admitted) {
            X509Certificate certificate = signCertificate(admitted, key);
            return new AdmissionResponse.Granted(
                    Pem.text(admitted.ca().chain(certificate)), Pem.text(admitted.trusted()));
        }
        return toResponse(verdict);
    }

    /// Converts the decision on a certificate request to the wire response. Any signing must already be done.
    private static AdmissionResponse toResponse(Enrollment.Verdict verdict) {
        return switch (verdict) {
            case Enrollment.Verdict.Admitted admitted ->
                throw new IllegalStateException("nothing was signed for " + admitted.name());
            case Enrollment.Verdict.Delegated _ -> throw new IllegalStateException("the external CA was not asked");
            case Enrollment.Verdict.Signed signed ->
                new AdmissionResponse.Granted(Pem.text(signed.chain()), Pem.text(signed.trusted()));
            case Enrollment.Verdict.Refused(String reason) -> new AdmissionResponse.Refused(reason);
            case Enrollment.Verdict.Redirect(String address) -> new AdmissionResponse.Elsewhere(address);
            case Enrollment.Verdict.RetryLater(String reason) -> new AdmissionResponse.Later(reason);
        };
    }

    /// Executes a request that another manager has forwarded. Returns the framed response, or no bytes if this
    /// manager is not the leader.
    byte[] forward(NodeName peer, byte[] request) {
        Deadline deadline = Context.current().getDeadline();
        Duration left = deadline == null
                ? DEFAULT_FORWARD_TIMEOUT
                : Duration.ofMillis(Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)));
        Optional<byte[]> response = services.onForwardedRequest(peer, request, left);
        return response.map(LinkProtocol::dataFrame).orElse(new byte[0]);
    }

    /// Responds to a joining manager with the information needed to join the Raft log, including the data keys.
    ///
    /// Only the leader sends the keys, after the other members have confirmed the leadership: a partitioned
    /// manager's state may still contain removed managers.
    byte[] introduce(NodeName peer, byte[] request) throws IOException, InterruptedException {
        Consensus member = requireConsensus();
        if (!member.isLeader()) {
            return redirectToLeader(member).encode();
        }
        if (!member.readBarrier(READ_BARRIER_TIMEOUT)) {
            return new AdmissionResponse.Later("this manager is not certain that it leads").encode();
        }
        if (services.roleOf(peer.nodeId()).filter(NodeRole.MANAGER::equals).isEmpty()) {
            return new AdmissionResponse.Refused("node %s is not a manager of this swarm".formatted(peer.nodeId()))
                    .encode();
        }
        String introduction =
                Base64.getEncoder().encodeToString(member.joiningInformation().encode());
        return new AdmissionResponse.Granted(introduction, "").encode();
    }

    /// Handles a manager's request to become a voting Raft member, and returns the serialized response.
    byte[] join(NodeName peer, byte[] request) throws IOException, InterruptedException {
        DataInputStream in = LinkProtocol.reader(request);
        var joiner = new Member(LinkProtocol.readText(in), LinkProtocol.readText(in));
        if (!joiner.nodeId().equals(peer.nodeId())) {
            throw new IOException("a node can only join as itself");
        }
        Consensus member = requireConsensus();
        return toJoinResponse(member, services.onVoteRequested(joiner, in.readInt()))
                .encode();
    }

    /// Converts the result of adding a Raft voter to the response: granted, redirected, or retry later.
    private static AdmissionResponse toJoinResponse(Consensus member, ChangeResult outcome) {
        return switch (outcome) {
            case ChangeResult.Done _ -> new AdmissionResponse.Granted("", "");
            case ChangeResult.NotLeader _ -> redirectToLeader(member);
            case ChangeResult.Failed(String reason) -> new AdmissionResponse.Later(reason);
        };
    }

    /// Returns a response with the leader's address, or a request to retry if there is no leader.
    private static AdmissionResponse redirectToLeader(Consensus member) {
        return member.leaderAddress()
                .<AdmissionResponse>map(AdmissionResponse.Elsewhere::new)
                .orElse(new AdmissionResponse.Later("the swarm has no leader at the moment"));
    }

    /// Records the address that another manager announces. Responds with the Raft members, their addresses, and
    /// the generation number, which counts the swarm's recreations.
    ///
    /// A caller that is not a manager receives only the generation, and a member list that excludes the caller.
    byte[] announce(NodeName peer, byte[] request) throws IOException {
        Consensus member = requireConsensus();
        DataInputStream in = LinkProtocol.reader(request);
        String address = LinkProtocol.readText(in);
        long generation = in.readLong();
        boolean isManager = isManager(member, peer.nodeId());
        if (!generations.detectNewerGeneration(member.generation(), generation, LinkProtocol.readBytes(in))
                && isManager
                && generation == member.generation()) {
            member.onMemberAnnounced(peer.nodeId(), address);
        }
        return LinkProtocol.serialize(out -> {
            out.writeLong(member.generation());
            Map<String, String> addresses = isManager ? member.addresses() : Map.of();
            out.writeInt(addresses.size());
            for (var known : addresses.entrySet()) {
                LinkProtocol.writeText(out, known.getKey());
                LinkProtocol.writeText(out, known.getValue());
            }
            LinkProtocol.writeMembership(
                    out, member.membership().map(whole -> isManager ? whole : redactMembers(member, whole)));
            LinkProtocol.writeBytes(out, generations.proof(member.generation()));
        });
    }

    /// Returns a Raft member list with only this manager, for a caller that is not a manager. The caller learns
    /// only that it is not a member.
    private static MemberSet redactMembers(Consensus member, MemberSet whole) {
        return new MemberSet(whole.index(), List.of(member.self().id()));
    }

    /// Returns whether a node is a manager in the cluster state. For an unknown node, a follower falls back to the
    /// Raft membership.
    ///
    /// After a restart the members are known before the state is loaded; without the fallback no leader could be
    /// elected.
    private boolean isManager(Consensus member, String nodeId) {
        return services.roleOf(nodeId)
                .map(NodeRole.MANAGER::equals)
                .orElseGet(() -> !services.isLeading() && member.isMember(nodeId));
    }

    /// Returns the local Raft member, or fails the gRPC call if the member has not started yet.
    private Consensus requireConsensus() {
        Consensus member = consensus;
        if (member == null) {
            throw notReady();
        }
        return member;
    }

    /// Creates the retryable gRPC error for a manager that is still starting.
    private static StatusRuntimeException notReady() {
        return Status.FAILED_PRECONDITION
                .withDescription("this manager is not ready yet")
                .asRuntimeException();
    }
}
