package io.panal.volumes.backup;

import io.panal.core.agent.Assignment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs trials: temporary containers of services on restored data that is not installed as a volume yet. The
/// containers reach each other as in the swarm, and nothing else.
public interface BackupTrials {
    /// Opens an isolated trial, without starting any container.
    ///
    /// @param services all services that may be started in the trial
    OpenTrial open(List<Assignment> services) throws IOException;

    /// A trial in progress. Closing the trial removes the containers, with all data that was written outside the
    /// mounted directories.
    interface OpenTrial extends Closeable {
        /// Creates and starts a service's container in the trial.
        ///
        /// @param data the directories to mount in place of volumes, by volume name
        /// @return the container's ID
        String start(Assignment service, Map<String, Path> data) throws IOException, InterruptedException;

        /// Stops the trial's containers gracefully, as the tasks of their services would be stopped.
        ///
        /// @return the mount targets of other volumes in which the containers have left files
        List<String> stop() throws IOException;
    }
}
