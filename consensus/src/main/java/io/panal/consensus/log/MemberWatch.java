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

/// Converts Ratis's events, and what only regular checks reveal, to events for the listener, each once and in order.
///
/// Ratis keeps a failed member in the process without reporting it, and may not report a long time without a leader.
final class MemberWatch implements MemberEvents {
    private static final long NOT_LEADING = -1;
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final int CHECKS_PER_DISK_CHECK = 2;
    private static final Duration REMOVED_AFTER = Duration.ofSeconds(3);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(8);
    private static final Duration STUCK_AFTER = Duration.ofSeconds(60);

    private final Consensus consensus;
    private final ConsensusSettings settings;
    private final ConsensusListener listener;
    private final LogDiskSpace room;
    private final LogExtent extent;
    private final LastAppend lastAppend = new LastAppend();
    private final FlushWatch flushes;
    private final Thread watch;
    private volatile boolean ended;
    private long checks;

    private long leadingTerm = NOT_LEADING;
    private boolean broken;
    private boolean wasMember;
    private volatile boolean gone;
    private volatile boolean hasFailedDisk;
    private Optional<String> leader = Optional.empty();
    private List<Member> members = List.of();
    private @Nullable Stopwatch missing;
    private long applied = Long.MIN_VALUE;
    private Duration timeout = REPLACE_AFTER;
    private Deadline replace = Deadline.after(REPLACE_AFTER);
    private volatile Stopwatch sinceProgress = Stopwatch.started();

    MemberWatch(Consensus consensus, ConsensusSettings settings, ConsensusListener listener) {
        this.consensus = consensus;
        this.settings = settings;
        this.listener = listener;
        this.room = new LogDiskSpace(settings.directory());
        extent = new LogExtent(settings.extent());
        flushes = new FlushWatch(consensus);
        watch = LastingThreads.platform("consensus-watch").unstarted(this::check);
    }

    void begin() throws IOException {
        room.reserveSpace();
        watch.start();
        flushes.begin();
    }

    void end() {
        flushes.end();
        if (!ended) {
            consensus
                    .division()
                    .filter(division -> division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING)
                    .ifPresent(division -> extent.note(division.getRaftLog()));
        }
        ended = true;
        LockSupport.unpark(watch);
    }

    @Override
    public synchronized void leads() {
        long term = consensus.info().orElseThrow().getCurrentTerm();
        if (leadingTerm != term && !ended && !broken) {
            leadsNoMore();
            leadingTerm = term;
            leaderIs(Optional.of(settings.nodeId()));
            listener.leadershipGained(term);
        }
    }

    @Override
    public synchronized void leadsNoMore() {
        if (leadingTerm != NOT_LEADING) {
            leadingTerm = NOT_LEADING;
            listener.leadershipLost();
        }
    }

    @Override
    public synchronized void leaderSeen(Optional<String> nodeId) {
        if (!nodeId.equals(Optional.of(settings.nodeId()))) {
            leadsNoMore();
        }
        leaderIs(nodeId);
        consensus.elections().leaderChanged();
    }

    private void leaderIs(Optional<String> nodeId) {
        if (!leader.equals(nodeId) && !ended) {
            leader = nodeId;
            listener.leaderChanged(nodeId);
        }
    }

    // Ratis's events may come late or out of order, so the present state decides. A leader may be reported as
    // ready a moment before its state says so.
    private synchronized void checkLeader() {
        if (consensus.isLeader()) {
            leads();
            listener.stillLeading();
        } else if (consensus
                .info()
                .filter(info -> info.isLeader() && info.getCurrentTerm() == leadingTerm)
                .isEmpty()) {
            leadsNoMore();
            leaderIs(consensus.leader());
        }
    }

    @Override
    public synchronized void membersSeen() {
        RaftConfiguration now = consensus.division().orElseThrow().getRaftConf();
        boolean joint = !now.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        if (joint || ended) {
            return;
        }
        consensus.forEachAddress(List.copyOf(now.getCurrentPeers(RaftPeerRole.FOLLOWER)));
        List<Member> current = consensus.members();
        wasMember |= holdsSelf(current);
        if (!current.equals(members)) {
            members = current;
            listener.membersChanged(current);
        }
    }

    @Override
    public void loading() {
        sinceProgress = Stopwatch.started();
    }

    @Override
    public void snapshotDue() {
        consensus.snapshotDue();
    }

    @Override
    public void damaged(String what) {
        consensus.snapshots().replaceDamaged(what);
    }

    @Override
    public void keyKnown(long index) {
        consensus.keyKnown(index);
    }

