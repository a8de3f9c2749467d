package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Indexes this daemon's containers by ID and by name, and reserves names.
final class TrackedContainers {
    private final Map<String, TrackedContainer> byId = new ConcurrentHashMap<>();
    /// The container ID for each name, including names reserved for containers that are being created.
    private final Map<String, String> idsByName = new ConcurrentHashMap<>();

    /// Registers a container under both ID and name.
    void add(TrackedContainer container) {
        byId.put(container.id(), container);
        idsByName.put(container.plan().name(), container.id());
    }

    /// Unregisters a container, and frees the name.
    void remove(TrackedContainer container) {
        byId.remove(container.id());
        releaseName(container.plan().name(), container.id());
    }

    /// Reserves the first free name of a sequence for a new container.
    String claimAny(Iterator<String> names, String id) {
        String name = names.next();
        while (idsByName.putIfAbsent(name, id) != null) {
            name = names.next();
        }
        return name;
    }

    /// Reserves a name for a container. Idempotent for the same container.
    ///
    /// @throws ContainersException CONFLICT if another container has the name
    void claim(String name, String id) throws ContainersException {
        var holder = idsByName.putIfAbsent(name, id);
        if (holder != null && !holder.equals(id)) {
            throw ContainersException.conflict(
                    "Conflict. The container name \"/%s\" is already in use by container \"%s\". You have to remove (or rename) that container to be able to reuse that name."
                            .formatted(name, holder));
        }
    }

    /// Frees a container name, but only if the container `id` holds the name.
    void releaseName(String name, String id) {
        idsByName.remove(name, id);
    }

    /// Returns a snapshot of all containers on this host, running or not.
    Collection<TrackedContainer> all() {
        return List.copyOf(byId.values());
    }

    /// Looks up a container by full ID. A prefix does not match.
    Optional<TrackedContainer> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    Optional<TrackedContainer> findByName(String name) {
        return Optional.ofNullable(idsByName.get(name)).flatMap(this::find);
    }

    /// Returns the container with this full ID, or throws "No such container".
    TrackedContainer require(String id) throws ContainersException {
        return find(id).orElseThrow(() -> missing(id));
    }

    /// Returns the container with this full ID, or throws if the container is missing or stopped.
    TrackedContainer requireRunning(String id) throws ContainersException {
        var container = require(id);
        if (!container.state().isRunning()) {
            throw notRunning(id);
        }
        return container;
    }

    /// Creates Docker's error "No such container".
    static ContainersException missing(String id) {
        return ContainersException.missing("No such container: " + id);
    }

    /// Creates the conflict error for a request that needs a running container.
    static ContainersException notRunning(String id) {
        return ContainersException.conflict("container %s is not running".formatted(id));
    }
}
