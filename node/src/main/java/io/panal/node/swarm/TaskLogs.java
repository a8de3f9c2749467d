package io.panal.node.swarm;

import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReceiver;
import io.panal.manager.logs.LogSearch;
import io.panal.core.model.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Reads tasks' logs, on whichever node they run.
public interface TaskLogs {
    /// The buffers of one task's reader, which a slow client keeps in memory.
    int READER_BYTES = 128 << 10;
    /// How long a reader waits for that memory.
    Duration MEMORY_TIMEOUT = Duration.ofSeconds(30);

    /// Reads one task's log from its node, oldest line first; with `follow`, until the task's container has ended.
    ///
    /// Blocks; interrupt the thread to cancel it. A task without a container has an empty log.
    ///
    /// @throws IOException if the node cannot be reached, or if the receiver fails
    void read(Task task, LogQuery query, LogReceiver receiver) throws IOException, InterruptedException;

    /// Finds the logs of removed tasks; empty unless this node is a manager.
    default Optional<LogSearch> keptLogSearch() {
        return Optional.empty();
    }
}
