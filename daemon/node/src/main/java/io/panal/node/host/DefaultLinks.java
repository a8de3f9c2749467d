package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetwork;
import io.panal.node.host.LinkNames.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Implements `docker run --link` on the default network, which has no DNS, with lines in the linking container's
/// `/etc/hosts`.
///
/// On user-defined networks, a link is an additional DNS name, see [EndpointSettings#links].
final class DefaultLinks {

    /// Resolves the target containers of `--link`.
    private final ContainerLookup lookup;
    /// Supplies the IP addresses of containers named in `--link`.
    private final ContainerNetworks networks;

    DefaultLinks(ContainerLookup lookup, ContainerNetworks networks) {
        this.lookup = lookup;
        this.networks = networks;
    }

    /// Replaces the container names in a request's links by IDs, so that a link survives a rename.
    ///
    /// @throws ContainersException if a linked container does not exist, or uses the host's network
    List<String> resolveToIds(HostConfig host) throws ContainersException {
        List<String> links = new ArrayList<>();
        for (Link link : Link.of(host)) {
            Container other;
            try {
                other = lookup.requireReferenced(link.target());
            } catch (ContainersException missing) {
                throw missing.withContext("could not get container for " + link.target());
            }
            if (ContainerDetails.of(other).networkMode().equals("host")) {
                throw ContainersException.invalid(
                        "conflicting options: host type networking can't be used with links. This would result in undefined behavior");
            }
            links.add(new Link(other.id(), link.alias()).text());
        }
        return links.isEmpty() ? host.names().links() : links;
    }

    /// Verifies that all containers that a container links to are running on the default network.
    ///
    /// @throws ContainersException otherwise
    void requireTargetsRunning(Container container) throws ContainersException {
        for (LinkNames.ResolvedLink link : new LinkNames(lookup).linksOf(container)) {
            Container other = link.other();
            String name = other.plan().name();
            if (!other.state().isRunning()) {
                throw ContainersException.invalid("Cannot link to a non running container: /%s AS /%s/%s"
                        .formatted(name, container.plan().name(), link.alias()));
            }
            if (defaultNetworkAddress(other).isEmpty()) {
                throw ContainersException.invalid(
                        "Cannot link to /%s, as it does not belong to the default network".formatted(name));
            }
        }
    }

    /// Returns the `/etc/hosts` lines `address name...` for a container's links, in dockerd's format. A target
    /// that has exited meanwhile is skipped.
    List<String> hostsLines(Container container) {
        List<String> lines = new ArrayList<>();
        for (LinkNames.ResolvedLink link : new LinkNames(lookup).linksOf(container)) {
            Container other = link.other();
            String name = other.plan().name();
            String suffix = link.alias().equals(name) ? "" : " " + name;
            defaultNetworkAddress(other)
                    .ifPresent(address -> lines.add("%s %s %s%s"
                            .formatted(
                                    address,
                                    link.alias(),
                                    other.plan().host().names().hostname(),
                                    suffix)));
        }
        return lines;
    }

    /// Returns a container's IP address on the default bridge; empty if not attached.
    Optional<String> defaultNetworkAddress(Container container) {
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

    /// Returns the running containers that have a link to the given container.
    List<Container> containersLinkingTo(Container container) {
        return lookup.all().stream()
                .filter(candidate -> candidate.state().isRunning())
                .filter(candidate -> Link.of(ContainerDetails.of(candidate).hostConfig()).stream()
                        .anyMatch(link -> link.target().equals(container.id())))
                .toList();
    }
}
