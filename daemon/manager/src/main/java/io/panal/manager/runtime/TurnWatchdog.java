package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Submission;
import io.panal.core.manager.ManagerEffect.Grant;
import io.panal.core.member.StallPolicy;
import io.panal.core.store.Batch;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Watches the leader's turn (one pass of the reconciliation loop). Renews task leases while the turn is late, and
/// transfers the leadership if the turn is stuck.
final class TurnWatchdog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TurnWatchdog.class.getName());
    /// Limits the stack trace that is logged when the leader's event loop is stuck.
    private static final int LOGGED_FRAMES_MAX = 60;

    /// The monitored manager, whose waiting commands are failed when the event loop is stuck.
    private final ManagerRuntime runtime;
    /// The leader's event loop, whose progress is monitored.
    private final ActorLoop<?, ?> loop;
    /// The Raft log, through which the watchdog confirms or transfers the leadership when a turn takes too long.
    private final ManagerRuntime.Log log;
    /// Renews the nodes' task leases (time-limited permissions to run) while the leader's event loop is stalled,
    /// so that the tasks keep running.
    private final SharedLiveness liveness;
    /// Decides when the leader's event loop counts as stuck, and when to transfer the leadership.
    private final StallPolicy policy = new StallPolicy();
    /// Checks the progress of the leader's event loop periodically.
    private final Thread thread = LastingThreads.platform("turn-watchdog").unstarted(this::run);
    /// The number of attempted leadership transfers, used to try the other managers in rotation.
    private int transferAttempts;
    /// Makes the watchdog's thread exit.
    private volatile boolean isClosed;
    /// Indicates that the leader's event loop has stopped making progress.
    private volatile boolean isStuck;
    /// Indicates that this stuck leader is giving up the leadership, and rejects new commands.
    private volatile boolean isResigning;
    /// The Raft term of this watchdog's uncommitted renewal of task leases; 0 if no renewal is pending. Prevents a
    /// second concurrent renewal in the same term.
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

    /// Returns whether the leader's event loop has stopped making progress.
    boolean isStuck() {
        return isStuck;
    }

    /// Returns whether the leader's turn is stuck, and this manager has begun to give up the leadership.
    boolean isResigning() {
        return isResigning;
    }

    /// Periodically renews the nodes' overdue leases and checks whether the leader's event loop is stuck, until
    /// closed.
    private void run() {
        while (!isClosed) {
            renewLeases();
            checkProgress();
            LockSupport.parkNanos(StallPolicy.CHECK_INTERVAL.toNanos());
        }
    }

    /// Keeps tasks running while the leader's event loop is delayed, by renewing the tasks' leases (time-limited
    /// permissions to run). An empty Raft commit first confirms the leadership.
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

    /// Checks whether the leader's event loop is stuck, and then fails waiting commands or starts a leadership
    /// transfer.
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

    /// Logs that the event loop is stuck or has recovered, and makes this manager decline the Raft leadership
    /// while stuck.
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

    /// Returns the node IDs of the other reachable Raft voters, which could take over the leadership.
    private List<String> findSuccessors() {
        return log.member().stream()
                .filter(consensus -> !consensus.isClosed())
                .flatMap(consensus -> consensus.voters().answering().stream()
                        .map(Id::value)
                        .filter(node -> !node.equals(consensus.self().nodeId())))
                .toList();
    }

    /// Transfers the Raft leadership away from this stuck leader, and logs the outcome.
    ///
    /// @param successor the node ID of the new leader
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
