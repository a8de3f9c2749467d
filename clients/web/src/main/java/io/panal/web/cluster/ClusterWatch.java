package io.panal.web.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Watches a cluster on a single thread, and broadcasts the changes to all dashboard viewers.
///
/// Without viewers, the watch polls less often, so that the next viewer still gets the recent history. After ten
/// minutes without viewers, polling stops.
public final class ClusterWatch implements AutoCloseable {
    /// The longest time between two `fresh` messages, which show browsers how old the displayed cluster state is.
    private static final Duration TICK = Duration.ofSeconds(1);

    /// Finds a responding manager of the watched cluster.
    private final ManagerSelector managers;
    /// The subscriptions, read results and other messages that await the watch's thread.
    private final BlockingQueue<Message> mailbox = new LinkedBlockingQueue<>();

    // Only the watch's own thread uses these fields.
    /// The callbacks that send updates to each connected browser, by subscription key.
    private final Map<Object, Consumer<ObjectNode>> viewers = new LinkedHashMap<>();
    /// The recent changes and events, which each new viewer receives.
    private final History history;
    /// Keeps the cached cluster state up to date through the Engine API.
    private final ClusterReader reader;
    /// The cluster state last published to viewers, as the base for the next diff.
    private ClusterObservation last = ClusterObservation.NONE;
    /// The monotonic time at which a viewer last unsubscribed. Without viewers, polling stops ten minutes later.
    private Duration lastViewerLeftAt = now().minus(History.RETENTION);
    /// Ends the loop of the watch's thread when set.
    private boolean isClosed;
    /// The monotonic time of the next periodic message that tells the dashboard's browsers how old their data is.
    private Duration nextTick = now();

    /// An input for the thread that watches the cluster for the dashboard, such as a viewer's subscription or a
    /// background thread's result.
    private sealed interface Message {
        /// Subscribes a dashboard's browser to cluster updates.
        ///
        /// @param key the identity of the subscription
        record Joined(Object key, Consumer<ObjectNode> viewer) implements Message {}

        /// Ends the viewer's subscription with the given key.
        record Left(Object key) implements Message {}

        /// Delivers a background thread's result to the [ClusterReader].
        record Reported(ClusterReader.Report report) implements Message {}

        /// Adds an event to the timeline that the cluster itself does not report.
        record ExternalEvent(Event event) implements Message {}

        /// Stops the watch's thread.
        record Closed() implements Message {}
    }

    /// Starts the watch's thread, which stays idle until the first subscription.
    ///
    /// @param managers the cluster's managers, of which any may respond; closed with this watch
    public ClusterWatch(ManagerSelector managers) {
        this(managers, History.CHANGE_CHARACTERS_MAX);
    }

    /// Starts a watch that keeps at most this many characters of JSON as the history for new viewers.
    public ClusterWatch(ManagerSelector managers, long historyCharactersMax) {
        this.history = new History(historyCharactersMax);
        this.managers = managers;
        this.reader = new ClusterReader(managers, report -> mailbox.add(new Message.Reported(report)), now());
        Thread _ = Thread.ofVirtual().name("cluster watch").start(this::run);
    }

    /// Subscribes a viewer to the messages `picture` and `history`, followed by `changes`, `event` and `fresh`, as
    /// described in docs/reference/play-api.md.
    ///
    /// @param viewer the callback, which runs on the watch's thread and must not block or change its argument
    /// @return the action that unsubscribes; a few more messages may follow
    public Runnable subscribe(Consumer<ObjectNode> viewer) {
        Object key = new Object();
        mailbox.add(new Message.Joined(key, viewer));
        return () -> mailbox.add(new Message.Left(key));
    }

    /// Starts reading the cluster before the first viewer arrives, so that the viewer need not wait for the
    /// cluster's lists.
    public void prepare() {
        subscribe(_ -> {}).run();
    }

    /// Adds an event to the time line that the cluster does not report, such as a fault caused by a user.
    public void addEvent(Event event) {
        mailbox.add(new Message.ExternalEvent(event));
    }

    @Override
    public void close() {
        mailbox.add(new Message.Closed());
    }

