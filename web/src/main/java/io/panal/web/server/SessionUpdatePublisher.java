package io.panal.web.server;

import io.panal.http.WebSocket;
import io.panal.web.cluster.ClusterWatch;
import io.panal.web.cluster.ManagerSelector;
import io.panal.web.http.JsonRecords;
import io.panal.web.play.PlaySession;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Pushes a playground session's state and resource usage to the connected browsers. Polls nothing while no
/// browser is connected.
final class SessionUpdatePublisher {
    private static final Logger LOG = System.getLogger(SessionUpdatePublisher.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// The poll interval during a background operation, short enough for browsers to receive each step.
    private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(200);
    /// The time for which an announcement is replayed to newly connected browsers. The time exceeds a browser's
    /// delay to detect a broken connection and reconnect.
    private static final Duration ANNOUNCEMENT_RETENTION = Duration.ofMinutes(1);

    private final PlaySession session;
    private final Broadcast broadcast = new Broadcast();
    private final ClusterWatch cluster;
    private final Semaphore changeSignal = new Semaphore(0);
    private String lastSentState = "";
    private boolean isWatching;
    private volatile Optional<Announcement> announcement = Optional.empty();

    /// The last announced message, kept for browsers that reconnect.
    ///
    /// @param nanos the send time from `System.nanoTime()`
    private record Announcement(String message, long nanos) {}

    SessionUpdatePublisher(PlaySession session) {
        this.session = session;
        this.cluster = new ClusterWatch(new ManagerSelector(session::managerCandidates));
    }

    /// Returns the watcher of the session's swarm.
    ClusterWatch cluster() {
        return cluster;
    }

    /// Sends a message to all connected browsers, and to each browser that connects within the next minute.
    void announce(String message) {
        announcement = Optional.of(new Announcement(message, System.nanoTime()));
        broadcast.send(message);
    }

    void serve(WebSocket socket) throws IOException {
        ensurePolling();
        broadcast.serve(socket, this::initialMessages, cluster);
    }

    private List<String> initialMessages() throws IOException {
        String state = stateMessage();
        return announcement
                .filter(last -> System.nanoTime() - last.nanos() < ANNOUNCEMENT_RETENTION.toNanos())
                .map(last -> List.of(state, last.message()))
                .orElse(List.of(state));
    }

    /// Wakes the polling thread, so that a change reaches the browsers immediately.
    void notifyChanged() {
        changeSignal.release();
    }

    /// Notifies the browsers that the session has ended, and stops watching the swarm.
    void end() {
        broadcast.send("{\"ended\":true}");
        cluster.close();
    }

    private synchronized void ensurePolling() {
        if (!isWatching) {
            isWatching = true;
            Thread.ofVirtual().name("session watch").start(this::runPollLoop);
        }
    }

    private synchronized boolean stopIfNoListeners() {
        isWatching = broadcast.hasListeners();
        return !isWatching;
    }

    private void runPollLoop() {
        try {
            do {
                session.refresh();
                boolean isBusy = publish();
                boolean _ = changeSignal.tryAcquire(
                        (isBusy ? BUSY_POLL_INTERVAL : POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
                changeSignal.drainPermits();
            } while (!stopIfNoListeners());
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "session not watched reason=" + failed.getMessage());
            synchronized (this) {
                isWatching = false;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Broadcasts the machines' resource usage, and the session's state if changed.
    ///
    /// @return whether a background operation is changing the session
    private boolean publish() throws IOException {
        String now = stateMessage();
        if (!now.equals(lastSentState)) {
            lastSentState = now;
            broadcast.send(now);
        }
        broadcast.send(JsonRecords.JSON.writeValueAsString(Map.of("stats", session.loads())));
        return !session.view().state().equals("ready");
    }

    private String stateMessage() throws IOException {
        return JsonRecords.JSON.writeValueAsString(Map.of("session", session.view()));
    }
}
