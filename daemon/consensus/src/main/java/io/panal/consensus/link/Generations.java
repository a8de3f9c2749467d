package io.panal.consensus.link;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Identity;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Signs and verifies the swarm's generation number, which rises each time the swarm is recreated with
/// `--force-new-cluster`. A higher number tells an old manager that it was left out.
///
/// A manager trusts only a statement signed by the swarm's root CA, whose key every member of the Raft log has. If
/// only an external CA has the root key, a substitute key from the log signs.
public final class Generations {
    /// The generation number of a swarm that was never recreated with `--force-new-cluster`. This number needs no
    /// signature, because no previous generation exists.
    private static final long FIRST_GENERATION = 1;

    /// Provides this node's cluster ID, and the trusted roots for verifying signatures.
    private final Identity identity;
    /// Supplies the swarm's root CA for signing; empty while the cluster state lacks the root or its key.
    private final Supplier<Optional<CertificateAuthority>> root;
    /// Supplies the signing key to use if only an external CA has the root key.
    private final Supplier<Optional<CertificateAuthority>> substituteSigner;
    /// Receives the newer generation number when a peer proves that the swarm was recreated without this manager.
    private final LongConsumer onSuperseded;
    /// Caches the signature that proves the swarm's generation number, which rises with each
    /// `--force-new-cluster`. Reused until the number or the CA changes.
    private volatile Optional<CachedProof> cachedProof = Optional.empty();

    /// A cached signature that proves the swarm's generation number, which rises with each `--force-new-cluster`.
    /// Also holds the CA that signed.
    private static final class CachedProof {
        /// The CA that signed the cached proof that the swarm was recreated.
        private final CertificateAuthority root;
        /// The swarm generation that the cached signature covers. The generation rises each time the swarm is
        /// recreated.
        private final long generation;
        /// Proves to old managers that the swarm was recreated with `--force-new-cluster`. The proof is the
        /// CA's signature over the generation number, which counts such recreations.
        private final byte[] proof;

        CachedProof(CertificateAuthority root, long generation, byte[] proof) {
            this.root = root;
            this.generation = generation;
            this.proof = proof;
        }
    }

    /// Creates the signer and verifier of generation numbers for this manager.
    ///
    /// @param root the root CA that every node trusts, as the same instance while unchanged; empty while the state
    ///     lacks the root or its key
    /// @param substituteSigner the key that signs instead; empty if the swarm has the root key
    /// @param onSuperseded the callback for a generation that was created without this manager; must not block
    public Generations(
            Identity identity,
            Supplier<Optional<CertificateAuthority>> root,
            Supplier<Optional<CertificateAuthority>> substituteSigner,
            LongConsumer onSuperseded) {
        this.identity = identity;
        this.root = root;
        this.substituteSigner = substituteSigner;
        this.onSuperseded = onSuperseded;
    }

    /// Returns the text to sign for a generation number, which counts the swarm's forced recreations. The text
    /// includes the cluster ID.
    private String statement(long generation) {
        return "panal swarm generation %d of %s"
                .formatted(generation, identity.name().clusterId());
    }

    /// Returns a proof for old managers that the swarm was recreated with `--force-new-cluster`. The proof is the
    /// CA's signature over `generation`, a number that rises with each recreation. The array is empty if the swarm
    /// was never recreated, or if no signing key exists.
    ///
    /// The signature is cached until the generation or the root CA changes.
    byte[] proof(long generation) {
        Optional<CertificateAuthority> signer =
                generation == FIRST_GENERATION ? Optional.empty() : root.get().or(substituteSigner);
        if (signer.isEmpty()) {
            return new byte[0];
        }
        Optional<CachedProof> known = cachedProof
                .filter(proven -> proven.generation == generation)
                .filter(proven -> proven.root == signer.get());
        if (known.isPresent()) {
            return known.get().proof;
        }
        byte[] proof = signer.get().sign(statement(generation));
        cachedProof = Optional.of(new CachedProof(signer.get(), generation, proof));
        return proof;
    }

    /// Checks whether a peer proves, with a signed higher generation number, that the swarm was recreated without
    /// this manager. If so, runs the `onSuperseded` callback.
    ///
    /// @return whether the peer's generation is proven and newer, in which case this manager must stop
    boolean detectNewerGeneration(long generation, long peerGeneration, byte[] proof) {
        if (peerGeneration <= generation || !hasValidSignature(statement(peerGeneration), proof)) {
            return false;
        }
        onSuperseded.accept(peerGeneration);
        return true;
    }

    /// Returns whether a peer's statement about the swarm's generation (the count that `--force-new-cluster`
    /// raises) is authentic. The `proof` must be a signature by a trusted root CA, or by the key that substitutes
    /// for an external CA.
    private boolean hasValidSignature(String statement, byte[] proof) {
        return identity.credentials().isSignedByRoot(statement, proof)
                || substituteSigner
                        .get()
                        .filter(key -> key.hasSigned(statement, proof))
                        .isPresent();
    }
}
