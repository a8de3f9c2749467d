package io.panal.consensus.identity;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Obtains the certificates of a swarm root from external cfssl servers.
///
/// Tries the servers in order until a server returns exactly the requested certificate. Otherwise throws with the
/// failure reason of each server.
public final class ExternalCaSigner {
    private static final System.Logger LOG = System.getLogger(ExternalCaSigner.class.getName());
    /// The timeout for trying all servers together. A node waits 10 s for the manager's response.
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(8);
    /// The shortest lifetime accepted for a certificate from the external CA. [Credentials#renewAt] treats the
    /// first hour as backdating.
    private static final Duration VALIDITY_MIN = Credentials.CLOCK_SKEW.multipliedBy(2);
    /// The type number of `dNSName` in a subject alternative name (RFC 5280, GeneralName).
    private static final int DNS_NAME = 2;

    /// The root certificate with whose key the external CA must sign.
    private final X509Certificate root;
    /// The cross-signed certificates that nodes append to the chain during a root rotation.
    private final List<X509Certificate> intermediates;
    /// The signing endpoints of the cfssl servers, in the order to try.
    private final List<String> urls;
    private final CfsslClient client;

    /// Creates a signer for the cfssl servers at `urls`, which sign with `root`.
    ///
    /// @param intermediates the cross-signed certificates that nodes send after the leaf certificate during a
    ///     rotation
    /// @param caller the requesting manager's identity; empty if the manager has no certificate yet
    public ExternalCaSigner(
            X509Certificate root, List<X509Certificate> intermediates, List<String> urls, Optional<Identity> caller) {
        this.root = root;
        this.intermediates = List.copyOf(intermediates);
        this.urls = List.copyOf(urls);
        client = new CfsslClient(root, caller);
    }

    /// Requests and validates a node certificate, and returns the chain that the node must present, leaf first.
    ///
    /// @param request the node's CSR for `key`, in PEM
    /// @throws IOException if no server returns an acceptable certificate
    public List<X509Certificate> issue(String request, PublicKey key, NodeName name) throws IOException {
        List<String> hosts = List.of(name.role().unit(), name.nodeId());
        var names = List.of(Map.of("O", name.clusterId(), "OU", name.role().unit()));
        Map<String, Object> subject = Map.of("CN", name.nodeId(), "names", names);
        X509Certificate issued = requestCertificate(
                Map.of("certificate_request", request, "subject", subject, "hosts", hosts), key, response -> {
                    checkNames(response, name, hosts);
                    checkUsage(response);
                });
        return Stream.concat(Stream.of(issued), intermediates.stream()).toList();
    }

    /// Generates a key pair for a node, and obtains the certificate from the external CA.
    ///
    /// @throws IOException if signing fails, or the chain does not lead to a `trusted` root
    public Credentials issueCredentials(NodeName name, List<X509Certificate> trusted) throws IOException {
        KeyPair key = SigningRequest.newKey();
        List<X509Certificate> chain = issue(SigningRequest.createPem(key), key.getPublic(), name);
        if (!new TrustedRoots(trusted).isTrusted(chain)) {
            throw new IOException("nodes that trust the present root would not accept the external CA's certificates");
        }
        return new Credentials(key.getPrivate(), chain, trusted);
    }

    /// Requests a cross-signed certificate for the next root from the external CA, with the signing profile `CA`
    /// as in swarmkit.
    public X509Certificate crossSign(CertificateAuthority next) throws IOException {
        X509Certificate trial = next.issue(
                new SigningRequest(SigningRequest.newKey().getPublic()),
                new NodeName("trial", NodeRole.WORKER, "trial"),
                Instant.now(),
                VALIDITY_MIN);
        return requestCertificate(
                Map.of("certificate_request", next.crossSigningRequest(), "profile", "CA"),
                next.certificate().getPublicKey(),
                response -> require(
                        new TrustedRoots(List.of(root)).isTrusted(List.of(trial, response)),
                        "is not a CA's with the next root's name"));
    }

