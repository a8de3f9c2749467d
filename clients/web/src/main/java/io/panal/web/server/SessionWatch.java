package io.panal.web.server;

import io.panal.web.cluster.ClusterWatch;
import io.panal.web.cluster.Event;
import io.panal.web.cluster.ManagerSelector;
import io.panal.web.play.PlaySession;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/// Watches the swarm that a playground session shows. When that swarm ends or another replaces it, the browsers
/// get a new picture and a new history, in which nothing of the previous swarm remains.
final class SessionWatch {
    private final PlaySession session;
    /// The action that unsubscribes each viewer from the current watch.
    private final Map<Consumer<ObjectNode>, Runnable> subscriptions = new HashMap<>();
    /// Watches the shown swarm.
    private ClusterWatch watch;
    /// The value of [PlaySession#swarmChangeCount] for which the current watch was started.
    private int swarmChangeCount;
    /// Records that the session has ended, so that no further watch starts.
    private boolean isClosed;

    SessionWatch(PlaySession session) {
        this.session = session;
        this.swarmChangeCount = session.swarmChangeCount();
        this.watch = startWatch(session);
    }

    private static ClusterWatch startWatch(PlaySession session) {
        return new ClusterWatch(new ManagerSelector(session::managerCandidates));
    }

    /// Subscribes a viewer like [ClusterWatch#subscribe], to the current swarm and all later ones.
    synchronized Runnable subscribe(Consumer<ObjectNode> viewer) {
        follow();
        subscriptions.put(viewer, subscribeToCurrent(viewer));
        return () -> unsubscribe(viewer);
    }

    private synchronized void unsubscribe(Consumer<ObjectNode> viewer) {
        Runnable end = subscriptions.remove(viewer);
        if (end != null) {
            end.run();
        }
    }

    private Runnable subscribeToCurrent(Consumer<ObjectNode> viewer) {
        int count = swarmChangeCount;
        return watch.subscribe(message -> forward(count, viewer, message));
    }

    /// Passes a message on, unless it is a late message about a previous swarm.
    private synchronized void forward(int count, Consumer<ObjectNode> viewer, ObjectNode message) {
        if (count == swarmChangeCount) {
            viewer.accept(message);
        }
    }

    /// Starts a new watch for all viewers, if the session's last poll has found that the shown swarm has changed.
    synchronized void follow() {
        int count = session.swarmChangeCount();
        if (count != swarmChangeCount && !isClosed) {
            swarmChangeCount = count;
            watch.close();
            watch = startWatch(session);
            subscriptions.replaceAll((viewer, _) -> subscribeToCurrent(viewer));
        }
    }

    /// Adds an event to the shown swarm's timeline.
    synchronized void addEvent(Event event) {
        watch.addEvent(event);
    }

    /// Stops watching for good.
    synchronized void close() {
        isClosed = true;
        watch.close();
    }
}
