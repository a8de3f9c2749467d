package io.panal.web.server;

import io.panal.http.WebSocket;
import io.panal.web.cluster.ClusterWatch;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/// Sends messages to all connected browsers over WebSockets. A browser that falls hundreds of messages behind is
/// disconnected, and then reconnects and starts afresh.
public final class Broadcast {
    private static final Logger LOG = System.getLogger(Broadcast.class.getName());
    /// The number of unsent messages beyond which a slow browser is disconnected.
    private static final int QUEUED_MESSAGES_MAX = 500;
    /// The time between WebSocket pings to a browser.
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);
    /// The time without any frame from a browser after which the connection is closed.
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(70);

    /// The outgoing message queue of each connected browser. A message is a string, or a JSON tree that all queues
    /// share until it is sent.
    private final Set<BlockingQueue<Object>> listeners = ConcurrentHashMap.newKeySet();

    /// Returns whether any browser is connected.
    public boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /// Queues a message for every connected browser, without blocking. A browser with a full queue is
    /// disconnected.
    public void send(String message) {
        listeners.forEach(listener -> offer(listener, message));
    }

    /// Queues a message for one browser, and drops the browser if the queue is full.
    private void offer(BlockingQueue<Object> listener, Object message) {
        if (listeners.contains(listener) && !listener.offer(message)) {
            listeners.remove(listener);
            listener.clear();
        }
    }

    /// Supplies the first messages for a new browser. The supplier runs after the browser is registered for later
    /// messages, so no update is missed.
    public interface InitialMessages {
        /// Returns the messages that bring a newly connected browser up to date.
        List<String> messages() throws IOException;
    }

    /// Sends the initial messages, the broadcasts and the cluster's updates to one browser, and blocks until the
    /// browser disconnects.
    public void serve(WebSocket socket, InitialMessages initial, ClusterWatch cluster) throws IOException {
        serveFrom(socket, initial, cluster::subscribe);
    }

    /// Serves a browser like [#serve], with the cluster's updates from another source.
    ///
    /// @param subscribe a function like [ClusterWatch#subscribe]
    void serveFrom(WebSocket socket, InitialMessages initial, Function<Consumer<ObjectNode>, Runnable> subscribe)
            throws IOException {
        var queue = new LinkedBlockingQueue<Object>(QUEUED_MESSAGES_MAX);
        listeners.add(queue);
        Runnable unsubscribe = subscribe.apply(message -> offer(queue, message));
        Thread sender = Thread.ofVirtual().name("live").start(() -> runSendLoop(socket, queue, initial));
        try {
            while (socket.receive().isPresent()) {
                // Only the server sends messages here.
            }
        } finally {
            unsubscribe.run();
            listeners.remove(queue);
            sender.interrupt();
        }
    }

    /// Sends the initial messages, the queued messages and pings to a browser, until the browser is dropped or
    /// stops responding.
    private void runSendLoop(WebSocket socket, BlockingQueue<Object> queue, InitialMessages initial) {
        try (socket) {
            for (String message : initial.messages()) {
                socket.send(message);
            }
            long pingedNanos = System.nanoTime();
            while (listeners.contains(queue) && socket.silentNanos() < SILENCE_TIMEOUT.toNanos()) {
                Object next = queue.poll(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (next != null) {
                    socket.send(next.toString());
                }
                // Ping even while messages flow, because a browser sends nothing but pongs.
                if (System.nanoTime() - pingedNanos >= PING_INTERVAL.toNanos()) {
                    pingedNanos = System.nanoTime();
                    socket.ping();
                }
            }
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "listener gone reason=" + gone.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
