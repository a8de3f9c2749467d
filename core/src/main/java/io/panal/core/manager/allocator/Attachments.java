package io.panal.core.manager.allocator;

import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TaskSpec;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the networks of services and tasks.
public final class Attachments {
    private Attachments() {}

    /// The networks of a service's tasks: those in its spec, and the ingress network if it has a port there or
    /// proxies need it.
    public static List<Id<Network>> desiredBy(Service service, View view) {
        List<Id<Network>> desired = new ArrayList<>(namedBy(service.spec(), view));
        if (!service.spec().ingressPorts().isEmpty()
                || !Routes.of(service.spec(), view).isEmpty()
                || (!Routes.authPorts(service.spec(), view).isEmpty() && !usesHostNetwork(service.spec(), view))) {
            ingress(view).map(Network::id).filter(id -> !desired.contains(id)).ifPresent(desired::addFirst);
        }
        return desired;
    }

    public static boolean usesHostNetwork(ServiceSpec spec, View view) {
        return spec.desiredNetworks().stream()
                .flatMap(desired -> resolve(desired.target(), view).stream())
                .anyMatch(network -> network.spec().driver().equals("host"));
    }

    /// The first network in the service's spec that does not exist.
    static Optional<String> findMissing(ServiceSpec spec, View view) {
        return spec.desiredNetworks().stream()
                .map(TaskSpec.NetworkTarget::target)
                .filter(target -> resolve(target, view).isEmpty())
                .findFirst();
    }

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

    /// Finds a network by id or name: `service create` sends ids, `stack deploy` sends names.
    public static Optional<Network> resolve(String target, View view) {
        return target.isEmpty()
                ? Optional.empty()
                : view.networks()
                        .find(new Id<>(target))
                        .filter(network -> !network.departing())
                        .or(() -> view.networkNamed(target));
    }

    public static Optional<Network> ingress(View view) {
        return view.ingress();
    }

    public static boolean isIngress(Id<Network> id, View view) {
        return view.networks()
                .find(id)
                .filter(network -> network.spec().ingress() && !network.departing())
                .isPresent();
    }

    /// See [Network#isNodeLocal()].
    public static boolean isNodeLocal(Id<Network> id, View view) {
        return view.networks().find(id).filter(Network::isNodeLocal).isPresent();
    }

    public static boolean hasVirtualIps(ServiceSpec spec) {
        return spec.endpointSpec()
                .map(ServiceSpec.EndpointSpec::mode)
                .filter("dnsrr"::equals)
                .isEmpty();
    }

    /// The additional names of a service's tasks in a network.
    public static List<String> aliases(ServiceSpec spec, Network network) {
        return spec.desiredNetworks().stream()
                .filter(target -> target.target().equals(network.id().value())
                        || target.target().equals(network.spec().name()))
                .findFirst()
                .map(TaskSpec.NetworkTarget::aliases)
                .orElse(List.of());
    }
}
