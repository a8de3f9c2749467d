package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import java.util.List;
import java.util.Optional;

/// Finds a container of this host by ID, name or ID prefix.
public final class ContainerLookup {
    private final Containers containers;

    /// Creates a lookup over this host's containers.
    public ContainerLookup(Containers containers) {
        this.containers = containers;
    }

    /// Returns all containers on this host, including stopped containers.
    List<Container> all() {
        return containers.list();
    }

    /// Finds a container by full ID or name. An ID prefix does not match.
    public Optional<Container> find(String name) {
        return containers.find(name).or(() -> containers.findByName(name));
    }

    /// Returns whether a container on this host has this name, ID or ID prefix.
    public boolean has(String name) {
        return find(name).isPresent()
                || containers.list().stream()
                        .anyMatch(container -> container.id().startsWith(name));
    }

    /// Returns the container with this name, ID or ID prefix. A leading slash is ignored.
    ///
    /// @throws ContainersException if no container matches, or if the prefix is ambiguous
    public Container require(String name) throws ContainersException {
        String plain = name.startsWith("/") ? name.substring(1) : name;
        Optional<Container> local = find(plain);
        if (local.isPresent()) {
            return local.get();
        }
        List<Container> prefixMatches = plain.isEmpty()
                ? List.of()
                : containers.list().stream()
                        .filter(container -> container.id().startsWith(plain))
                        .toList();
        if (prefixMatches.size() > 1) {
            throw ContainersException.invalid("Multiple IDs found with provided prefix: " + plain);
        }
        if (prefixMatches.isEmpty()) {
            throw ContainersException.missing("No such container: " + plain);
        }
        return prefixMatches.getFirst();
    }

    /// Returns a container that another container's request refers to, for example to share a namespace or
    /// volumes.
    ///
    /// @throws ContainersException as invalid if there is no such container, because after a 404 Docker's client
    ///     assumes a missing image and pulls
    Container requireReferenced(String name) throws ContainersException {
        try {
            return require(name);
        } catch (ContainersException missing) {
            throw ContainersException.invalid(missing.text());
        }
    }
}
