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

/// Decides which nodes get a certificate; the caller issues it.
///
/// Called on its own virtual thread: it may wait until the decision is committed.
public interface Enrollment {
    /// The trusted roots for joining nodes, beginning with the one in the join tokens.
    List<X509Certificate> roots();

    /// Checks a token before anything else of the request is read; empty if the token is valid.
    ///
    /// Called for unauthenticated requests, so it must be fast and take constant time.
    Optional<Verdict> validateToken(String token);

    /// Admits a node without a certificate; [#validateToken] has accepted its token.
    Verdict enroll(Applicant applicant);

    /// Decides about a node's next certificate; its role may have changed.
    Verdict renew(NodeName peer);

    /// A node that asks to join.
    ///
    /// @param key key of this attempt; the same key means the same node
    /// @param token the token as it was sent
    /// @param arrival the node's description; core defines its format
    /// @param remoteAddress the peer's IP address as this manager sees it
    /// @param previous the unchecked certificates of a node that wants to return as itself; else empty
    record Applicant(
            PublicKey key, String token, String arrival, String remoteAddress, List<X509Certificate> previous) {

        /// The name that a root has once certified for this key, whatever the dates. The request proves the key.
        public Optional<NodeName> previousName(List<X509Certificate> roots) {
            return previous.stream()
                    .findFirst()
                    .filter(certificate ->
                            certificate.getPublicKey().equals(key) && Credentials.chainsToRoot(previous, roots))
                    .flatMap(NodeName::of);
        }
    }

    /// The decision.
    sealed interface Verdict {
        /// The node gets a certificate.
        ///
        /// @param validity the validity from now
        /// @param trusted roots that the node must trust from now on
        record Admitted(CertificateAuthority ca, NodeName name, Duration validity, List<X509Certificate> trusted)
                implements Verdict {
            public Admitted {
                trusted = List.copyOf(trusted);
            }
        }

        /// An external CA must sign first.
        ///
        /// @param signing receives the node's request as PEM and its key, may take seconds, and decides
        record Delegated(BiFunction<String, PublicKey, Verdict> signing) implements Verdict {}

        /// The node gets the certificate that an external CA has signed.
        record Signed(List<X509Certificate> chain, List<X509Certificate> trusted) implements Verdict {
            public Signed {
                chain = List.copyOf(chain);
                trusted = List.copyOf(trusted);
            }
        }

        /// @param reason reason for the user
        record Refused(String reason) implements Verdict {}

        /// Another manager leads.
        ///
        /// @param address its `host:port`
        record Redirect(String address) implements Verdict {}

        /// No decision is possible now, because there is no leader; the node asks again.
        record RetryLater(String reason) implements Verdict {}
    }
}
