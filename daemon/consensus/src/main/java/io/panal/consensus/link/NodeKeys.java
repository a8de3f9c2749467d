package io.panal.consensus.link;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Node;
import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.link.CertificateRequests.CertificateResult;
import io.panal.core.agent.Assignments;
import io.panal.core.member.NodeFacts;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// Inspects and replaces this node's certificate and trusted root CAs, and removes the autolock encryption of
/// their files.
public final class NodeKeys {
    private static final System.Logger LOG = System.getLogger(NodeKeys.class.getName());

    /// The TLS credentials that this node currently uses.
    private final Identity identity;
    /// Stores the node's key and certificates on disk.
    private final CertificateFiles files;
    /// A random number from 0 to 1 that chooses the certificate's renewal time.
    private final double renewalJitter = ThreadLocalRandom.current().nextDouble();
    /// Indicates that the private key was on disk in plain text before autolock, and must be replaced.
    private final AtomicBoolean isExposed = new AtomicBoolean();

    /// Creates an instance that updates both the credentials in use and the credential files on disk.
    public NodeKeys(Identity identity, CertificateFiles files) {
        this.identity = identity;
        this.files = files;
    }

    /// Marks the node's current private key for replacement, because the key was on disk in plain text before
    /// autolock.
    public void markKeyExposed() {
        isExposed.set(true);
    }

    /// Summarizes this node's TLS credentials: the role, the validity period, whether the certificate or root CAs
    /// are outdated, and whether autolock encrypts the files.
    ///
    /// @param desired the issuer and the root CAs that the leader requires
    public NodeFacts.Keys facts(Assignments.Trust desired, boolean canIssue) {
        Credentials credentials = identity.credentials();
        Node.TlsInfo present = TlsInfos.of(credentials);
        return new NodeFacts.Keys(
                credentials.name().role() == NodeRole.MANAGER ? Node.Role.MANAGER : Node.Role.WORKER,
                new NodeFacts.Validity(
                        credentials.certificate().getNotBefore().toInstant(),
                        credentials.renewAt(renewalJitter),
                        credentials.certificate().getNotAfter().toInstant()),
                isExposed.get()
                        || !(desired.issuer().isEmpty() || desired.issuer().equals(present.certIssuerPublicKey())),
                !desired.roots().isEmpty() && !desired.roots().equals(present.trustRoot()),
                !files.isLockedWith(Optional.empty()),
                canIssue);
    }

    /// Requests a new certificate from a manager in a single attempt, and installs the certificate.
    ///
    /// @param role the expected role; a certificate with another role is rejected, because the manager may be a
    ///     deposed leader
    /// @throws IOException if no certificate with that role was issued
    public void renewCertificate(String manager, NodeRole role) throws IOException, InterruptedException {
        switch (CertificateRequests.renew(manager, identity, Duration.ZERO)) {
            case CertificateResult.Admitted(Credentials credentials)
            when credentials.name().role() == role -> install(credentials);
            case CertificateResult.Admitted _ -> throw new IOException("the leader has another role for it");
            case CertificateResult.Refused(String reason) -> throw new IOException(reason);
            case CertificateResult.TimedOut(String reason, boolean _) -> throw new IOException(reason);
            case CertificateResult.OtherSwarm _, CertificateResult.OtherProgram _ ->
                throw new IOException(manager + " is no manager");
        }
    }

    /// Replaces the trusted root CA certificates, given as PEM, and keeps the node's key and certificate.
    public void replaceRoots(String roots) throws IOException {
        install(Credentials.of(
                identity.credentials().key(), identity.credentials().chainText(), roots));
    }

    /// Rewrites the node's credential files without the autolock encryption, and with a new disk key, so that they
    /// open no log that the node has had.
    public void unlock() throws IOException {
        files.lockWith(Optional.empty(), EncryptionKey.generate(), identity.credentials());
    }

    /// Saves the node's new credentials to disk, and uses the credentials for new connections.
    public void install(Credentials next) throws IOException {
        files.save(next);
        isExposed.compareAndSet(true, next.key().equals(identity.credentials().key()));
        identity.replace(next);
        LOG.log(
                INFO,
                () -> "certificate renewed role=%s until=%s"
                        .formatted(
                                next.name().role(),
                                next.certificate().getNotAfter().toInstant()));
    }
}