    @Override
    public void keysSettled() {
        consensus.snapshots().takeOnly();
    }

    Duration idleTimeBefore(long term) {
        return consensus
                .division()
                .filter(division -> division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING)
                .map(division -> lastAppend.ageBefore(term, division.getRaftLog()))
                .orElse(Duration.ZERO);
    }

    boolean isRemoved() {
        return gone;
    }

    /// Handles the other members' report that this one was removed.
    synchronized void leftOut() {
        if (!gone && !ended) {
            gone = true;
            leadsNoMore();
            listener.removed();
        }
    }

    @Override
    public void broken(String reason) {
        if (!stop()) {
            return;
        }
        // No daemon can start on such a disk. This one stays, to report the disk and to hand its volumes over.
        Optional<String> diskFailure = room.findWriteFailure();
        diskFailure.ifPresentOrElse(listener::halted, () -> listener.failed(reason));
        hasFailedDisk = diskFailure.isPresent();
        LockSupport.unpark(watch);
    }

    /// @return false if it had already stopped
    private synchronized boolean stop() {
        if (broken || ended) {
            return false;
        }
        broken = true;
        leadsNoMore();
        return true;
    }

    private void check() {
        while (!ended) {
            LockSupport.parkNanos(PERIOD.toNanos());
            if (!ended) {
                try {
                    checkOnce();
                } catch (RuntimeException e) {
                    // Without checks, a failure of this member could stay unnoticed.
                    broken("cannot watch the log: " + e);
                    return;
                }
            }
        }
    }

    private void checkOnce() {
        consensus.threads().failure().ifPresent(this::broken);
        if (hasFailedDisk) {
            consensus.close();
            return;
        }
        Optional<String> full = ++checks % CHECKS_PER_DISK_CHECK == 0 ? room.shortage() : Optional.empty();
        if (full.isPresent()) {
            halt(full.get());
            return;
        }
        consensus.division().ifPresent(division -> {
            if (gone) {
                return;
            }
            LifeCycle.State state = division.getInfo().getLifeCycleState();
            boolean closed = state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
            if (checkRemoval(division, closed)) {
                leftOut();
            } else if (closed) {
                broken("the log is closed (" + state + ")");
            } else {
                if (consensus.isLeader()) {
                    RatisInternals.matchSenders(division);
                }
                checkLeader();
                consensus.elections().look();
                checkConnections();
                consensus.checkJoiners();
                consensus.lookAtKeys();
                // Before that, there is no applied index.
                if (state == LifeCycle.State.RUNNING) {
                    checkProgress(division);
                    if (!division.getInfo().isLeader()) {
                        lastAppend.observe(division.getRaftLog());
                    }
                    extent.note(division.getRaftLog());
                }
            }
        });
    }

    private void halt(String reason) {
        if (stop()) {
            listener.halted(reason);
        }
        consensus.close();
        try {
            room.releaseReserve();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the reserve file", e);
        }
    }

    // Detects the removal of this member: Ratis does not inform a removed follower, so the list of members stays
    // without it. A removed leader closes itself.
    private boolean checkRemoval(RaftServer.Division division, boolean closed) {
        boolean member = holdsSelf(MemberChanges.members(division.getRaftConf()));
        if (member || !wasMember) {
            wasMember = member;
            missing = null;
            return false;
        }
        Stopwatch since = missing == null ? Stopwatch.started() : missing;
        missing = since;
        return closed || since.hasReached(REMOVED_AFTER);
    }

    private boolean holdsSelf(List<Member> current) {
        String self = consensus.self().id();
        return current.stream().anyMatch(member -> member.id().equals(self));
    }

    // Replaces connections if there has been no leader for long, because a broken one may look open. That interrupts
    // votes, so it happens less and less often: on a busy host a vote takes time.
    private void checkConnections() {
        if (consensus.leader().isPresent()) {
            timeout = REPLACE_AFTER;
            replace = Deadline.after(timeout);
        } else if (replace.isOver()) {
            timeout = timeout.multipliedBy(2);
            replace = Deadline.after(timeout);
            consensus.dial(true);
        } else {
            consensus.dial(false);
        }
    }

    private void checkProgress(RaftServer.Division division) {
        long now = division.getInfo().getLastAppliedIndex();
        boolean waiting = division.getRaftLog().getLastCommittedIndex() > now;
        if (now != applied || !waiting) {
            applied = now;
            sinceProgress = Stopwatch.started();
        } else if (sinceProgress.hasReached(STUCK_AFTER)) {
            broken("no committed entry was applied for " + STUCK_AFTER.toSeconds() + " s");
        }
    }
}
