package io.panal.consensus.link;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.PinnedTrust;
import io.panal.consensus.identity.SigningRequest;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.system.SocketFailure;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;

/// Requests a node's certificates from a manager: the first certificate with a join token, and renewals with the
/// current certificate.
public final class CertificateRequests {
    /// The deadline of each single gRPC call to a manager.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(300);

    private CertificateRequests() {}

    /// The result of a node's request for a first or a renewed certificate.
    public sealed interface CertificateResult {
        /// The manager has issued the certificate, which is part of the node's new credentials.
        record Admitted(Credentials credentials) implements CertificateResult {}

        /// The manager has rejected the certificate request.
        ///
        /// @param reason the error message for the user
        record Refused(String reason) implements CertificateResult {}

        /// The manager belongs to another swarm, because no root certificate matches the join token. The token
        /// was not sent.
        record OtherSwarm() implements CertificateResult {}

        /// The address belongs to a gRPC server without Panal's services, such as a Docker manager. The join
        /// token was not sent.
        record OtherProgram() implements CertificateResult {}

        /// No manager decided on the certificate request before the timeout; the caller may retry.
        ///
        /// @param reason the description of the last attempt's failure
        /// @param isPortClosed whether the host refused the last connection
        record TimedOut(String reason, boolean isPortClosed) implements CertificateResult {}
    }

    /// Requests a new node's first certificate from a manager, following redirects to the leader.
    ///
    /// Fetches the swarm's root certificate without verification, and sends the token only if the root matches the
    /// token's digest.
    ///
    /// @param manager the manager's `host:port`
    /// @param key the key of this attempt; a retry with the same key is idempotent and yields the same node
    /// @param nodeDescription the description of this node, in a format that `core` defines
    public static CertificateResult join(
            String manager, KeyPair key, JoinToken token, String nodeDescription, Duration timeout)
            throws InterruptedException {
        return enroll(manager, key, token, List.of(nodeDescription), timeout);
    }

    /// Requests a certificate like [#join], but for the node's previous identity. The previous key and certificate
    /// are the proof; the certificate may have expired.
    public static CertificateResult rejoin(String manager, Credentials previous, JoinToken token, Duration timeout)
            throws InterruptedException {
        var key = new KeyPair(previous.certificate().getPublicKey(), previous.key());
        return enroll(manager, key, token, List.of("", previous.chainText()), timeout);
    }

    /// Verifies the manager's root against the join token, then sends the token, a CSR and the extra fields to
    /// obtain a certificate.
    private static CertificateResult enroll(
            String manager, KeyPair key, JoinToken token, List<String> fields, Duration limit)
            throws InterruptedException {
        byte[] request = LinkProtocol.serialize(out -> {
            LinkProtocol.writeText(out, token.toString());
            LinkProtocol.writeText(out, SigningRequest.createPem(key));
            for (String field : fields) {
                LinkProtocol.writeText(out, field);
            }
        });
        return requestWithRetries(manager, limit, key, address -> {
            Optional<X509Certificate> root = fetchPinnedRoot(address, token);
            if (root.isEmpty()) {
                throw new RootMismatchException();
            }
            X509ExtendedTrustManager trust = PinnedTrust.managersSignedBy(root.get());
            ManagedChannel channel = LinkClient.channel(address, trust);
            return AdmissionResponse.decode(callAndShutDown(channel, LinkProtocol.ENROLL, request));
        });
    }

    /// Requests a certificate for a new key, authenticated by the node's current certificate. The new certificate
    /// may state another role.
    public static CertificateResult renew(String manager, Identity identity, Duration timeout)
            throws InterruptedException {
        KeyPair key = SigningRequest.newKey();
        byte[] request = LinkProtocol.serialize(out -> LinkProtocol.writeText(out, SigningRequest.createPem(key)));
        return requestWithRetries(
                manager,
                timeout,
                key,
                address -> AdmissionResponse.decode(
                        callAndShutDown(LinkClient.channel(address, identity), LinkProtocol.RENEW, request)));
    }

    /// Downloads a manager's root certificates, and returns the root that matches the join token, if any.
    private static Optional<X509Certificate> fetchPinnedRoot(String address, JoinToken token) throws IOException {
        byte[] response = callAndShutDown(
                LinkClient.channel(address, PinnedTrust.trustAnyServer()), LinkProtocol.ROOTS, new byte[0]);
        List<X509Certificate> roots = Pem.certificates(LinkProtocol.readText(LinkProtocol.reader(response)));
        return roots.stream().filter(token::pins).findFirst();
    }

    /// Signals that none of a manager's root certificates matches the join token.
    private static final class RootMismatchException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /// A single attempt to obtain a certificate from a manager.
    private interface CertificateCall {
        /// Sends the certificate request to the manager at `host:port`, and returns the response.
        AdmissionResponse sendTo(String address) throws IOException;
    }

    /// Retries a certificate request until a final response or the timeout, following redirects to the leader.
    private static CertificateResult requestWithRetries(
            String manager, Duration timeout, KeyPair key, CertificateCall call) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        String address = manager;
        String description;
        boolean isPortClosed;
        do {
            isPortClosed = false;
            try {
                switch (call.sendTo(address)) {
                    case AdmissionResponse.Granted(String chain, String roots) -> {
                        return new CertificateResult.Admitted(Credentials.of(key.getPrivate(), chain, roots));
                    }
                    case AdmissionResponse.Refused(String reason) -> {
                        return new CertificateResult.Refused(reason);
                    }
                    case AdmissionResponse.Elsewhere(String leader) -> {
                        description = "the leader is " + leader;
                        address = leader;
                    }
                    case AdmissionResponse.Later(String reason) -> description = reason;
                }
            } catch (RootMismatchException _) {
                return new CertificateResult.OtherSwarm();
            } catch (IOException e) {
                isPortClosed = SocketFailure.of(e) == SocketFailure.REFUSED;
                description = String.valueOf(e.getMessage());
                if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) {
                    return new CertificateResult.Refused(description);
                }
                if (Status.fromThrowable(e).getCode() == Status.Code.UNIMPLEMENTED) {
                    return new CertificateResult.OtherProgram();
                }
                address = manager;
            }
            Thread.sleep(RETRY_DELAY);
        } while (!deadline.isOver());
        return new CertificateResult.TimedOut(description, isPortClosed);
    }

    /// Makes one unary call to the gRPC method `name`, and then closes the channel.
    private static byte[] callAndShutDown(ManagedChannel channel, String name, byte[] request) throws IOException {
        try {
            return LinkClient.call(channel, name, request, CALL_TIMEOUT);
        } finally {
            channel.shutdownNow();
        }
    }
}
