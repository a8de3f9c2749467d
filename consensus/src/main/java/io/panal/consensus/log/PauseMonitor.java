package io.panal.consensus.log;

import static java.lang.System.Logger.Level.WARNING;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/// Stops Ratis's JVM pause monitor, for which Ratis 3.3.0 has no setting.
///
/// The monitor reads the garbage collectors' counters three times a second, a twelfth of an idle manager's CPU
/// time. The monitor also ends the member after a pause of a minute, although the term already decides the
/// leadership.
final class PauseMonitor {
    private static final System.Logger LOG = System.getLogger(PauseMonitor.class.getName());
    private static final String FIELD = "pauseMonitor";

    private PauseMonitor() {}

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
