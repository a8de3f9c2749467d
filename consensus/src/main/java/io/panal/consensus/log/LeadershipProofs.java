package io.panal.consensus.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Implements read barriers: proves that this member is still the leader by committing an empty entry, which needs
/// a majority.
///
/// One entry serves all requests that arrived before the entry was sent, so a thousand readers cost no more than a
/// few.
final class LeadershipProofs {
    private final Submissions submissions;
    private @Nullable CompletableFuture<Boolean> inFlightProof;
    private @Nullable CompletableFuture<Boolean> queuedProof;

    LeadershipProofs(Submissions submissions) {
        this.submissions = submissions;
    }

    /// Blocks until an empty entry sent after this call is committed, or the timeout expires.
    ///
    /// @return whether this member was the leader after the call, and has applied everything acknowledged before
    ///     the call
    boolean awaitProof(Duration timeout) throws InterruptedException {
        try {
            return requestProof().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("an outcome is never an exception", e);
        }
    }

    private synchronized CompletableFuture<Boolean> requestProof() {
        CompletableFuture<Boolean> present = inFlightProof;
        if (present == null) {
            return send(new CompletableFuture<>());
        }
        // The present entry may have been sent and acknowledged before this request.
        CompletableFuture<Boolean> following = queuedProof;
        if (following == null) {
            following = new CompletableFuture<>();
            queuedProof = following;
        }
        return following;
    }

    private synchronized CompletableFuture<Boolean> send(CompletableFuture<Boolean> proof) {
        inFlightProof = proof;
        submissions.send(
                Proposal.barrier(), outcome -> onBarrierResult(proof, outcome instanceof Submission.Committed));
        return proof;
    }

    private void onBarrierResult(CompletableFuture<Boolean> proof, boolean isCommitted) {
        synchronized (this) {
            CompletableFuture<Boolean> following = queuedProof;
            inFlightProof = null;
            queuedProof = null;
            if (following != null) {
                CompletableFuture<Boolean> _ = send(following);
            }
        }
        proof.complete(isCommitted);
    }
}
