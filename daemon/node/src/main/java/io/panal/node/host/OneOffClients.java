package io.panal.node.host;

import io.panal.api.model.OneOff;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.kernel.time.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Ties the container of an attached one-off job to its client: the container starts when the client has attached,
/// and stops when the client leaves. Thread-safe.
public final class OneOffClients {
    private static final System.Logger LOG = System.getLogger(OneOffClients.class.getName());

    /// The time for which a created container waits for its client.
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(30);
    /// The time between the stop signal and the kill of a container whose client has left.
    private static final Duration STOP_GRACE = Duration.ofSeconds(10);

    private final Containers containers;
    /// The IDs of the containers whose client is connected.
    private final Set<String> held = new HashSet<>();

    OneOffClients(Containers containers) {
        this.containers = containers;
    }

    /// Returns whether a container lives only as long as its client.
    public static boolean needsClient(Container container) {
        return container.isOfTask() && container.plan().labels().containsKey(OneOff.AWAITS_CLIENT_LABEL);
    }

    /// Records a container's client until the result is closed.
    public synchronized Closeable hold(String id) {
        held.add(id);
        notifyAll();
        return () -> {
            release(id);
            stopIfAbandoned(id);
        };
    }

    private synchronized void release(String id) {
        held.remove(id);
    }

    /// Waits for a container's client, if the container needs one.
    ///
    /// @throws IOException if no client arrives
    public synchronized void awaitClient(String id) throws IOException, InterruptedException {
        Deadline end = Deadline.after(ARRIVAL_TIMEOUT);
        while (isAbandoned(id)) {
            if (end.isOver()) {
                throw new IOException("its client has not attached");
            }
            wait(Math.max(1, end.remaining().toMillis()));
        }
    }

    private synchronized boolean isAbandoned(String id) {
        return !held.contains(id)
                && containers.find(id).filter(OneOffClients::needsClient).isPresent();
    }

    /// Begins to stop a container that needs a client and has none.
    public void stopIfAbandoned(String id) {
        if (isAbandoned(id)
                && containers
                        .find(id)
                        .filter(found -> found.state().isRunning())
                        .isPresent()) {
            Thread _ = Thread.ofVirtual().name("one-off-stop").start(() -> {
                try {
                    boolean _ = containers.stop(id, Optional.empty(), STOP_GRACE);
                } catch (IOException failed) {
                    LOG.log(System.Logger.Level.WARNING, "could not stop a one-off container id=" + id, failed);
                }
            });
        }
    }
}
