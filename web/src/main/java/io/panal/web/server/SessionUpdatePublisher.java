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

/// Sends browsers a session's changes. It reads nothing while no browser is connected.
final class SessionUpdatePublisher {
    private static final Logger LOG = System.getLogger(SessionUpdatePublisher.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// While work is in progress, browsers get each step.
    private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(200);
    /// Longer than a browser needs to notice a broken connection and to open another.
    private static final Duration ANNOUNCEMENT_RETENTION = Duration.ofMinutes(1);

    private final PlaySession session;
    private final Broadcast broadcast = new Broadcast();
    private final ClusterWatch cluster;
    private final Semaphore changeSignal = new Semaphore(0);
    private String lastSentState = "";
    private boolean isWatching;
    private volatile Optional<Announcement> announcement = Optional.empty();

    private record Announcement(String message, long nanos) {}

    SessionUpdatePublisher(PlaySession session) {
        this.session = session;
        this.cluster = new ClusterWatch(new ManagerSelector(session::managerCandidates));
    }

    /// The session's swarm.
    ClusterWatch cluster() {
        return cluster;
    }

    /// Sends a message to the browsers, also to those that connect within the next minute.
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

    /// Something has changed, so send it to the browsers now.
    void notifyChanged() {
        changeSignal.release();
    }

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
                boolean _ = changeSignal.tryAcquire((isBusy ? BUSY_POLL_INTERVAL : POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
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

    /// @return whether the session is being changed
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
