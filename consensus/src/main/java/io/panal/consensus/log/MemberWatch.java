package io.panal.consensus.log;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Converts Ratis's callbacks and the results of periodic health checks to events for the [ConsensusListener],
/// each once and in order.
///
/// Polling is needed because Ratis does not report a failed member, and may not report a long time without a
/// leader.
final class MemberWatch implements MemberEvents {
    private static final long NOT_LEADING = -1;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int CHECKS_PER_DISK_CHECK = 2;
    /// The time for which this member must be absent from the member list to count as removed.
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);
    /// The initial time without a leader after which all connections to members are replaced.
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(8);
    /// The time for which committed entries may stay unapplied before the member fails.
    private static final Duration STUCK_AFTER = Duration.ofSeconds(60);

    private final Consensus consensus;
    private final ConsensusSettings settings;
    private final ConsensusListener listener;
    private final LogDiskSpace diskSpace;
    private final LogExtent extent;
    private final LastAppend lastAppend = new LastAppend();
    private final FlushWatch flushes;
    private final Thread checkThread;
    private volatile boolean ended;
    private long checks;

    /// The term for which the listener was notified of this member's leadership, or `NOT_LEADING`.
    private long leadingTerm = NOT_LEADING;
    private boolean broken;
    private boolean wasMember;
    private volatile boolean isRemoved;
    private volatile boolean hasFailedDisk;
    private Optional<String> leader = Optional.empty();
    private List<Member> members = List.of();
    private @Nullable Stopwatch sinceUnlisted;
    private long lastAppliedIndex = Long.MIN_VALUE;
    private Duration reconnectBackoff = REPLACE_AFTER;
    private Deadline reconnectDeadline = Deadline.after(REPLACE_AFTER);
    private volatile Stopwatch sinceProgress = Stopwatch.start();

    MemberWatch(Consensus consensus, ConsensusSettings settings, ConsensusListener listener) {
        this.consensus = consensus;
        this.settings = settings;
        this.listener = listener;
        this.diskSpace = new LogDiskSpace(settings.directory());
        extent = new LogExtent(settings.lastEntryFile());
        flushes = new FlushWatch(consensus);
        checkThread = LastingThreads.platform("consensus-watch").unstarted(this::runChecks);
    }

    void begin() throws IOException {
        diskSpace.reserveSpace();
        checkThread.start();
        flushes.start();
    }

    void end() {
        flushes.stop();
        if (!ended) {
            consensus
                    .division()
                    .filter(division -> division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING)
                    .ifPresent(division -> extent.recordLastIndex(division.getRaftLog()));
        }
        ended = true;
        LockSupport.unpark(checkThread);
    }

    @Override
    public synchronized void onLeaderReady() {
        long term = consensus.info().orElseThrow().getCurrentTerm();
        if (leadingTerm != term && !ended && !broken) {
            onNotLeader();
            leadingTerm = term;
            updateLeader(Optional.of(settings.nodeId()));
            listener.onLeadershipGained(term);
        }
    }

    @Override
    public synchronized void onNotLeader() {
        if (leadingTerm != NOT_LEADING) {
            leadingTerm = NOT_LEADING;
            listener.onLeadershipLost();
        }
    }

    @Override
    public synchronized void onLeaderChanged(Optional<String> nodeId) {
        if (!nodeId.equals(Optional.of(settings.nodeId()))) {
            onNotLeader();
        }
        updateLeader(nodeId);
        consensus.elections().onLeaderChanged();
    }

    private void updateLeader(Optional<String> nodeId) {
        if (!leader.equals(nodeId) && !ended) {
            leader = nodeId;
            listener.onLeaderChanged(nodeId);
        }
    }

    // Ratis's events may come late or out of order, so the present state decides. A leader may be reported as
    // ready a moment before its state says so.
    private synchronized void checkLeader() {
        if (consensus.isLeader()) {
            onLeaderReady();
            listener.onLeaderTick();
        } else if (consensus
                .info()
                .filter(info -> info.isLeader() && info.getCurrentTerm() == leadingTerm)
                .isEmpty()) {
            onNotLeader();
            updateLeader(consensus.leader());
        }
    }

    @Override
    public synchronized void onConfigurationChanged() {
        RaftConfiguration now = consensus.division().orElseThrow().getRaftConf();
        boolean joint = !now.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        if (joint || ended) {
            return;
        }
        consensus.storeMissingAddresses(List.copyOf(now.getCurrentPeers(RaftPeerRole.FOLLOWER)));
        List<Member> current = consensus.members();
        wasMember |= containsSelf(current);
        if (!current.equals(members)) {
            members = current;
            listener.onMembersChanged(current);
        }
    }

    @Override
    public void onSnapshotChunkLoaded() {
        sinceProgress = Stopwatch.start();
    }

    @Override
    public void onSnapshotDue() {
        consensus.onSnapshotDue();
    }

    @Override
    public void onFileDamaged(String damage) {
        consensus.snapshots().replaceDamaged(damage);
    }

    @Override
    public void onKeyReceived(long index) {
        consensus.onKeyReceived(index);
    }

    @Override
    public void onKeysSettled() {
        consensus.snapshots().takeAndPurgeAll();
    }

    Duration idleTimeBefore(long term) {
        return consensus
                .division()
                .filter(division -> division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING)
                .map(division -> lastAppend.ageBefore(term, division.getRaftLog()))
                .orElse(Duration.ZERO);
    }

    boolean isRemoved() {
        return isRemoved;
    }

    /// Marks this member as removed from the Raft log, for example after another member's report, and notifies the
    /// listener once.
    synchronized void onRemoved() {
        if (!isRemoved && !ended) {
            isRemoved = true;
            onNotLeader();
            listener.onRemoved();
        }
    }

    @Override
    public void onFatalFailure(String reason) {
        if (!markFailed()) {
            return;
        }
        // No daemon can start on an unwritable disk, so this daemon keeps running to report the disk and hand over
        // the volumes.
        Optional<String> diskFailure = diskSpace.findWriteFailure();
        diskFailure.ifPresentOrElse(listener::onHalted, () -> listener.onFailed(reason));
        hasFailedDisk = diskFailure.isPresent();
        LockSupport.unpark(checkThread);
    }

    /// Marks this member as failed, and reports the loss of leadership.
    ///
    /// @return false if the member had already failed or was closed
    private synchronized boolean markFailed() {
        if (broken || ended) {
            return false;
        }
        broken = true;
        onNotLeader();
        return true;
    }

    private void runChecks() {
        while (!ended) {
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            if (!ended) {
                try {
                    checkOnce();
                } catch (RuntimeException e) {
                    // Without checks, a failure of this member could stay unnoticed.
                    onFatalFailure("cannot watch the log: " + e);
                    return;
                }
            }
        }
    }

    private void checkOnce() {
        consensus.threads().failure().ifPresent(this::onFatalFailure);
        if (hasFailedDisk) {
            consensus.close();
            return;
        }
        Optional<String> full = ++checks % CHECKS_PER_DISK_CHECK == 0 ? diskSpace.findShortage() : Optional.empty();
        if (full.isPresent()) {
            halt(full.get());
            return;
        }
        consensus.division().ifPresent(division -> {
            if (isRemoved) {
                return;
            }
            LifeCycle.State state = division.getInfo().getLifeCycleState();
            boolean closed = state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
            if (checkRemoval(division, closed)) {
                onRemoved();
            } else if (closed) {
                onFatalFailure("the log is closed (" + state + ")");
            } else {
                if (consensus.isLeader()) {
                    RatisInternals.reconcileSenders(division);
                }
                checkLeader();
                consensus.elections().pollState();
                checkConnections();
                consensus.expireSilentJoiners();
                consensus.advanceKeyRotation();
                // Before that, there is no applied index.
                if (state == LifeCycle.State.RUNNING) {
                    checkProgress(division);
                    if (!division.getInfo().isLeader()) {
                        lastAppend.observe(division.getRaftLog());
                    }
                    extent.recordLastIndex(division.getRaftLog());
                }
            }
        });
    }

    /// Stops and closes this member because the disk is full, and deletes the ballast file.
    private void halt(String reason) {
        if (markFailed()) {
            listener.onHalted(reason);
        }
        consensus.close();
        try {
            diskSpace.releaseReserve();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the reserve file", e);
        }
    }

    // Detects the removal of this member: Ratis does not inform a removed follower, so the list of members stays
    // without it. A removed leader closes itself.
    private boolean checkRemoval(RaftServer.Division division, boolean closed) {
        boolean member = containsSelf(MemberChanges.members(division.getRaftConf()));
        if (member || !wasMember) {
            wasMember = member;
            sinceUnlisted = null;
            return false;
        }
        Stopwatch since = sinceUnlisted == null ? Stopwatch.start() : sinceUnlisted;
        sinceUnlisted = since;
        return closed || since.hasReached(REMOVED_AFTER);
    }

    private boolean containsSelf(List<Member> current) {
        String self = consensus.self().id();
        return current.stream().anyMatch(member -> member.id().equals(self));
    }

    // Replaces connections if there has been no leader for long, because a broken one may look open. That interrupts
    // votes, so it happens less and less often: on a busy host a vote takes time.
    private void checkConnections() {
        if (consensus.leader().isPresent()) {
            reconnectBackoff = REPLACE_AFTER;
            reconnectDeadline = Deadline.after(reconnectBackoff);
        } else if (reconnectDeadline.isOver()) {
            reconnectBackoff = reconnectBackoff.multipliedBy(2);
            reconnectDeadline = Deadline.after(reconnectBackoff);
            consensus.dial(true);
        } else {
            consensus.dial(false);
        }
    }

    /// Fails this member if committed entries are pending and none was applied for a minute.
    private void checkProgress(RaftServer.Division division) {
        long now = division.getInfo().getLastAppliedIndex();
        boolean waiting = division.getRaftLog().getLastCommittedIndex() > now;
        if (now != lastAppliedIndex || !waiting) {
            lastAppliedIndex = now;
            sinceProgress = Stopwatch.start();
        } else if (sinceProgress.hasReached(STUCK_AFTER)) {
            onFatalFailure("no committed entry was applied for " + STUCK_AFTER.toSeconds() + " s");
        }
    }
}
