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
    private final Map<String, String> idsByName = new ConcurrentHashMap<>();

    void add(TrackedContainer container) {
        byId.put(container.id(), container);
        idsByName.put(container.plan().name(), container.id());
    }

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

    void releaseName(String name, String id) {
        idsByName.remove(name, id);
    }

    Collection<TrackedContainer> all() {
        return List.copyOf(byId.values());
    }

    Optional<TrackedContainer> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    Optional<TrackedContainer> findByName(String name) {
        return Optional.ofNullable(idsByName.get(name)).flatMap(this::find);
    }

    TrackedContainer require(String id) throws ContainersException {
        return find(id).orElseThrow(() -> missing(id));
    }

    TrackedContainer requireRunning(String id) throws ContainersException {
        var container = require(id);
        if (!container.state().isRunning()) {
            throw notRunning(id);
        }
        return container;
    }

    static ContainersException missing(String id) {
        return ContainersException.missing("No such container: " + id);
    }

    static ContainersException notRunning(String id) {
        return ContainersException.conflict("container %s is not running".formatted(id));
    }
}
