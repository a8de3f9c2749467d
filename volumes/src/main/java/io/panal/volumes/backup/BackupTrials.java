package io.panal.volumes.backup;

import io.panal.core.agent.Assignment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs services on data that is no volume yet. They reach each other as in the swarm, and nothing else.
public interface BackupTrials {
    /// @param services all that may be started
    OpenTrial open(List<Assignment> services) throws IOException;

    /// Closing removes the containers with all that they have written elsewhere.
    interface OpenTrial extends Closeable {
        /// Creates and starts a service's container.
        ///
        /// @param data the directories to mount, by the names of the volumes that they stand for
        /// @return its id
        String start(Assignment service, Map<String, Path> data) throws IOException, InterruptedException;

        /// Stops them as their services would be stopped.
        ///
        /// @return the targets of other volumes in which they have left files
        List<String> stop() throws IOException;
    }
}
