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
    /// The longest interval between the messages that give viewers the age of the displayed state.
    private static final Duration TICK = Duration.ofSeconds(1);

    private final ManagerSelector managers;
    private final BlockingQueue<Message> mailbox = new LinkedBlockingQueue<>();

    // Only the watch's own thread uses these fields.
    private final Map<Object, Consumer<ObjectNode>> viewers = new LinkedHashMap<>();
    private final History history = new History();
    private final ClusterReader reader;
    private ClusterObservation last = ClusterObservation.NONE;
    private Duration lastViewerLeftAt = now().minus(History.RETENTION);
    private boolean isClosed;
    private Duration nextTick = now();

    /// A message in the mailbox of the watch's thread.
    private sealed interface Message {
        /// Subscribes a viewer.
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

    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }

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

    private boolean isWatched() {
        return !viewers.isEmpty();
    }

    private boolean shouldPoll() {
        return isWatched() || now().minus(lastViewerLeftAt).compareTo(History.RETENTION) < 0;
    }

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

    private static boolean isResponse(Message message) {
        return message instanceof Message.Reported(ClusterReader.Report report)
                && !(report instanceof ClusterReader.Report.FromConnection from
                        && from.notification() instanceof ManagerConnection.Notification.Changed);
    }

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

    private ObjectNode freshnessMessage() {
        Duration now = now();
        ObjectNode fresh = JsonNodeFactory.instance.objectNode().putNull("age");
        reader.upToDateAt().ifPresent(at -> fresh.put("age", now.minus(at).toMillis()));
        return message("fresh", fresh.put("took", reader.latency().toMillis()).put("clock", now.toMillis()));
    }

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

    private void publish(Event event) {
        history.add(event);
        broadcast(message("event", event.json()));
    }

    private void broadcast(ObjectNode message) {
        viewers.values().forEach(viewer -> viewer.accept(message));
    }

    private void sendInitialState(Consumer<ObjectNode> viewer) {
        viewer.accept(freshnessMessage());
        viewer.accept(message("picture", last.picture().toJson(Instant.now())));
        viewer.accept(message("history", history.json()));
    }

    private static ObjectNode message(String key, ObjectNode value) {
        ObjectNode message = JsonNodeFactory.instance.objectNode();
        message.set(key, value);
        return message;
    }
}
