package io.panal.consensus.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Proves that this member leads, by committing an empty entry, for which a majority must follow it.
///
/// One entry answers all requests that came before it was sent, so a thousand readers cost no more than a few.
final class LeadershipProofs {
    private final Submissions submissions;
    private @Nullable CompletableFuture<Boolean> inFlightProof;
    private @Nullable CompletableFuture<Boolean> queuedProof;

    LeadershipProofs(Submissions submissions) {
        this.submissions = submissions;
    }

    /// @return whether this member led after the call and has applied everything acknowledged before it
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
        submissions.send(Proposal.barrier(), outcome -> onBarrierResult(proof, outcome instanceof Submission.Committed));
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
