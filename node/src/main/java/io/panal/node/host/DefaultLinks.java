package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `docker run --link` on the default network, which has no DNS: adds lines to the hosts file of the linking
/// container.
///
/// On users' networks a link is an additional name, see [EndpointSettings#links].
final class DefaultLinks {
    private static final int SHORT_ID = 12;

    private final ContainerLookup lookup;
    private final ContainerNetworks networks;

    DefaultLinks(ContainerLookup lookup, ContainerNetworks networks) {
        this.lookup = lookup;
        this.networks = networks;
    }

    /// @param target name or id of the other container
    private record Link(String target, String alias) {
        /// Reads `TARGET:ALIAS`, where the alias may be a path of names, or `TARGET`.
        static Link parse(String text) {
            String[] parts = text.split(":", 2);
            return new Link(parts[0], parts[parts.length - 1].replaceFirst("^.*/", ""));
        }

        boolean means(Container container) {
            return target.replaceFirst("^/", "").equals(container.plan().name())
                    || (target.length() >= SHORT_ID && container.id().startsWith(target));
        }
    }

    private static List<Link> of(ContainerDetails details) {
        boolean isOnDefault =
                details.networkMode().equals("default") || details.networkMode().equals(LocalNetwork.DEFAULT);
        return isOnDefault
                ? details.hostConfig().names().links().stream().map(Link::parse).toList()
                : List.of();
    }

    /// @throws ContainersException if a linked container does not exist
    void check(ContainerDetails details) throws ContainersException {
        for (Link link : of(details)) {
            try {
                Container _ = lookup.beside(link.target());
            } catch (ContainersException missing) {
                throw missing.within("could not get container for " + link.target());
            }
        }
    }

    /// @throws ContainersException unless all linked containers run on the default network
    void require(Container container) throws ContainersException {
        for (Link link : of(ContainerDetails.of(container))) {
            Container other = lookup.beside(link.target());
            String name = other.plan().name();
            if (!other.state().isRunning()) {
                throw ContainersException.invalid("Cannot link to a non running container: /%s AS /%s/%s"
                        .formatted(name, container.plan().name(), link.alias()));
            }
            if (address(other).isEmpty()) {
                throw ContainersException.invalid(
                        "Cannot link to /%s, as it does not belong to the default network".formatted(name));
            }
        }
    }

    /// Returns lines `address name...` in dockerd's format; none for a container that has ended meanwhile.
    List<String> lines(Container container) throws ContainersException {
        List<String> lines = new ArrayList<>();
        for (Link link : of(ContainerDetails.of(container))) {
            Container other = lookup.beside(link.target());
            String name = other.plan().name();
            String own = link.alias().equals(name) ? "" : " " + name;
            address(other)
                    .ifPresent(address -> lines.add("%s %s %s%s"
                            .formatted(
                                    address,
                                    link.alias(),
                                    other.plan().host().names().hostname(),
                                    own)));
        }
        return lines;
    }

    private Optional<String> address(Container container) {
        String network = networks.local()
                .find(LocalNetwork.DEFAULT)
                .map(LocalNetwork::id)
                .orElse("");
        return networks.endpoints(container).stream()
                .filter(endpoint -> endpoint.networkId().equals(network))
                .map(Sandbox.Endpoint::addressCidr)
                .map(cidr -> cidr.replaceFirst("/.*", ""))
                .findFirst();
    }

    /// Returns running containers that link to this one.
    List<Container> leadingTo(Container container) {
        return lookup.all().stream()
                .filter(each -> each.state().isRunning())
                .filter(each -> of(ContainerDetails.of(each)).stream().anyMatch(link -> link.means(container)))
                .toList();
    }
}
