package io.panal.core.manager.allocator;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Resolves the networks to which services and tasks must be attached.
public final class Attachments {
    private Attachments() {}

    /// Returns the networks that a service's tasks must join: the networks in the spec, and the ingress network if
    /// the service publishes an ingress port or the proxies must reach the service.
    public static List<Id<Network>> desiredBy(Service service, View view) {
        List<Id<Network>> desired = new ArrayList<>(namedBy(service.spec(), view));
        if (!service.spec().ingressPorts().isEmpty()
                || !Routes.of(service.spec(), view).isEmpty()
                || (!Routes.authPorts(service.spec(), view).isEmpty() && !usesHostNetwork(service.spec(), view))) {
            ingress(view).map(Network::id).filter(id -> !desired.contains(id)).ifPresent(desired::addFirst);
        }
        return desired;
    }

    /// Returns true if the service's spec names a network with the `host` driver.
    public static boolean usesHostNetwork(ServiceSpec spec, View view) {
        return spec.desiredNetworks().stream()
                .flatMap(desired -> resolve(desired.target(), view).stream())
                .anyMatch(network -> network.spec().driver().equals("host"));
    }

    /// Returns the name or ID of the first network in the service's spec that does not exist.
    static Optional<String> findMissing(ServiceSpec spec, View view) {
        return spec.desiredNetworks().stream()
                .map(TaskSpec.NetworkTarget::target)
                .filter(target -> resolve(target, view).isEmpty())
                .findFirst();
    }

    /// Returns the IDs of the existing networks that the service's spec names, without duplicates.
    public static List<Id<Network>> namedBy(ServiceSpec spec, View view) {
        if (spec.desiredNetworks().isEmpty()) {
            return List.of();
        }
        return spec.desiredNetworks().stream()
                .flatMap(target -> resolve(target.target(), view).stream())
                .map(Network::id)
                .distinct()
                .toList();
    }

    /// Finds a network by ID or name: `service create` sends IDs, and `stack deploy` sends names.
    public static Optional<Network> resolve(String target, View view) {
        return target.isEmpty()
                ? Optional.empty()
                : view.networks()
                        .find(new Id<>(target))
                        .filter(network -> !network.departing())
                        .or(() -> view.networkNamed(target));
    }

    /// Returns the swarm's ingress network, which carries the traffic to published ports, if the network exists.
    public static Optional<Network> ingress(View view) {
        return view.ingress();
    }

    /// Returns true if the ID belongs to an ingress network that has not been removed.
    public static boolean isIngress(Id<Network> id, View view) {
        return view.networks()
                .find(id)
                .filter(network -> network.spec().ingress() && !network.departing())
                .isPresent();
    }

    /// Returns true if the network exists and is local to each node, like `host` or `bridge`. See
    /// [Network#isNodeLocal()].
    public static boolean isNodeLocal(Id<Network> id, View view) {
        return view.networks().find(id).filter(Network::isNodeLocal).isPresent();
    }

    /// Returns true if the service is load-balanced through virtual IPs, that is, the endpoint mode is not
    /// `dnsrr`.
    public static boolean hasVirtualIps(ServiceSpec spec) {
        return spec.endpointSpec()
                .map(ServiceSpec.EndpointSpec::mode)
                .filter("dnsrr"::equals)
                .isEmpty();
    }

    /// Returns the DNS aliases that the spec gives the service's tasks in a network.
    public static List<String> aliases(ServiceSpec spec, Network network) {
        return spec.desiredNetworks().stream()
                .filter(target -> target.target().equals(network.id().value())
                        || target.target().equals(network.spec().name()))
                .findFirst()
                .map(TaskSpec.NetworkTarget::aliases)
                .orElse(List.of());
    }
}
