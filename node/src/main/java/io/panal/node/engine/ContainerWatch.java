package io.panal.node.engine;

import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.containers.lifecycle.ContainerListener;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.Volumes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Publishes containers' events in the order in which they happened, and removes containers created with `--rm` when
/// they end.
///
/// Create this before [Containers], to which it listens; events wait until the engine has started.
public final class ContainerWatch implements ContainerListener {
    private static final Logger LOG = System.getLogger(ContainerWatch.class.getName());

    private final EventFeed feed;
    private final ConnectEvents connections;
    private final BlockingQueue<Queued> queue = new LinkedBlockingQueue<>();
    private volatile Consumer<Runnable> afterEvents = Runnable::run;
    /// Containers as they were at their last event; used only on the watching thread.
    private final Map<String, Container> seen = new HashMap<>();

    /// Containers that will be started again right after their end, with the number of callers that do so.
    private final Map<String, Integer> restarting = new ConcurrentHashMap<>();

    /// While this is open, the container's end does not remove it.
    interface Restart extends AutoCloseable {
        @Override
        void close();
    }

    private sealed interface Queued {
        record Happened(ContainerEvent event) implements Queued {}

        record Action(EngineEvent event) implements Queued {}

        record Left(String container) implements Queued {}
    }

    public ContainerWatch(EventFeed feed) {
        this.feed = feed;
        this.connections = new ConnectEvents(feed);
    }

    @Override
    public void happened(ContainerEvent event) {
        queue.add(new Queued.Happened(event));
    }

    /// Prevents the removal of a container and its networks at its end.
    Restart keep(String id) {
        restarting.merge(id, 1, Integer::sum);
        return () -> {
            restarting.merge(id, -1, Integer::sum);
            restarting.remove(id, 0);
        };
    }

    /// From now on, events published for a container come after those that it has caused so far.
    void follow(Containers containers) {
        afterEvents = containers::inTurn;
    }

