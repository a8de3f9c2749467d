package io.panal.node.host;

import io.panal.core.engine.ClusterEvent;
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

/// Delivers the events of `docker events` to all listeners, and keeps the last 256 for `--since`, as dockerd does.
public final class EventFeed {
    /// The number of past events kept for `docker events --since`.
    private static final int HISTORY_SIZE = 256;
    private static final int LISTENER_QUEUE_CAPACITY = 4096;

    /// The latest events, oldest first, for `docker events --since`.
    private final ArrayDeque<EngineEvent> history = new ArrayDeque<>();
    private final List<Listener> listeners = new ArrayList<>();
    /// The number of events published since the daemon started.
    private long count;

    /// Publishes a swarm event to this daemon's listeners; every manager does so separately. Never blocks.
    public void publish(ClusterEvent event) {
        publish(EngineEvent.of(event));
    }

    /// Publishes events of the swarm's tasks. Never blocks.
    ///
    /// Docker has no task events, so these events reach only listeners that request the type `task`, and are not
    /// kept in the history.
    ///
    /// @param events the source of the events, which is called only if there is such a listener
    public synchronized void publishTasks(Supplier<List<ClusterEvent>> events) {
        List<Listener> taskListeners =
                listeners.stream().filter(listener -> listener.wantsTasks).toList();
        if (!taskListeners.isEmpty()) {
            events.get().stream()
                    .map(EngineEvent::of)
                    .forEach(event -> taskListeners.forEach(subscriber -> subscriber.add(event)));
        }
    }

    /// Publishes an event about an object of this host, with the scope `local`. Never blocks.
    public void publishLocal(String type, String action, String id, Map<String, String> attributes, Instant at) {
        publish(new EngineEvent(type, action, id, attributes, "local", at));
    }

    /// Publishes an event about a local volume, such as `create`. Never blocks.
    void publishVolume(String action, String name) {
        publishLocal("volume", action, name, Map.of("driver", "local"), Instant.now());
    }

    /// Publishes a `prune` event for a type of objects. Never blocks.
    ///
    /// @param bytes the size of the removed files
    public void publishPruned(String type, long bytes) {
        publish(EngineEvent.ofPrune(type, bytes));
    }

    /// Adds an event to the history and to every listener's queue. Never blocks.
    synchronized void publish(EngineEvent event) {
        count++;
        history.add(event);
        if (history.size() > HISTORY_SIZE) {
            history.remove();
        }
        listeners.forEach(listener -> listener.add(event));
    }

    /// Returns the number of events published since the daemon started.
    public synchronized long count() {
        return count;
    }

    /// Returns the number of currently subscribed listeners.
    public synchronized int listenerCount() {
        return listeners.size();
    }

    /// Subscribes to all events except task events. The listener first receives the retained events from `since`
    /// on.
    public Listener listen(Instant since) {
        return listen(since, false);
    }

    /// Subscribes to events. The listener first receives the retained events from `since` on, and must be closed
    /// after use.
    ///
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

    /// A subscription to the feed, with a bounded queue. A client that reads too slowly is disconnected, so that
    /// queued events do not fill the memory.
    public static final class Listener implements AutoCloseable {
        /// The event source from which the listener unsubscribes on close.
        private final EventFeed feed;
        /// Indicates that the subscriber has requested swarm task events.
        private final boolean wantsTasks;
        /// The events that the subscriber has not read yet.
        private final BlockingQueue<EngineEvent> waiting = new LinkedBlockingQueue<>(LISTENER_QUEUE_CAPACITY);
        /// Indicates that an event was dropped because the queue was full.
        private volatile boolean behind;

        private Listener(EventFeed feed, boolean wantsTasks) {
            this.feed = feed;
            this.wantsTasks = wantsTasks;
        }

        /// Queues an event for the subscriber, or flags an overflow if the queue is full.
        private void add(EngineEvent event) {
            if (!waiting.offer(event)) {
                behind = true;
            }
        }

        /// Waits at most `millis` milliseconds for the next event; returns null on timeout.
        @Nullable
        public EngineEvent next(long millis) throws InterruptedException {
            return waiting.poll(millis, TimeUnit.MILLISECONDS);
        }

        /// Returns whether events were lost because the listener's queue was full.
        public boolean hasOverflowed() {
            return behind;
        }

        @Override
        public void close() {
            feed.remove(this);
        }
    }
}