    /// A callback that validates a certificate from the external CA.
    private interface CertificateValidator {
        /// Validates the certificate that the external CA returned.
        ///
        /// @throws CertificateException if the certificate differs from the request
        void validate(X509Certificate response) throws CertificateException;
    }

    /// Sends the signing request to each server in turn, with an equal share of the remaining timeout, and returns
    /// the first valid certificate.
    private X509Certificate requestCertificate(
            Map<String, Object> request, PublicKey key, CertificateValidator validator) throws IOException {
        long end = System.nanoTime() + TOTAL_TIMEOUT.toNanos();
        var failures = new ArrayList<String>();
        for (String url : urls) {
            Duration timeout = Duration.ofNanos(end - System.nanoTime()).dividedBy(urls.size() - failures.size());
            try {
                X509Certificate response = client.sign(url, request, timeout);
                checkKeyIssuerAndValidity(response, key);
                validator.validate(response);
                return response;
            } catch (InterruptedIOException interrupted) {
                throw interrupted;
            } catch (IOException | CertificateException failed) {
                LOG.log(WARNING, () -> "external CA failed url=%s reason=%s".formatted(url, failed.getMessage()));
                failures.add(url + ": " + failed.getMessage());
            }
        }
        throw new IOException("no external CA signed the certificate: " + String.join("; ", failures));
    }

    /// Verifies that the returned certificate is for `key`, and is signed by the root. The lifetime must be at
    /// least two hours, must have begun, and must be less than half over.
    private void checkKeyIssuerAndValidity(X509Certificate response, PublicKey key) throws CertificateException {
        require(Arrays.equals(response.getPublicKey().getEncoded(), key.getEncoded()), "is for another key");
        try {
            response.verify(root.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new CertificateException("the certificate that it returned is not signed by the expected root", e);
        }
        Instant from = response.getNotBefore().toInstant();
        Instant until = response.getNotAfter().toInstant();
        Duration life = Duration.between(from, until);
        Instant now = Instant.now();
        // With a certificate past half of the lifetime, a node would renew immediately, in an endless loop.
        require(
                life.compareTo(VALIDITY_MIN) >= 0 && !now.isBefore(from) && now.isBefore(from.plus(life.dividedBy(2))),
                "is valid from %s until %s: check the clocks, and set an expiry of at least 2h".formatted(from, until));
    }

    /// Verifies that the certificate has exactly the requested subject, and no other alternative names. A server
    /// may copy names from the CSR, with which a node could impersonate another host.
    private static void checkNames(X509Certificate response, NodeName name, List<String> hosts)
            throws CertificateException {
        List<String> parts =
                Arrays.asList(response.getSubjectX500Principal().getName().split(",", -1));
        Set<String> expected = Set.of("CN=" + name.nodeId(), "OU=" + name.role().unit(), "O=" + name.clusterId());
        require(Set.copyOf(parts).equals(expected), "has another subject than " + name);
        Collection<List<?>> others = response.getSubjectAlternativeNames();
        require(
                others == null
                        || others.stream()
                                .allMatch(other -> other.getFirst().equals(DNS_NAME)
                                        && hosts.contains(String.valueOf(other.get(1)))),
                "names other hosts");
    }

    /// Verifies that the certificate is not a CA certificate, and works for both TLS client and server
    /// authentication.
    private void checkUsage(X509Certificate response) throws CertificateException {
        require(response.getBasicConstraints() < 0, "would make the node a CA");
        var trusted = new TrustedRoots(List.of(root));
        X509Certificate[] chain = {response};
        try {
            trusted.checkClient(chain, "UNKNOWN");
            trusted.checkServer(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new CertificateException(
                    "the certificate that it returned does not work between nodes (%s); it needs the usages signing, server auth and client auth"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /// Rejects the external CA's certificate unless `condition` holds, with `defect` in the message.
    private static void require(boolean condition, String defect) throws CertificateException {
        if (!condition) {
            throw new CertificateException("the certificate that it returned " + defect);
        }
    }
}
