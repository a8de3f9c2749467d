package io.panal.consensus.link;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Identity;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Informs managers that the swarm was recreated without them. They believe only a statement that the swarm's root
/// has signed; every member of the log has its key. If only an external CA has it, another key in the log stands in.
public final class Generations {
    /// There is no former generation, so nobody needs a proof.
    private static final long FIRST_GENERATION = 1;

    private final Identity identity;
    private final Supplier<Optional<CertificateAuthority>> root;
    private final Supplier<Optional<CertificateAuthority>> substituteSigner;
    private final LongConsumer onSuperseded;
    private volatile Optional<CachedProof> cachedProof = Optional.empty();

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

    /// @param root root that every node trusts, the same object while it stays the same; empty while the state
    ///   lacks it or its key
    /// @param substituteSigner the key that signs instead; empty if the swarm has the root's key
    /// @param onSuperseded receives the generation that was created without this manager; must not block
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

    private String statement(long generation) {
        return "panal swarm generation %d of %s"
                .formatted(generation, identity.name().clusterId());
    }

    /// Returns the signed statement about this manager's generation; empty if there is no root, and for the first
    /// generation.
    ///
    /// Created once for each generation and root.
    byte[] proof(long generation) {
        Optional<CertificateAuthority> signer =
                generation == FIRST_GENERATION ? Optional.empty() : root.get().or(substituteSigner);
        if (signer.isEmpty()) {
            return new byte[0];
        }
        Optional<CachedProof> known =
                cachedProof.filter(proven -> proven.generation == generation).filter(proven -> proven.root == signer.get());
        if (known.isPresent()) {
            return known.get().proof;
        }
        byte[] proof = signer.get().sign(statement(generation));
        cachedProof = Optional.of(new CachedProof(signer.get(), generation, proof));
        return proof;
    }

    /// Handles another manager's statement about its generation.
    ///
    /// @return whether its generation is proven and newer than this manager's, which then has to stop
    boolean detectNewerGeneration(long generation, long peerGeneration, byte[] proof) {
        if (peerGeneration <= generation || !hasValidSignature(statement(peerGeneration), proof)) {
            return false;
        }
        onSuperseded.accept(peerGeneration);
        return true;
    }

    private boolean hasValidSignature(String statement, byte[] proof) {
        return identity.credentials().isSignedByRoot(statement, proof)
                || substituteSigner.get().filter(key -> key.hasSigned(statement, proof)).isPresent();
    }
}
