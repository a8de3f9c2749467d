package io.panal.core.route;

import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeSettings;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The routes of services.
public final class Routes {
    private Routes() {}

    /// Empty if the labels ask for none, are not understood, or are Traefik's and the swarm does not read those.
    public static List<Route> of(ServiceSpec spec, View view) {
        RouteClaim claim = spec.routeClaim();
        return claim.routes().isEmpty()
                ? List.of()
                : claim.under(view.httpsSettings()).routes();
    }

    /// The host names of all routes, each with the source of its certificate.
    public static NavigableMap<String, CertificateSource> hosts(View view) {
        NavigableMap<String, CertificateSource> hosts = new TreeMap<>();
        HttpsSettings settings = view.httpsSettings();
        for (Service service : view.servicesClaimingRoutes()) {
            Optional<String> secret = secretOf(service.spec(), view);
            for (String host : service.spec().routeClaim().under(settings).hosts()) {
                if (secret.isPresent()) {
                    hosts.put(host, CertificateSource.ofSecret(secret.get(), view));
                } else {
                    hosts.putIfAbsent(host, CertificateSource.of(host, settings));
                }
            }
        }
        return hosts;
    }

    /// The names that Traefik's labels protect in a way that Panal does not understand, and whose requests would
    /// otherwise reach another service: that may be the same application without the password.
    ///
    /// @return their ports mean nothing
    public static List<Route> closed(View view) {
        HttpsSettings settings = view.httpsSettings();
        List<RouteClaim> claims = view.servicesClaimingRoutes().stream()
                .map(service -> service.spec().routeClaim().under(settings))
                .toList();
        List<Route> open =
                claims.stream().flatMap(claim -> claim.routes().stream()).toList();
        Set<String> names = open.stream().map(Route::name).collect(Collectors.toCollection(TreeSet::new));
        Set<String> hosts = open.stream().map(Route::host).collect(Collectors.toCollection(TreeSet::new));
        return claims.stream()
                .flatMap(claim -> claim.refused().stream())
                .filter(route -> !names.contains(route.name()))
                .filter(route -> hosts.contains(route.host())
                        || hosts.contains(route.host().replaceFirst("^[^.]+", "*")))
                .distinct()
                .toList();
    }

    /// The name of the secret with the service's own certificate: that of its stack, as in a compose file, or else
    /// the name as it is written.
    public static Optional<String> secretOf(ServiceSpec spec, View view) {
        return Optional.ofNullable(spec.labels().get(Route.CERTIFICATE))
                .map(name -> VolumeSettings.secret(name, spec.labels(), view)
                        .map(secret -> secret.spec().name())
                        .orElse(name));
    }
}
