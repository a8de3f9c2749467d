package io.panal.consensus.log;

import static java.lang.System.Logger.Level.WARNING;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/// Disables Ratis's JVM pause monitor, which Ratis 3.3.0 has no setting to turn off.
///
/// The monitor costs a twelfth of an idle manager's CPU time, by reading the garbage collectors' counters three
/// times a second. The monitor also shuts the Raft member down after a one-minute pause, which is needless because
/// Raft terms already decide the leadership.
final class PauseMonitor {
    private static final System.Logger LOG = System.getLogger(PauseMonitor.class.getName());
    /// The name of the private field in which Ratis's server keeps the JVM pause monitor.
    private static final String FIELD = "pauseMonitor";

    private PauseMonitor() {}

    /// Stops Ratis's JVM pause monitor by reflection. Only logs a warning on failure.
    static void stop(RaftServer server) {
        try {
            Field field = server.getClass().getDeclaredField(FIELD);
            field.setAccessible(true);
            if (field.get(server) instanceof JvmPauseMonitor monitor) {
                monitor.stop();
            }
        } catch (ReflectiveOperationException changed) {
            LOG.log(WARNING, () -> "could not replace Ratis's pause monitor reason=" + changed);
        }
    }
}
