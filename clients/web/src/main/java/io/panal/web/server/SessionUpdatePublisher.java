package io.panal.web.server;

import io.panal.http.WebSocket;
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
    /// The time between updates of an idle playground session's state and resource usage.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// The poll interval while a playground session's machines are being changed, short enough for browsers to
    /// receive each progress step.
    private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(200);
    /// The time for which an announcement is replayed to newly connected browsers. The time exceeds a browser's
    /// delay to detect a broken connection and reconnect.
    private static final Duration ANNOUNCEMENT_RETENTION = Duration.ofMinutes(1);

    /// The playground session whose state is pushed to browsers.
    private final PlaySession session;
    /// Sends messages to the WebSockets of all browsers that show the session.
    private final Broadcast broadcast = new Broadcast();
    /// Watches the session's swarm for the dashboard.
    private final SessionWatch cluster;
    /// Wakes the polling thread, so that a change reaches the browsers immediately.
    private final Semaphore changeSignal = new Semaphore(0);
    /// The session's JSON as last broadcast, to avoid sending duplicates.
    private String lastSentState = "";
    /// Records whether the thread that polls the session is running.
    private boolean isWatching;
    /// The teacher's latest message, kept for browsers that reconnect.
    private volatile Optional<Announcement> announcement = Optional.empty();

    /// The last notice sent to a playground session's browsers, kept so that a reconnecting browser also gets the
    /// notice.
    ///
    /// @param nanos the send time from `System.nanoTime()`
    private record Announcement(String message, long nanos) {}

    SessionUpdatePublisher(PlaySession session) {
        this.session = session;
        this.cluster = new SessionWatch(session);
    }

    /// Returns the watcher of the session's swarm.
    SessionWatch cluster() {
        return cluster;
    }

    /// Sends a message to all connected browsers, and to each browser that connects within the next minute.
    void announce(String message) {
        announcement = Optional.of(new Announcement(message, System.nanoTime()));
        broadcast.send(message);
    }

    /// Pushes the playground session's updates to one browser, and blocks until the browser disconnects.
    void serve(WebSocket socket) throws IOException {
        ensurePolling();
        broadcast.serveFrom(socket, this::initialMessages, cluster::subscribe);
    }

    /// Returns the messages for a newly connected browser: the session's state, and any recent announcement.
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

    /// Starts the thread that polls the playground session, unless already running.
    private synchronized void ensurePolling() {
        if (!isWatching) {
            isWatching = true;
            Thread.ofVirtual().name("session watch").start(this::runPollLoop);
        }
    }

    /// Marks polling as stopped and returns true if no browser is connected.
    private synchronized boolean stopIfNoListeners() {
        isWatching = broadcast.hasListeners();
        return !isWatching;
    }

    /// Polls the playground session and broadcasts updates, for as long as any browser is connected.
    private void runPollLoop() {
        try {
            do {
                session.refresh();
                boolean isBusy = publish();
                cluster.follow();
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

    /// Returns the playground session's current state as a JSON message for browsers.
    private String stateMessage() throws IOException {
        return JsonRecords.JSON.writeValueAsString(Map.of("session", session.view()));
    }
}
