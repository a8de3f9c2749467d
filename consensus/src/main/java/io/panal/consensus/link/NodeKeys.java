package io.panal.consensus.link;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.link.CertificateRequests.CertificateResult;
import io.panal.core.agent.Assignments;
import io.panal.core.member.NodeFacts;
import io.panal.core.model.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// Observes and replaces this node's certificate, its trusted roots and the lock on their files.
public final class NodeKeys {
    private static final System.Logger LOG = System.getLogger(NodeKeys.class.getName());

    private final Identity identity;
    private final CertificateFiles files;
    private final double renewalJitter = ThreadLocalRandom.current().nextDouble();
    private final AtomicBoolean isExposed = new AtomicBoolean();

    public NodeKeys(Identity identity, CertificateFiles files) {
        this.identity = identity;
        this.files = files;
    }

    /// The present key was on disk in plain text before autolock.
    public void markKeyExposed() {
        isExposed.set(true);
    }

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

    /// @param role a certificate for another one is not used: the manager may be a deposed leader
    public void renewCertificate(String manager, NodeRole role) throws IOException, InterruptedException {
        switch (CertificateRequests.renew(manager, identity, Duration.ZERO)) {
            case CertificateResult.Admitted(Credentials credentials) when credentials.name().role() == role -> install(credentials);
            case CertificateResult.Admitted _ -> throw new IOException("the leader has another role for it");
            case CertificateResult.Refused(String reason) -> throw new IOException(reason);
            case CertificateResult.TimedOut(String reason, boolean _) -> throw new IOException(reason);
            case CertificateResult.OtherSwarm _, CertificateResult.OtherProgram _ -> throw new IOException(manager + " is no manager");
        }
    }

    public void replaceRoots(String roots) throws IOException {
        install(Credentials.of(identity.credentials().key(), identity.credentials().chainText(), roots));
    }

    public void unlock() throws IOException {
        files.lockWith(Optional.empty(), identity.credentials());
    }

    /// Saves credentials, and uses them for new connections.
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
