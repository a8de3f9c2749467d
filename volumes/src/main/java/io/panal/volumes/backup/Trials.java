package io.panal.volumes.backup;

import io.panal.core.agent.Assignment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs services without any network, on data that is no volume yet.
public interface Trials {
    /// Creates and starts their containers.
    ///
    /// @param data the directories to mount, by the names of the volumes that they stand for
    Running start(List<Assignment> services, Map<String, Path> data) throws IOException, InterruptedException;

    /// Closing removes the containers with all that they have written elsewhere.
    interface Running extends Closeable {
        /// Their ids.
        List<String> containers();

        /// Stops them as their services would be stopped.
        ///
        /// @return the targets of other volumes in which they have left files
        List<String> stop() throws IOException;
    }
}
