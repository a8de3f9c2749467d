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
    /// The placeholder for the leadership term while this member is not the leader.
    private static final long NOT_LEADING = -1;
    /// The time between two health checks of the Raft member.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// The number of health checks between two checks of the free disk space.
    private static final int CHECKS_PER_DISK_CHECK = 2;
    /// The time for which this member must be absent from the member list to count as removed.
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);
    /// The time without a Raft leader before this member first reconnects to all other members. Further reconnects
    /// use a backoff.
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(8);
    /// The timeout for a hung Raft member. The member fails if no committed entry is applied for this long.
    private static final Duration STUCK_AFTER = Duration.ofSeconds(60);

    /// The local Raft member that is watched.
    private final Consensus consensus;
    private final ConsensusSettings settings;
    /// Receives the leadership, membership and failure events.
    private final ConsensusListener listener;
    /// Detects a full or unwritable disk under the Raft log.
    private final LogDiskSpace diskSpace;
    /// Records how far the log reaches, so that a restart can detect truncation.
    private final LogExtent extent;
    /// Tracks the time since this follower's log last grew.
    private final LastAppend lastAppend = new LastAppend();
    /// Makes the leader step down if disk writes stall.
    private final FlushWatch flushes;
    /// Runs the Raft member's health checks once a second.
    private final Thread checkThread;
    /// Indicates that the Raft member was closed, so that the checks stop.
    private volatile boolean ended;
    /// The number of health checks run so far.
    private long checks;

    /// The term for which the listener was notified of this member's leadership, or `NOT_LEADING`.
    private long leadingTerm = NOT_LEADING;
    /// Indicates that this Raft member has failed, or has halted on a full disk.
    private boolean broken;
    /// Indicates that the Raft configuration has listed this member, so that a later absence means removal.
    private boolean wasMember;
    /// Indicates that this member was removed from the Raft group.
    private volatile boolean isRemoved;
    /// Indicates that the disk rejects writes, so that the next check closes the Raft member.
    private volatile boolean hasFailedDisk;
    /// The leader's node ID as last reported to the listener.
    private Optional<String> leader = Optional.empty();
    /// The Raft members as last reported to the listener.
    private List<Member> members = List.of();
    /// The time since this member vanished from the Raft configuration; null while listed.
    private @Nullable Stopwatch sinceUnlisted;
    /// The applied log index at the previous check, for detecting a stuck state machine.
    private long lastAppliedIndex = Long.MIN_VALUE;
    /// The time for which this Raft member waits without a leader before reconnecting to all other members.
    /// Doubles after each reconnect.
    private Duration reconnectBackoff = REPLACE_AFTER;
    /// The time at which this Raft member reconnects to all other members if there is still no leader.
    private Deadline reconnectDeadline = Deadline.after(REPLACE_AFTER);
    /// Measures how long this member has been stalled: Raft entries are committed, but no entry is being applied.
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

    /// Reserves emergency disk space, and starts the threads that check the Raft member's health.
    void begin() throws IOException {
        diskSpace.reserveSpace();
        checkThread.start();
        flushes.start();
    }

    /// Stops the health checks, after recording the log's last committed index.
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

    /// Notifies the listener if the leader differs from the last reported leader.
    private void updateLeader(Optional<String> nodeId) {
        if (!leader.equals(nodeId) && !ended) {
            leader = nodeId;
            listener.onLeaderChanged(nodeId);
        }
    }

    // Ratis's events may come late or out of order, so the present state decides. A leader may be reported as
    // ready a moment before its state says so.
    /// Polls Ratis's current role, and reports any leadership change to the listener.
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

    /// Returns a lower bound on the time since the last Raft entry was appended in a term before `term`; zero if
    /// unknown.
    Duration idleTimeBefore(long term) {
        return consensus
                .division()
                .filter(division -> division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING)
                .map(division -> lastAppend.ageBefore(term, division.getRaftLog()))
                .orElse(Duration.ZERO);
    }

    /// Returns whether this member has detected its removal from the Raft group.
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

    /// Runs the health checks once a second until stopped. An exception fails the Raft member.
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

    /// Checks the Raft member for thread failures, a full disk, removal, leader changes and stalls. Also drives
    /// elections, reconnection and key rotation.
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

    /// Shuts down this Raft member because the disk is full. Also deletes the file that reserves disk space, to
    /// free that space.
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
    /// Returns whether this member has been removed from the Raft group. The member must be missing from the
    /// member list for three seconds, or for any time if Ratis has closed.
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
    /// Retries the connections to other Raft members while there is no leader, and replaces all connections at
    /// growing intervals.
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
