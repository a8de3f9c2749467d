package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.core.agent.Assignments;
import io.panal.kernel.crypto.Pem;
import io.panal.node.manager.TlsFacts;
import java.io.IOException;

/// Updates the roots that this node trusts when the swarm's root is rotated.
final class Trust {
    private static final System.Logger LOG = System.getLogger(Trust.class.getName());

    private final Identity identity;
    private final CertificateFiles files;

    Trust(Identity identity, CertificateFiles files) {
        this.identity = identity;
        this.files = files;
    }

    /// Uses other roots if its own certificate is signed by them.
    ///
    /// @return whether this node needs a new certificate
    boolean update(Assignments.Trust wanted) {
        Credentials present = identity.credentials();
        boolean isIssued = wanted.issuer().isEmpty()
                || wanted.issuer().equals(TlsFacts.of(present).certIssuerPublicKey());
        if (isIssued && !wanted.roots().isEmpty() && !wanted.roots().equals(present.rootsText())) {
            adopt(present, wanted.roots());
        }
        return !isIssued;
    }

    private void adopt(Credentials present, String roots) {
        try {
            Credentials next = Credentials.of(present.key(), present.chainText(), roots);
            files.save(next);
            identity.replace(next);
            LOG.log(INFO, () -> "root replaced roots=" + Pem.digests(next.roots()));
        } catch (IOException refused) {
            LOG.log(WARNING, "could not use the swarm's new root certificate", refused);
        }
    }
}
