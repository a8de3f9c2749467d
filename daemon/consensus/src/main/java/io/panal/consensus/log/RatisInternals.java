package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Invokes operations by reflection for which Ratis 3.3.0 has no public methods. An operation holds the
/// division's monitor where Ratis does.
final class RatisInternals {
    private static final System.Logger LOG = System.getLogger(RatisInternals.class.getName());

    private RatisInternals() {}

    /// Speeds up an election by making Ratis forget a lost leader, so that this member grants pre-votes. Does
    /// nothing unless the given node is the current leader. A further message from that leader reverses the
    /// change.
    static void forgetLeader(RaftServer.Division division, String nodeId) {
        synchronized (division) {
            RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader == null || !Member.nodeOf(leader.toString()).equals(nodeId)) {
                return;
            }
            try {
                Object state = method(division, "getState").invoke(division);
                method(state, "setLeader", RaftPeerId.class, Object.class).invoke(state, null, "lost");
            } catch (ReflectiveOperationException changed) {
                LOG.log(WARNING, () -> "elections start only after Ratis's own time-out reason=" + changed);
            }
        }
    }

    /// Starts a pre-vote, which leads to an election if a majority agrees. Does nothing while a leader is known.
    static void startElection(RaftServer.Division division) {
        synchronized (division) {
            if (division.getInfo().getLeaderId() != null) {
                return;
            }
            try {
                method(division, "changeToCandidate", boolean.class).invoke(division, false);
                LOG.log(INFO, "asking for pre-votes, because this manager has no leader");
            } catch (InvocationTargetException refused) {
                // This member is already a candidate.
                LOG.log(INFO, () -> "cannot stand for election reason=" + refused.getCause());
            } catch (ReflectiveOperationException changed) {
                LOG.log(WARNING, () -> "elections start only after Ratis's own time-out reason=" + changed);
            }
        }
    }

    /// Repairs the leader's log appenders after a membership change. Two bugs of Ratis 3.3.0 would otherwise block
    /// all further changes in the term:
    ///
    /// - A leader elected during a removal keeps the removed member's appender, and goes on sending.
    /// - Ratis keeps waiting for a joining member whose appender has failed, without replacing the appender. This
    ///   method fails that change, which is then retried.
    static void reconcileSenders(RaftServer.Division division) {
        synchronized (division) {
            try {
                Object role = method(division, "getRole").invoke(division);
                var leader = (Optional<?>) method(role, "getLeaderState").invoke(role);
                if (leader.isPresent() && MemberList.membership(division).isPresent()) {
                    reconcileSenders(division, leader.get());
                }
            } catch (ReflectiveOperationException changed) {
                throw new IllegalStateException("this version of Ratis keeps its senders otherwise", changed);
            }
        }
    }

    /// Makes Ratis's log appenders, which replicate to the followers, match the Raft membership. Stops the
    /// appenders of removed members, or aborts adding a member whose appender has ended.
    private static void reconcileSenders(RaftServer.Division division, Object leader)
            throws ReflectiveOperationException {
        Field field = leader.getClass().getDeclaredField("stagingState");
        field.setAccessible(true);
        Object addition = field.get(leader);
        if (addition == null) {
            Object members = division.getRaftConf();
            method(leader, "updateSenders", members.getClass()).invoke(leader, members);
        } else if (MemberList.voters(division, 0).isSettled()) {
            Class<?> progress = Class.forName(leader.getClass().getName() + "$BootStrapProgress");
            method(addition, "fail", progress).invoke(addition, progress.getEnumConstants()[0]);
        }
    }

    /// Lets the member close although a committed entry cannot be applied. If another thread closes it at that
    /// moment, Ratis 3.3.1 would spin for ever, waiting for that entry.
    static void abandonUnappliedEntries(RaftServer server, RaftGroupId group) {
        try {
            RaftServer.Division division = server.getDivision(group);
            Object state = method(division, "getState").invoke(division);
            Object updater = method(state, "getStateMachineUpdater").invoke(state);
            Field field = updater.getClass().getDeclaredField("stopIndex");
            field.setAccessible(true);
            AtomicReference.class.getMethod("set", Object.class).invoke(field.get(updater), -1L);
        } catch (IOException | ReflectiveOperationException changed) {
            LOG.log(WARNING, () -> "the log may not close reason=" + changed);
        }
    }

    /// Looks up a non-public Ratis method by reflection, and makes the method accessible.
    private static Method method(Object owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
