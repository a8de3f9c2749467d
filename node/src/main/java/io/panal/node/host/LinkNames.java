package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.core.host.HostConfig;
import io.panal.network.local.LocalNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A link on the default network gives a container another name: `/web/db` is the one that `web` knows as `db`.
public final class LinkNames {
    private final ContainerLookup lookup;

    public LinkNames(ContainerLookup lookup) {
        this.lookup = lookup;
    }

    /// @param target the other container: any name in a request, its id once it is stored
    record Link(String target, String alias) {
        static List<Link> of(HostConfig host) {
            return List.of("", "default", LocalNetwork.DEFAULT)
                            .contains(host.namespaces().networkMode())
                    ? host.names().links().stream().map(Link::parse).toList()
                    : List.of();
        }

        /// Reads `TARGET:ALIAS`, where the alias may be a path of names, or `TARGET`.
        private static Link parse(String text) {
            String[] parts = text.split(":", 2);
            return new Link(parts[0], lastSegment(parts[parts.length - 1]));
        }

        String text() {
            return target + ":" + alias;
        }
    }

    record ResolvedLink(Container other, String alias) {}

    private static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /// A link ends when its target is removed.
    List<ResolvedLink> linksOf(Container container) {
        return Link.of(ContainerDetails.of(container).hostConfig()).stream()
                .flatMap(link -> lookup.find(link.target()).map(other -> new ResolvedLink(other, link.alias())).stream())
                .toList();
    }

    static String name(Container container, ResolvedLink link) {
        return "/%s/%s".formatted(container.plan().name(), link.alias());
    }

    /// A container's links as `inspect` shows them; empty if it never had any on the default network.
    public Optional<List<String>> formatLinks(Container container) {
        return Link.of(ContainerDetails.of(container).hostConfig()).isEmpty()
                ? Optional.empty()
                : Optional.of(linksOf(container).stream()
                        .map(link -> "/%s:%s".formatted(link.other().plan().name(), name(container, link)))
                        .toList());
    }

    /// The names that these containers give to others, by the others' ids.
    public Map<String, List<String>> namesByTargetId(List<Container> containers) {
        Map<String, List<String>> names = new HashMap<>();
        for (Container container : containers) {
            for (ResolvedLink link : linksOf(container)) {
                names.computeIfAbsent(link.other().id(), _ -> new ArrayList<>()).add(name(container, link));
            }
        }
        return names;
    }

    /// Whether a name has the form of a link's.
    public static boolean isLink(String name) {
        return name.lastIndexOf('/') > 0;
    }

    /// The name of the container that has a link.
    static String owner(String name) {
        return name.substring(0, name.lastIndexOf('/')).replaceFirst("^/", "");
    }

    /// A container's stored links but the one with this name.
    static List<String> linksWithout(ContainerDetails details, String name) {
        return Link.of(details.hostConfig()).stream()
                .filter(link -> !link.alias().equals(lastSegment(name)))
                .map(Link::text)
                .toList();
    }

    /// As [ContainerLookup#require], and also by a link's name.
    public Container require(String name) throws ContainersException {
        Optional<Container> linked = isLink(name)
                ? lookup.find(owner(name)).stream()
                        .flatMap(owner -> linksOf(owner).stream())
                        .filter(link -> link.alias().equals(lastSegment(name)))
                        .map(ResolvedLink::other)
                        .findFirst()
                : Optional.empty();
        return linked.isPresent() ? linked.get() : lookup.require(name);
    }
}
