package io.panal.consensus.link;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Identity;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Signs and verifies the swarm's generation number, by which a manager detects that the swarm was recreated
/// without that manager.
///
/// A manager trusts only a statement signed by the swarm's root CA, whose key every member of the Raft log has. If
/// only an external CA has the root key, a substitute key from the log signs.
public final class Generations {
    /// The generation of a swarm that was never recreated. No previous generation exists, so no proof is needed.
    private static final long FIRST_GENERATION = 1;

    private final Identity identity;
    private final Supplier<Optional<CertificateAuthority>> root;
    private final Supplier<Optional<CertificateAuthority>> substituteSigner;
    private final LongConsumer onSuperseded;
    private volatile Optional<CachedProof> cachedProof = Optional.empty();

    /// A cached signature over a generation number, with the CA that signed.
    private static final class CachedProof {
        private final CertificateAuthority root;
        private final long generation;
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

    /// Returns the string that is signed to prove a generation of this cluster.
    private String statement(long generation) {
        return "panal swarm generation %d of %s"
                .formatted(generation, identity.name().clusterId());
    }

    /// Returns the signature that proves this manager's generation. The array is empty for the first generation,
    /// and if no signing key exists.
    ///
    /// The signature is cached until the generation or the root changes.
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

    /// Verifies the generation that another manager claims, and runs the callback if that generation supersedes
    /// the local generation.
    ///
    /// @return whether the peer's generation is proven and newer, in which case this manager must stop
    boolean detectNewerGeneration(long generation, long peerGeneration, byte[] proof) {
        if (peerGeneration <= generation || !hasValidSignature(statement(peerGeneration), proof)) {
            return false;
        }
        onSuperseded.accept(peerGeneration);
        return true;
    }

    private boolean hasValidSignature(String statement, byte[] proof) {
        return identity.credentials().isSignedByRoot(statement, proof)
                || substituteSigner
                        .get()
                        .filter(key -> key.hasSigned(statement, proof))
                        .isPresent();
    }
}
