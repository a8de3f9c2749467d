package io.panal.node.host;

import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.containers.lifecycle.ContainerListener;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.Volumes;
import io.panal.network.local.LocalNetworks;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Publishes the Docker events of containers, in order of occurrence.
///
/// Create this listener before [Containers]. The work runs on the listener thread, and never blocks.
public final class ContainerEventPublisher implements ContainerListener {
    /// Delivers the events to the clients of `docker events`.
    private final EventFeed feed;
    /// Tracks each container's networks, in order to publish `disconnect` events on exit.
    private final ConnectEvents connections;
    /// Runs an action after the container events that are already queued.
    private volatile Consumer<Runnable> afterEvents = Runnable::run;

    /// Creates a container listener that publishes to `feed`.
    public ContainerEventPublisher(EventFeed feed) {
        this.feed = feed;
        this.connections = new ConnectEvents(feed);
    }

    /// Returns the event stream behind `docker events`.
    EventFeed feed() {
        return feed;
    }

    /// Routes all later events through the container listener thread, which preserves the event order. Also
    /// records the networks of the running containers.
    public void start(Containers containers, LocalNetworks networks) {
        afterEvents = containers::runOnListenerThread;
        containers.runOnListenerThread(() -> containers.list().stream()
                .filter(container -> container.state().isRunning())
                .forEach(container -> connections.register(container, networks)));
    }

    @Override
    public void onEvent(ContainerEvent event, Container container) {
        switch (event) {
            case ContainerEvent.Created created -> publish(container, "create", Map.of(), created.at());
            case ContainerEvent.Started started -> {
                connections.onContainerStarted(container, started.at());
                publishMounts(container, "mount", started.at());
                publish(container, "start", Map.of(), started.at());
            }
            case ContainerEvent.Exited exited -> {
                publish(container, "die", exitAttributes(container, exited), exited.at());
                connections.publishDisconnects(container.id(), exited.at());
                publishMounts(container, "unmount", exited.at());
            }
            case ContainerEvent.Signalled signalled ->
                publish(container, "kill", Map.of("signal", String.valueOf(signalled.signal())), signalled.at());
            case ContainerEvent.Stopped stopped -> publish(container, "stop", Map.of(), stopped.at());
            case ContainerEvent.Removed removed -> {
                publish(container, "destroy", Map.of(), removed.at());
                connections.publishDisconnects(container.id(), removed.at());
            }
            case ContainerEvent.OutOfMemory memory -> publish(container, "oom", Map.of(), memory.at());
            case ContainerEvent.Paused paused -> publish(container, "pause", Map.of(), paused.at());
            case ContainerEvent.HealthChanged changed ->
                publish(container, "health_status: " + changed.status().apiName(), Map.of(), changed.at());
            case ContainerEvent.Resumed resumed -> publish(container, "unpause", Map.of(), resumed.at());
        }
    }

    /// Returns the exit code and the run time in seconds, for a container's `die` event.
    private static Map<String, String> exitAttributes(Container container, ContainerEvent.Exited exited) {
        Map<String, String> attributes = new TreeMap<>(Map.of("exitCode", String.valueOf(exited.code())));
        if (container.state() instanceof ContainerState.Exited ended) {
            attributes.put(
                    "execDuration",
                    String.valueOf(Duration.between(ended.startedAt(), ended.finishedAt())
                            .toSeconds()));
        }
        return attributes;
    }

    /// Publishes a `mount` or `unmount` event for each volume of a container.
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

    /// Publishes a container event immediately, from the listener thread.
    private void publish(Container container, String action, Map<String, String> extraAttributes, Instant at) {
        feed.publish(event(container, action, extraAttributes, at));
    }

    /// Builds a Docker container event with the container's image, name and labels.
    private static EngineEvent event(
            Container container, String action, Map<String, String> extraAttributes, Instant at) {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put("image", ContainerDetails.image(container));
        attributes.put("name", container.plan().name());
        attributes.putAll(extraAttributes);
        return new EngineEvent(
                "container",
                action,
                container.id(),
                attributes,
                container.plan().labels(),
                "local",
                at,
                "");
    }

    /// Queues an event behind the pending container events, to preserve the order.
    private void publishLater(EngineEvent event) {
        afterEvents.accept(() -> {
            feed.publish(event);
            connections.onEventPublished(event);
        });
    }

    /// Publishes an event for an action on a container, after all earlier events of the container.
    public void publishLater(Container container, String action, Map<String, String> extraAttributes, Instant at) {
        publishLater(event(container, action, extraAttributes, at));
    }

    /// Publishes a prune event, after all earlier container events.
    ///
    /// @param bytes the reclaimed disk space
    public void publishPruned(String type, long bytes) {
        publishLater(EngineEvent.ofPrune(type, bytes));
    }

    /// Publishes the event that a container has joined or left a network.
    ///
    /// @param action the word `connect` or `disconnect`
    public void publishNetwork(ConnectEvents.ConnectedNetwork network, String action, String container) {
        publishLater(ConnectEvents.event(network, action, container, Instant.now()));
    }

    /// Publishes `disconnect` events for the networks that a container was still on, for example after a failed
    /// start.
    void publishDisconnects(String container) {
        afterEvents.accept(() -> connections.publishDisconnects(container, Instant.now()));
    }
}
