package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Submission;
import io.panal.core.codec.Codec;
import io.panal.core.manager.ManagerEffect.Grant;
import io.panal.core.member.StallPolicy;
import io.panal.core.model.Id;
import io.panal.core.store.Batch;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Watches the leader's turn (one pass of the reconciliation loop). Renews task leases while the turn is late, and
/// transfers the leadership if the turn is stuck.
final class TurnWatchdog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TurnWatchdog.class.getName());
    private static final int LOGGED_FRAMES_MAX = 60;

    private final ManagerRuntime runtime;
    private final ActorLoop<?, ?> loop;
    private final ManagerRuntime.Log log;
    private final SharedLiveness liveness;
    private final StallPolicy policy = new StallPolicy();
    private final Thread thread = LastingThreads.platform("turn-watchdog").unstarted(this::run);
    private int transferAttempts;
    private volatile boolean isClosed;
    private volatile boolean isStuck;
    private volatile boolean isResigning;
    /// The Raft term in which interim lease renewals await a commit; 0 if no renewal is pending.
    private volatile long confirmingTerm;

    TurnWatchdog(ManagerRuntime runtime, ActorLoop<?, ?> loop, ManagerRuntime.Log log, SharedLiveness liveness) {
        this.runtime = runtime;
        this.loop = loop;
        this.log = log;
        this.liveness = liveness;
    }

    void start() {
        thread.start();
    }

    boolean isStuck() {
        return isStuck;
    }

    /// Returns whether the leader's turn is stuck, and this manager has begun to give up the leadership.
    boolean isResigning() {
        return isResigning;
    }

    private void run() {
        while (!isClosed) {
            renewLeases();
            checkProgress();
            LockSupport.parkNanos(StallPolicy.CHECK_INTERVAL.toNanos());
        }
    }

    private void renewLeases() {
        long term = runtime.term();
        if (term == 0 || term == confirmingTerm) {
            return;
        }
        List<Grant> grants = liveness.renewOverdue();
        if (grants.isEmpty()) {
            return;
        }
        confirmingTerm = term;
        // Unlike a read barrier, a batch has a time, from which the next leader counts the last possible write.
        log.submit(term, Codec.BINARY.write(new Batch(runtime.leaderTime(), List.of())), outcome -> {
            confirmingTerm = 0;
            if (outcome instanceof Submission.Committed) {
                grants.forEach(liveness::send);
            }
        });
    }

    private void checkProgress() {

        List<String> successors = policy.isSlow() && runtime.isLeading() ? findSuccessors() : List.of();
        StallPolicy.Step step = policy.check(loop.unfinishedEvent(), !successors.isEmpty());
        if (policy.isStuck() != isStuck) {
            onStuckChanged(policy.isStuck());
        }
        switch (step) {
            case NONE -> {}
            case FAIL_REQUESTS -> {
                isResigning = true;
                runtime.failWaitingRequests();
            }
            case TRANSFER_LEADERSHIP -> {
                String successor = successors.get(transferAttempts++ % successors.size());
                Thread _ = Thread.ofVirtual()
                        .name("leadership-transfer")
                        .start(() -> Interrupts.runOrReturn(() -> transferTo(successor)));
            }
        }
    }

    private void onStuckChanged(boolean isStuckNow) {
        isStuck = isStuckNow;
        isResigning = false;
        log.member().ifPresent(consensus -> consensus.declineLeadership(isStuckNow));
        if (isStuckNow) {
            var frames = loop.stackTrace().stream().limit(LOGGED_FRAMES_MAX).toList();
            LOG.log(WARNING, () -> "the manager's turn is stuck at=" + frames);
        } else {
            LOG.log(System.Logger.Level.INFO, "the manager's turn is no longer stuck");
        }
    }

    private List<String> findSuccessors() {
        return log.member().stream()
                .filter(consensus -> !consensus.isClosed())
                .flatMap(consensus -> consensus.voters().answering().stream()
                        .map(Id::value)
                        .filter(node -> !node.equals(consensus.self().nodeId())))
                .toList();
    }

    private void transferTo(String successor) throws InterruptedException {
        Consensus consensus = log.member().orElseThrow();
        ChangeResult result = consensus.transferLeadership(successor);
        LOG.log(
                WARNING,
                () -> "giving up the leadership of a stuck turn to=%s outcome=%s".formatted(successor, result));
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
