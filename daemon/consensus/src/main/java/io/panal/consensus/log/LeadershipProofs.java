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
    /// Appends the empty entries whose commit confirms the leadership.
    private final Submissions submissions;
    /// The pending result of the running leadership check, which commits an empty Raft entry; null if no check is
    /// running.
    private @Nullable CompletableFuture<Boolean> inFlightProof;
    /// The future result of the next leadership confirmation (read barrier), which all waiting reads share; null
    /// if no read waits.
    private @Nullable CompletableFuture<Boolean> queuedProof;

    LeadershipProofs(Submissions submissions) {
        this.submissions = submissions;
    }

    /// Confirms that this member is still the Raft leader, as a read barrier. Blocks until an empty entry sent
    /// after this call is committed, or the timeout expires.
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

    /// Requests confirmation that this member is still the Raft leader. The confirming empty entry (read barrier)
    /// is sent no earlier than this call. Concurrent callers share one entry.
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

    /// Checks that this member is still the leader, by submitting an empty Raft entry. Later completes `proof`
    /// with whether the entry was committed.
    private synchronized CompletableFuture<Boolean> send(CompletableFuture<Boolean> proof) {
        inFlightProof = proof;
        submissions.send(
                Proposal.barrier(), outcome -> onBarrierResult(proof, outcome instanceof Submission.Committed));
        return proof;
    }

    /// Completes a read barrier's future, and submits the next barrier if readers are waiting.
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
