package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Does to Ratis what its own election timeout does, but earlier. Ratis 3.3.0 has no public methods for that, and
/// guards both steps with the division's monitor.
final class ElectionTrigger {
    private static final System.Logger LOG = System.getLogger(ElectionTrigger.class.getName());

    private ElectionTrigger() {}

    /// Stops following the leader on this node, so that Ratis grants pre-votes. The leader's next message undoes it.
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

    private static Method method(Object owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