    /// Publishes events until interrupted.
    void run(Containers containers, ContainerNetworks networks, ContainerVolumes volumes, ContainerRestarts restarts) {
        try {
            for (Container container : containers.list()) {
                seen.put(container.id(), container);
                if (container.state().isRunning()) {
                    connections.register(container, networks.local());
                } else if (container.state() instanceof ContainerState.Exited) {
                    // The former daemon may have seen the container's end without handling it.
                    end(containers, networks, volumes, container);
                }
            }
            while (true) {
                switch (queue.take()) {
                    case Queued.Happened(ContainerEvent event) ->
                        handle(event, containers, networks, volumes, restarts);
                    case Queued.Action(EngineEvent event) -> {
                        feed.publish(event);
                        connections.published(event);
                    }
                    case Queued.Left(String container) -> connections.ended(container, Instant.now());
                }
            }
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    private void handle(
            ContainerEvent event,
            Containers containers,
            ContainerNetworks networks,
            ContainerVolumes volumes,
            ContainerRestarts restarts) {
        Optional<Container> now = containers.find(event.id());
        if (event instanceof ContainerEvent.Exited) {
            // A client that receives the event may ask at once whether the container will be restarted.
            now.filter(container -> !ContainerDetails.of(container).isAutoRemoved())
                    .ifPresent(restarts::ended);
        }
        now.or(() -> last(event)).ifPresent(container -> {
            seen.put(container.id(), container);
            publish(event, container);
        });
        if (event instanceof ContainerEvent.Exited && now.isPresent()) {
            end(containers, networks, volumes, now.get());
        }
    }

    /// The last known state of a container that no longer exists.
    private Optional<Container> last(ContainerEvent event) {
        return event instanceof ContainerEvent.Removed removed
                ? Optional.of(removed.container())
                : Optional.ofNullable(seen.get(event.id()));
    }

    private void publish(ContainerEvent event, Container container) {
        switch (event) {
            case ContainerEvent.Created created -> publish(container, "create", Map.of(), created.at());
            case ContainerEvent.Started started -> {
                connections.started(container, started.at());
                publishMounts(container, "mount", started.at());
                publish(container, "start", Map.of(), started.at());
            }
            case ContainerEvent.Exited exited -> {
                publish(container, "die", exitAttributes(container, exited), exited.at());
                connections.ended(container.id(), exited.at());
                publishMounts(container, "unmount", exited.at());
            }
            case ContainerEvent.Signalled signalled ->
                publish(container, "kill", Map.of("signal", String.valueOf(signalled.signal())), signalled.at());
            case ContainerEvent.Stopped stopped -> publish(container, "stop", Map.of(), stopped.at());
            case ContainerEvent.Removed removed -> {
                publish(container, "destroy", Map.of(), removed.at());
                connections.ended(container.id(), removed.at());
                seen.remove(container.id());
            }
            case ContainerEvent.OutOfMemory memory -> publish(container, "oom", Map.of(), memory.at());
            case ContainerEvent.Paused paused -> publish(container, "pause", Map.of(), paused.at());
            case ContainerEvent.HealthChanged changed ->
                publish(container, "health_status: " + changed.status().word(), Map.of(), changed.at());
            case ContainerEvent.Resumed resumed -> publish(container, "unpause", Map.of(), resumed.at());
        }
    }

    private static Map<String, String> exitAttributes(Container container, ContainerEvent.Exited exited) {
        Map<String, String> words = new TreeMap<>(Map.of("exitCode", String.valueOf(exited.code())));
        if (container.state() instanceof ContainerState.Exited ended) {
            words.put(
                    "execDuration",
                    String.valueOf(Duration.between(ended.startedAt(), ended.finishedAt())
                            .toSeconds()));
        }
        return words;
    }

    private void publishMounts(Container container, String action, Instant at) {
        for (MountPlan mount : container.plan().mounts()) {
            if (mount instanceof MountPlan.Volume volume) {
                Map<String, String> attributes = new TreeMap<>(Map.of("container", container.id(), "driver", "local"));
                if (action.equals("mount")) {
                    attributes.put("destination", volume.target());
                    attributes.put("propagation", "");
                    attributes.put("read/write", String.valueOf(!volume.readOnly()));
                }
                feed.publishLocal("volume", action, Volumes.nameOf(Path.of(volume.source())), attributes, at);
            }
        }
    }

    private void publish(Container container, String action, Map<String, String> further, Instant at) {
        feed.publish(event(container, action, further, at));
    }

    private static EngineEvent event(Container container, String action, Map<String, String> further, Instant at) {
        Map<String, String> attributes = new TreeMap<>(container.plan().labels());
        attributes.put("image", ContainerDetails.image(container));
        attributes.put("name", container.plan().name());
        attributes.putAll(further);
        return new EngineEvent("container", action, container.id(), attributes, "local", at);
    }

    private void publishLater(Queued last) {
        afterEvents.accept(() -> queue.add(last));
    }

    /// Publishes an action on a container, after all its earlier events.
    void publishLater(Container container, String action, Map<String, String> further, Instant at) {
        publishLater(new Queued.Action(event(container, action, further, at)));
    }

    /// Publishes a prune event, after all earlier events of containers.
    void publishPruned(String type, long bytes) {
        publishLater(new Queued.Action(EngineEvent.pruned(type, bytes)));
    }

    /// Publishes that a container joined or left a network.
    void publishNetwork(ConnectEvents.Joined network, String action, String container) {
        publishLater(new Queued.Action(ConnectEvents.event(network, action, container, Instant.now())));
    }

    /// Publishes that a container that failed to start has left its networks.
    void publishLeft(String container) {
        publishLater(new Queued.Left(container));
    }

    private void end(Containers containers, ContainerNetworks networks, ContainerVolumes volumes, Container container) {
        ContainerDetails details = ContainerDetails.of(container);
        if (!details.isOfUser()) {
            return;
        }
        ReentrantLock lock = networks.lock(container.id());
        lock.lock();
        try {
            boolean runsAgain = containers
                    .find(container.id())
                    .filter(now -> now.state().isRunning())
                    .isPresent();
            if (runsAgain || restarting.containsKey(container.id())) {
                return;
            }
            networks.detach(container.id());
            if (details.isAutoRemoved()) {
                containers.remove(container.id(), true);
                volumes.removeUnnamed(container, containers.list());
            }
        } catch (IOException failure) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not clean up the container id=%s reason=%s"
                            .formatted(container.id(), failure.getMessage()));
        } finally {
            lock.unlock();
        }
    }
}
