package io.panal.volumes.backup;

import io.panal.core.agent.Assignment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Tests restored backup data by running services on the data in temporary containers. Such a test run is called a
/// trial. The data is not installed as a volume yet. The containers reach each other as in the swarm, and nothing
/// else.
public interface BackupTrials {
    /// Opens an isolated environment for running services on restored data, without starting any container.
    ///
    /// @param services all services that may be started in the environment
    OpenTrial open(List<Assignment> services) throws IOException;

    /// An isolated environment in which temporary containers run on restored backups. Closing removes the
    /// containers, with all data written outside the mounted directories.
    interface OpenTrial extends Closeable {
        /// Creates and starts a temporary, isolated container of a service on restored data.
        ///
        /// @param data the directories to mount in place of volumes, by volume name
        /// @return the container's ID
        String start(Assignment service, Map<String, Path> data) throws IOException, InterruptedException;

        /// Gracefully stops the temporary containers that run on restored data, in the same way as tasks.
        ///
        /// @return the mount paths at which the containers have left files in volumes that were not restored
        List<String> stop() throws IOException;
    }
}
