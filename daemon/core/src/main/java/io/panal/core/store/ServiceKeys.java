package io.panal.core.store;

import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.OneOff;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Settings;
import io.panal.api.model.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Computes the keys under which the [Indexes] list a service.
final class ServiceKeys {

    private ServiceKeys() {}

    /// Returns the index keys of a service's networks: the ids or names in the spec, the networks with a virtual
    /// IP, and `ingress` if the service is published.
    static List<String> networkKeys(Service service) {
        Stream<String> named = service.spec().desiredNetworks().stream().map(TaskSpec.NetworkTarget::target);
        Stream<String> allocated = service.endpoint().virtualIps().stream()
                .map(vip -> vip.networkId().value());
        boolean isPublished = !service.spec().ingressPorts().isEmpty()
                || service.spec().labels().containsKey(Label.HTTPS.key());
        Stream<String> ingress = isPublished ? Stream.of(Indexes.INGRESS) : Stream.empty();
        return Stream.of(named, allocated, ingress)
                .flatMap(keys -> keys)
                .distinct()
                .toList();
    }

    /// Returns the keys under which a service with HTTPS routes is indexed by host name: each host name, and
    /// [Indexes#ANY_HOST]. Includes the host names that an automatic rollback would restore.
    static List<String> hostKeys(Service service) {
        return Stream.concat(Stream.of(service.spec()), service.automaticRollbackSpec().stream())
                .map(ServiceSpec::routeClaim)
                .filter(claim -> !claim.equals(RouteClaim.NONE))
                .flatMap(claim -> Stream.concat(Stream.of(Indexes.ANY_HOST), claim.hosts().stream()))
                .distinct()
                .toList();
    }

    /// Returns the index keys for the names that a service defines or references, such as middlewares and auth
    /// services.
    static List<String> linkKeys(Service service) {
        // A rollback needs the services of the previous spec again.
        Stream<String> previous = service.previousSpec().stream()
                .flatMap(RouteLink.NEEDS::namesOf)
                .map(name -> Indexes.linkKey(RouteLink.NEEDS, name));
        return Stream.concat(
                        Stream.of(RouteLink.values())
                                .flatMap(link -> link.namesOf(service.spec()).map(name -> Indexes.linkKey(link, name))),
                        previous)
                .distinct()
                .toList();
    }

    /// Returns the index keys of a service's requested and allocated published ports.
    static List<String> portKeys(Service service) {
        return Stream.concat(service.spec().ports().stream(), service.endpoint().ports().stream())
                .filter(port -> port.publishedPort() != 0)
                .map(port -> Indexes.portKey(port.protocol(), port.publishedPort()))
                .distinct()
                .toList();
    }

    /// Returns the ids of the secrets and configs that the service's current spec mounts.
    static List<String> secretAndConfigIds(Service service) {
        return service.spec().taskTemplate().containerSpec().stream()
                .flatMap(container -> Stream.concat(
                        container.secrets().stream().map(reference -> reference.secretId()),
                        container.configs().stream().map(reference -> reference.configId())))
                .distinct()
                .toList();
    }

    /// Returns the secret names that service and volume labels may refer to, in the current and the previous spec.
    static List<String> secretNames(Service service) {
        return Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())
                .flatMap(spec -> Stream.concat(
                        Settings.SERVICE_SECRETS.stream().flatMap(label -> Indexes.secretNames(label, spec.labels())),
                        spec.mounts().stream()
                                .flatMap(mount -> Indexes.secretNames(Label.BACKUP_TO, mount.volumeLabels()))))
                .distinct()
                .toList();
    }

    /// Returns the names of the dependencies (`depends_on` with `restart`) whose updates restart this service.
    static List<String> restartTriggerNames(Service service) {
        return service.spec().extensions().dependsOn().entrySet().stream()
                .filter(entry -> entry.getValue().restart())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the keys for indexing a service by mode, so that global, autoscaled and one-off services can be
    /// looked up.
    /// An autoscaled service gets a key only with at least one replica. Other services get no key.
    static List<String> propertyKeys(Service service) {
        return switch (service.spec().mode()) {
            case Mode.Global _, Mode.GlobalJob _ -> List.of(Indexes.GLOBAL_MODE);
            case Mode.Replicated mode ->
                mode.count() > 0 && service.spec().scalePolicy().isPresent() ? List.of(Indexes.SCALING) : List.of();
            case Mode.ReplicatedJob _ ->
                OneOff.isOneOff(service.spec().labels())
                        ? List.of(
                                Indexes.ONE_OFF,
                                Indexes.ONE_OFF + "/" + service.spec().labels().getOrDefault(Deployment.STACK, ""))
                        : List.of();
        };
    }
}
