package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import java.util.List;
import java.util.Optional;

/// Finds a container by its id, its name or the beginning of its id.
public final class ContainerLookup {
    private final Containers containers;

    public ContainerLookup(Containers containers) {
        this.containers = containers;
    }

    List<Container> all() {
        return containers.list();
    }

    /// Finds a container by its whole id or name.
    public Optional<Container> find(String name) {
        return containers.find(name).or(() -> containers.findByName(name));
    }

    /// Whether a name, an id or the beginning of an id is that of a container on this host.
    public boolean has(String name) {
        return find(name).isPresent()
                || containers.list().stream()
                        .anyMatch(container -> container.id().startsWith(name));
    }

    /// @throws ContainersException if there is none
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

    /// Finds a container with which another one is to share something.
    ///
    /// @throws ContainersException as invalid if there is none: after a 404 Docker's client assumes that the image
    ///   is missing, and pulls it
    Container requireReferenced(String name) throws ContainersException {
        try {
            return require(name);
        } catch (ContainersException missing) {
            throw ContainersException.invalid(missing.text());
        }
    }
}
