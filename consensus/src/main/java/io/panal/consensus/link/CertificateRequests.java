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

/// Requests a node's certificates: the first one with a join token, later ones with the present certificate.
public final class CertificateRequests {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(300);

    private CertificateRequests() {}

    /// The result of a request.
    public sealed interface CertificateResult {
        record Admitted(Credentials credentials) implements CertificateResult {}

        /// @param reason reason for the user
        record Refused(String reason) implements CertificateResult {}

        /// The manager's root is not the token's, so it belongs to another swarm. It has not got the token.
        record OtherSwarm() implements CertificateResult {}

        /// A server of gRPC without Panal's services answered, as Docker's managers do. It has not got the
        /// token.
        record OtherProgram() implements CertificateResult {}

        /// No manager answered within the limit; the caller may try again.
        ///
        /// @param isPortClosed whether the host refused the last connection
        record TimedOut(String reason, boolean isPortClosed) implements CertificateResult {}
    }

    /// Asks a manager, and the leader that it names, to admit this node.
    ///
    /// Fetches the swarm's root without verification and compares it with the token's digest; only then sends the
    /// token.
    ///
    /// @param manager `host:port`
    /// @param key key for this attempt; repeating a request with the same key gives the same node
    /// @param nodeDescription this node's description; core defines its format
    public static CertificateResult join(String manager, KeyPair key, JoinToken token, String nodeDescription, Duration timeout)
            throws InterruptedException {
        return enroll(manager, key, token, List.of(nodeDescription), timeout);
    }

    /// Like [#join], for a node that proves with its key and its certificate, which may have expired, who it was.
    public static CertificateResult rejoin(String manager, Credentials previous, JoinToken token, Duration timeout)
            throws InterruptedException {
        var key = new KeyPair(previous.certificate().getPublicKey(), previous.key());
        return enroll(manager, key, token, List.of("", previous.chainText()), timeout);
    }

    private static CertificateResult enroll(String manager, KeyPair key, JoinToken token, List<String> fields, Duration limit)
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

    /// Requests this node's next certificate, perhaps with another role.
    public static CertificateResult renew(String manager, Identity identity, Duration timeout) throws InterruptedException {
        KeyPair key = SigningRequest.newKey();
        byte[] request = LinkProtocol.serialize(out -> LinkProtocol.writeText(out, SigningRequest.createPem(key)));
        return requestWithRetries(
                manager,
                timeout,
                key,
                address -> AdmissionResponse.decode(
                        callAndShutDown(LinkClient.channel(address, identity), LinkProtocol.RENEW, request)));
    }

    private static Optional<X509Certificate> fetchPinnedRoot(String address, JoinToken token) throws IOException {
        byte[] response = callAndShutDown(LinkClient.channel(address, PinnedTrust.trustAnyServer()), LinkProtocol.ROOTS, new byte[0]);
        List<X509Certificate> roots = Pem.certificates(LinkProtocol.readText(LinkProtocol.reader(response)));
        return roots.stream().filter(token::pins).findFirst();
    }

    private static final class RootMismatchException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private interface CertificateCall {
        AdmissionResponse sendTo(String address) throws IOException;
    }

    private static CertificateResult requestWithRetries(String manager, Duration timeout, KeyPair key, CertificateCall call) throws InterruptedException {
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

    private static byte[] callAndShutDown(ManagedChannel channel, String name, byte[] request) throws IOException {
        try {
            return LinkClient.call(channel, name, request, CALL_TIMEOUT);
        } finally {
            channel.shutdownNow();
        }
    }
}
