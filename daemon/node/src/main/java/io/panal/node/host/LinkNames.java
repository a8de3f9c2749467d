package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.network.local.LocalNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Resolves the additional container names that `--link` creates on the default network: `/web/db` is the
/// container that `web` links to as `db`.
public final class LinkNames {
    /// Resolves the containers involved in a `--link`.
    private final ContainerLookup lookup;

    /// Creates a resolver that finds the targets of links through `lookup`.
    public LinkNames(ContainerLookup lookup) {
        this.lookup = lookup;
    }

    /// A parsed `--link TARGET:ALIAS` option.
    ///
    /// @param target the linked container: any name in a request, and the ID once stored
    record Link(String target, String alias) {
        /// Parses a container's `--link` options; empty unless the container uses the default bridge.
        static List<Link> of(HostConfig host) {
            return List.of("", "default", LocalNetwork.DEFAULT)
                            .contains(host.namespaces().networkMode())
                    ? host.names().links().stream().map(Link::parse).toList()
                    : List.of();
        }

        /// Parses `TARGET` or `TARGET:ALIAS`, where the alias may be a path of names.
        private static Link parse(String text) {
            String[] parts = text.split(":", 2);
            return new Link(parts[0], lastSegment(parts[parts.length - 1]));
        }

        /// Formats the link as `target:alias`.
        String text() {
            return target + ":" + alias;
        }
    }

    /// A link whose target has been resolved to an existing container.
    record ResolvedLink(Container other, String alias) {}

    private static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /// Returns a container's links, without links whose target has been removed.
    List<ResolvedLink> linksOf(Container container) {
        return Link.of(ContainerDetails.of(container).hostConfig()).stream()
                .flatMap(
                        link -> lookup.find(link.target()).map(other -> new ResolvedLink(other, link.alias())).stream())
                .toList();
    }

    /// Returns the name of a `--link`, in the form `/container/alias`.
    static String name(Container container, ResolvedLink link) {
        return "/%s/%s".formatted(container.plan().name(), link.alias());
    }

    /// Returns a container's links in the format of `inspect`; empty if the container never had links on the
    /// default network.
    public Optional<List<String>> formatLinks(Container container) {
        return Link.of(ContainerDetails.of(container).hostConfig()).isEmpty()
                ? Optional.empty()
                : Optional.of(linksOf(container).stream()
                        .map(link -> "/%s:%s".formatted(link.other().plan().name(), name(container, link)))
                        .toList());
    }

    /// Returns the link names, such as `/web/db`, that these containers create, by the ID of the linked container.
    public Map<String, List<String>> namesByTargetId(List<Container> containers) {
        Map<String, List<String>> names = new HashMap<>();
        for (Container container : containers) {
            for (ResolvedLink link : linksOf(container)) {
                names.computeIfAbsent(link.other().id(), _ -> new ArrayList<>()).add(name(container, link));
            }
        }
        return names;
    }

    /// Returns whether a name has the form of a link name, `container/alias`.
    public static boolean isLink(String name) {
        return name.lastIndexOf('/') > 0;
    }

    /// Returns the linking container's part of a link name: `web` for `/web/db`.
    static String owner(String name) {
        return name.substring(0, name.lastIndexOf('/')).replaceFirst("^/", "");
    }

    /// Returns a container's stored links, except for the link with this name.
    static List<String> linksWithout(ContainerDetails details, String name) {
        return Link.of(details.hostConfig()).stream()
                .filter(link -> !link.alias().equals(lastSegment(name)))
                .map(Link::text)
                .toList();
    }

    /// Finds a container by a `--link` name such as `/web/db`. Other names are resolved by
    /// [ContainerLookup#require].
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
