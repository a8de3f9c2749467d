package io.panal.node.swarm;

import io.panal.api.model.Task;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReceiver;
import io.panal.manager.logs.LogSearch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Reads the logs of tasks on any node of the swarm.
public interface TaskLogs {
    /// The buffer memory of one task's log reader, which a slow client keeps occupied.
    int READER_BYTES = 128 << 10;
    /// The longest time that a log reader waits for [#READER_BYTES] of memory.
    Duration MEMORY_TIMEOUT = Duration.ofSeconds(30);

    /// Reads one task's log from the task's node, oldest line first; with `follow`, until the container has
    /// exited.
    ///
    /// Blocks; interrupt the thread to cancel. A task without a container has an empty log.
    ///
    /// @throws IOException if the node is unreachable, or if the receiver fails
    void read(Task task, LogQuery query, LogReceiver receiver) throws IOException, InterruptedException;

    /// Returns the search over the retained logs of removed tasks; empty unless this node is a manager.
    default Optional<LogSearch> keptLogSearch() {
        return Optional.empty();
    }
}
