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

/// Sends messages to all connected browsers. A browser that is hundreds of messages behind is disconnected; it
/// connects again and starts afresh.
public final class Broadcast {
    private static final Logger LOG = System.getLogger(Broadcast.class.getName());
    private static final int QUEUED_MESSAGES_MAX = 500;
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(70);

    private final Set<BlockingQueue<String>> listeners = ConcurrentHashMap.newKeySet();

    public boolean hasListeners() {
        return !listeners.isEmpty();
    }

    public void send(String message) {
        listeners.forEach(listener -> offer(listener, message));
    }

    private void offer(BlockingQueue<String> listener, String message) {
        if (!listener.offer(message)) {
            listeners.remove(listener);
        }
    }

    /// The first messages for a browser. They are created after it is registered for all later ones, so it misses
    /// nothing.
    public interface InitialMessages {
        List<String> messages() throws IOException;
    }

    /// Serves one browser until it disconnects, including the cluster's messages.
    public void serve(WebSocket socket, InitialMessages initial, ClusterWatch cluster) throws IOException {
        var queue = new LinkedBlockingQueue<String>(QUEUED_MESSAGES_MAX);
        listeners.add(queue);
        Runnable unsubscribe = cluster.subscribe(message -> offer(queue, message.toString()));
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

    private void runSendLoop(WebSocket socket, BlockingQueue<String> queue, InitialMessages initial) {
        try (socket) {
            for (String message : initial.messages()) {
                socket.send(message);
            }
            long pingedNanos = System.nanoTime();
            while (listeners.contains(queue) && socket.silentNanos() < SILENCE_TIMEOUT.toNanos()) {
                String next = queue.poll(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (next != null) {
                    socket.send(next);
                }
                // A browser sends nothing but its answers to these, however much it gets.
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
