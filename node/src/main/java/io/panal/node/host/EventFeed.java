package io.panal.node.host;

import io.panal.core.api.ClusterEvent;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends events to all listeners, and keeps the last 256 for `--since`, as dockerd does.
public final class EventFeed {
    private static final int HISTORY_SIZE = 256;
    private static final int LISTENER_QUEUE_CAPACITY = 4096;

    private final ArrayDeque<EngineEvent> history = new ArrayDeque<>();
    private final List<Listener> listeners = new ArrayList<>();
    private long count;

    /// Publishes an event of the swarm; each manager informs its own listeners. Never blocks.
    public void publish(ClusterEvent event) {
        publish(EngineEvent.of(event));
    }

    /// Publishes events of the swarm's tasks. Docker has none, so only listeners that ask for the type `task`
    /// receive them, and none is kept. Never blocks.
    ///
    /// @param events called only if there is such a listener
    public synchronized void publishTasks(Supplier<List<ClusterEvent>> events) {
        List<Listener> taskListeners =
                listeners.stream().filter(listener -> listener.wantsTasks).toList();
        if (!taskListeners.isEmpty()) {
            events.get().stream().map(EngineEvent::of).forEach(event -> taskListeners.forEach(subscriber -> subscriber.add(event)));
        }
    }

    /// Publishes an event of this host. Never blocks.
    public void publishLocal(String type, String action, String id, Map<String, String> attributes, Instant at) {
        publish(new EngineEvent(type, action, id, attributes, "local", at));
    }

    /// Publishes an event of a volume. Never blocks.
    void publishVolume(String action, String name) {
        publishLocal("volume", action, name, Map.of("driver", "local"), Instant.now());
    }

    /// Publishes a prune event. Never blocks.
    ///
    /// @param bytes size of the removed files
    public void publishPruned(String type, long bytes) {
        publish(EngineEvent.ofPrune(type, bytes));
    }

    synchronized void publish(EngineEvent event) {
        count++;
        history.add(event);
        if (history.size() > HISTORY_SIZE) {
            history.remove();
        }
        listeners.forEach(listener -> listener.add(event));
    }

    /// The number of events since the daemon's start.
    public synchronized long count() {
        return count;
    }

    /// The number of present listeners.
    public synchronized int listenerCount() {
        return listeners.size();
    }

    /// Listens for new events, after those that were kept since `since`.
    public Listener listen(Instant since) {
        return listen(since, false);
    }

    /// @param wantsTasks whether to include events of the swarm's tasks
    public synchronized Listener listen(Instant since, boolean wantsTasks) {
        var listener = new Listener(this, wantsTasks);
        history.stream().filter(event -> !event.at().isBefore(since)).forEach(listener::add);
        listeners.add(listener);
        return listener;
    }

    private synchronized void remove(Listener listener) {
        listeners.remove(listener);
    }

    /// A listener. One that is too slow is disconnected, so that waiting events do not fill the memory.
    public static final class Listener implements AutoCloseable {
        private final EventFeed feed;
        private final boolean wantsTasks;
        private final BlockingQueue<EngineEvent> waiting = new LinkedBlockingQueue<>(LISTENER_QUEUE_CAPACITY);
        private volatile boolean behind;

        private Listener(EventFeed feed, boolean wantsTasks) {
            this.feed = feed;
            this.wantsTasks = wantsTasks;
        }

        private void add(EngineEvent event) {
            if (!waiting.offer(event)) {
                behind = true;
            }
        }

        /// Returns the next event, or null if there was none in time.
        @Nullable
        public EngineEvent next(long millis) throws InterruptedException {
            return waiting.poll(millis, TimeUnit.MILLISECONDS);
        }

        public boolean hasOverflowed() {
            return behind;
        }

        @Override
        public void close() {
            feed.remove(this);
        }
    }
}
