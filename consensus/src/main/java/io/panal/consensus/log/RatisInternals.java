package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Steps for which Ratis 3.3.0 has no public methods. It guards each of them with the division's monitor.
final class RatisInternals {
    private static final System.Logger LOG = System.getLogger(RatisInternals.class.getName());

    private RatisInternals() {}

    /// Stops following the leader on this node, so that Ratis grants pre-votes. The leader's next message undoes
    /// it.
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

    /// Asks the others whether they would vote for this member, and starts an election if a majority would.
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

    /// Makes the leader's senders and its change of members agree. Otherwise no other change could begin in its
    /// term.
    ///
    /// A leader that was elected during a removal keeps that member's sender
    /// (`findings/ratis-goes-on-sending-to-a-removed-member.sh`). And a joining member's sender that has failed is
    /// not replaced, while Ratis goes on waiting for that member; the change then fails, and is tried again.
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

    private static void reconcileSenders(RaftServer.Division division, Object leader) throws ReflectiveOperationException {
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

    private static Method method(Object owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
