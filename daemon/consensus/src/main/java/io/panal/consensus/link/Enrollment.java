package io.panal.consensus.link;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.NodeName;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Decides which nodes get a certificate; the caller issues the certificate.
///
/// Each call has its own virtual thread, and may block until the decision is committed.
public interface Enrollment {
    /// Returns the root CA certificates for joining nodes to trust, beginning with the root that the join tokens
    /// pin.
    List<X509Certificate> roots();

    /// Validates a join token before the rest of the request is parsed. Returns the verdict that ends the request,
    /// or empty if the token is valid.
    ///
    /// Runs for unauthenticated requests, so the check must be fast and take constant time.
    Optional<Verdict> validateToken(String token);

    /// Decides whether to admit a joining node, whose token [#validateToken] has already accepted.
    Verdict enroll(Applicant applicant);

    /// Decides whether to renew a node's certificate. The node's role may have changed since the last certificate.
    Verdict renew(NodeName peer);

    /// A node that requests to join the swarm.
    ///
    /// @param key the public key of this attempt; the same key means the same node
    /// @param token the join token as sent
    /// @param arrival the node's description, in a format that `core` defines
    /// @param remoteAddress the peer's IP address as seen by this manager
    /// @param previous the unverified certificate chain of a node that rejoins under its previous identity;
    ///     otherwise empty
    record Applicant(
            PublicKey key, String token, String arrival, String remoteAddress, List<X509Certificate> previous) {

        /// Returns the node identity from the applicant's previous certificate. Empty unless that certificate
        /// is for the same key and chains to one of the root CAs; validity dates are ignored. The CSR proves
        /// that the applicant owns the key.
        public Optional<NodeName> previousName(List<X509Certificate> roots) {
            return previous.stream()
                    .findFirst()
                    .filter(certificate ->
                            certificate.getPublicKey().equals(key) && Credentials.chainsToRoot(previous, roots))
                    .flatMap(NodeName::of);
        }
    }

    /// A manager's decision on a node's certificate request.
    sealed interface Verdict {
        /// Approves the request: the swarm's own CA is to sign the node's certificate.
        ///
        /// @param validity the certificate's lifetime from now
        /// @param trusted the roots that the node must trust from now on
        record Admitted(CertificateAuthority ca, NodeName name, Duration validity, List<X509Certificate> trusted)
                implements Verdict {
            public Admitted {
                trusted = List.copyOf(trusted);
            }
        }

        /// Delegates the signing of the node's certificate to an external CA.
        ///
        /// @param signing the callback that takes the node's CSR as PEM and the public key, and returns the
        ///     final verdict; may block for seconds
        record Delegated(BiFunction<String, PublicKey, Verdict> signing) implements Verdict {}

        /// Approves the request with a certificate chain that an external CA has signed.
        ///
        /// @param trusted the roots that the node must trust from now on
        record Signed(List<X509Certificate> chain, List<X509Certificate> trusted) implements Verdict {
            public Signed {
                chain = List.copyOf(chain);
                trusted = List.copyOf(trusted);
            }
        }

        /// Rejects the certificate request.
        ///
        /// @param reason the error message for the user
        record Refused(String reason) implements Verdict {}

        /// Redirects the node to the leader.
        ///
        /// @param address the leader's `host:port`
        record Redirect(String address) implements Verdict {}

        /// Makes the node retry, because no decision is possible without a leader.
        record RetryLater(String reason) implements Verdict {}
    }
}