    /// Returns the monotonic clock's reading.
    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }

    /// Polls the cluster and handles queued messages until closed. Disconnects after a long time without viewers.
    private void run() {
        try {
            while (!isClosed) {
                if (shouldPoll()) {
                    step();
                } else {
                    reader.disconnect(now());
                    accept(mailbox.take());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            reader.disconnect(now());
            managers.close();
        }
    }

    /// Returns whether any browser is subscribed to this cluster.
    private boolean isWatched() {
        return !viewers.isEmpty();
    }

    /// Returns whether the cluster has a viewer, or had a viewer within the last ten minutes.
    private boolean shouldPoll() {
        return isWatched() || now().minus(lastViewerLeftAt).compareTo(History.RETENTION) < 0;
    }

    /// Runs one loop iteration: sends due requests, waits for queued messages, and publishes changes to the
    /// viewers.
    private void step() throws InterruptedException {
        Duration until = reader.step(now(), isWatched())
                .filter(next -> next.compareTo(nextTick) < 0)
                .orElse(nextTick);
        List<Message> messages = new ArrayList<>();
        Optional.ofNullable(mailbox.poll(until.minus(now()).toNanos(), TimeUnit.NANOSECONDS))
                .ifPresent(messages::add);
        mailbox.drainTo(messages);
        Optional<Duration> upToDateBefore = reader.upToDateAt();
        messages.forEach(this::accept);
        boolean hasResponse = messages.stream().anyMatch(ClusterWatch::isResponse);
        if (hasResponse || nextTick.compareTo(now()) <= 0) {
            publish(reader.snapshot(last, Instant.now()));
        }
        if (!upToDateBefore.equals(reader.upToDateAt()) || nextTick.compareTo(now()) <= 0) {
            broadcast(freshnessMessage());
            nextTick = now().plus(TICK);
        }
    }

    /// Returns whether a message carries the result of a request to a manager, and so may change the displayed
    /// state.
    private static boolean isResponse(Message message) {
        return message instanceof Message.Reported(ClusterReader.Report report)
                && !(report instanceof ClusterReader.Report.FromConnection from
                        && from.notification() instanceof ManagerConnection.Notification.Changed);
    }

    /// Handles a queued subscription change, read result, timeline event or close request.
    private void accept(Message message) {
        switch (message) {
            case Message.Joined(Object key, Consumer<ObjectNode> viewer) -> {
                viewers.put(key, viewer);
                if (!last.equals(ClusterObservation.NONE)) {
                    sendInitialState(viewer);
                }
            }
            case Message.Left(Object key) -> {
                viewers.remove(key);
                lastViewerLeftAt = now();
            }
            case Message.Reported(ClusterReader.Report report) -> reader.accept(report, now());
            case Message.ExternalEvent(Event event) -> publish(event);
            case Message.Closed() -> isClosed = true;
        }
    }

    /// Builds the browser message `fresh`, with the displayed state's age and the manager's latency in
    /// milliseconds.
    private ObjectNode freshnessMessage() {
        Duration now = now();
        ObjectNode fresh = JsonNodeFactory.instance.objectNode().putNull("age");
        reader.upToDateAt().ifPresent(at -> fresh.put("age", now.minus(at).toMillis()));
        return message("fresh", fresh.put("took", reader.latency().toMillis()).put("clock", now.toMillis()));
    }

    /// Sends all viewers the differences from the previous cluster state, with the resulting timeline events.
    private void publish(ClusterObservation snapshot) {
        if (snapshot.equals(last)) {
            return;
        }
        Instant at = Instant.now();
        ClusterObservation before = last;
        last = snapshot;
        if (before.equals(ClusterObservation.NONE)) {
            history.reset(snapshot.picture(), at);
            viewers.values().forEach(this::sendInitialState);
            return;
        }
        snapshot.picture().changesSince(before.picture(), at).ifPresent(changes -> {
            history.add(changes, at);
            broadcast(message("changes", changes));
        });
        if (before.picture().parts().isEmpty()) {
            return;
        }
        PictureChanges.of(before, snapshot, at).forEach(this::publish);
    }

    /// Adds a timeline event to the history, and sends the event to all viewers.
    private void publish(Event event) {
        history.add(event);
        broadcast(message("event", event.json()));
    }

    /// Sends a JSON message to every subscribed browser.
    private void broadcast(ObjectNode message) {
        viewers.values().forEach(viewer -> viewer.accept(message));
    }

    /// Sends a new viewer the full cluster state, the state's age, and the recent history.
    private void sendInitialState(Consumer<ObjectNode> viewer) {
        viewer.accept(freshnessMessage());
        viewer.accept(message("picture", last.picture().toJson(Instant.now())));
        viewer.accept(message("history", history.json()));
    }

    /// Wraps a body in a browser message, as a JSON object whose only key is the message type.
    private static ObjectNode message(String key, ObjectNode value) {
        ObjectNode message = JsonNodeFactory.instance.objectNode();
        message.set(key, value);
        return message;
    }
}
