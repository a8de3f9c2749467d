package io.panal.consensus.log;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;

/// Makes a leader step down when the local disk no longer completes writes.
///
/// Ratis commits nothing that the leader has not flushed, but keeps sending heartbeats, so no follower would start
/// an election. Runs on a dedicated thread, because the thread of [MemberWatch] writes to the same disk.
final class FlushWatch {
    private static final System.Logger LOG = System.getLogger(FlushWatch.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /// The time for which the disk may fail to flush a Raft entry before the leader steps down.
    ///
    /// The timeout is short enough for the next leader to renew the tasks' leases. Tasks with split-brain
    /// protection stop without that renewal.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(8);

    /// The local Raft member whose disk flushes are watched.
    private final Consensus consensus;
    /// Polls the Raft log for entries that the disk has not flushed.
    private final Thread thread =
            LastingThreads.platform("flush-watch").unstarted(() -> Interrupts.runOrReturn(this::run));
    /// Signals the polling thread to exit.
    private volatile boolean hasEnded;

    FlushWatch(Consensus consensus) {
        this.consensus = consensus;
    }

    /// Starts polling the Raft log for stalled disk writes.
    void start() {
        thread.start();
    }

    /// Signals the polling thread to exit, without waiting.
    void stop() {
        hasEnded = true;
        LockSupport.unpark(thread);
    }

    /// Makes the leader step down if the disk hangs, meaning that a log entry stays unflushed for 8 s. Polls until
    /// stopped. Never steps down with fewer than three members.
    private void run() throws InterruptedException {
        Optional<Long> awaited = Optional.empty();
        Stopwatch waiting = Stopwatch.start();
        while (!hasEnded) {
            Optional<Long> unflushed = findFirstUnflushed();
            if (unflushed.isEmpty() || !unflushed.equals(awaited)) {
                awaited = unflushed;
                waiting = Stopwatch.start();
            } else if (waiting.hasReached(STALL_TIMEOUT) && consensus.members().size() > 2) {
                LOG.log(System.Logger.Level.WARNING, "stepping down, because the log's disk completes no write");
                ChangeResult _ = consensus.stepDown();
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /// Returns the index of the oldest entry not yet flushed to disk; empty if all entries are flushed or this
    /// member is not the leader.
    private Optional<Long> findFirstUnflushed() {
        try {
            return consensus
                    .division()
                    .filter(division -> division.getInfo().isLeader())
                    .map(RaftServer.Division::getRaftLog)
                    .filter(log -> log.getFlushIndex() + 1 < log.getNextIndex())
                    .map(log -> log.getFlushIndex() + 1);
        } catch (IllegalArgumentException | IllegalStateException closed) {
            // Ratis throws these while it closes its log.
            return Optional.empty();
        }
    }
}
