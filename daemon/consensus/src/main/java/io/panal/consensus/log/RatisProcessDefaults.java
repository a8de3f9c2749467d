package io.panal.consensus.log;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.util.ExitUtils;

/// Disables Ratis's process-wide defaults: verbose logging, and exiting after an uncaught exception.
final class RatisProcessDefaults {
    private static final System.Logger LOG = System.getLogger(RatisProcessDefaults.class.getName());
    // Kept in a field, because the logging system drops loggers without references.
    /// The parent of all Ratis loggers, restricted to severe messages.
    private static final Logger RATIS_LOGGER = Logger.getLogger("org.apache.ratis");

    static {
        RATIS_LOGGER.setLevel(Level.SEVERE);
        disableProcessExit();
    }

    private RatisProcessDefaults() {}

    /// Triggers this class's static initializer, which configures Ratis once for the process.
    static void ensureInitialized() {}

    // Ratis would end the process after an uncaught exception in any thread, even one that is not its own.
    /// Keeps Ratis from calling `System.exit`, and overrides Ratis's handler for uncaught exceptions.
    private static void disableProcessExit() {
        Thread.UncaughtExceptionHandler others = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler((thread, problem) -> {
            if (others != null) {
                others.uncaughtException(thread, problem);
            } else {
                LOG.log(System.Logger.Level.ERROR, "thread ended name=" + thread.getName(), problem);
            }
        });
    }
}
