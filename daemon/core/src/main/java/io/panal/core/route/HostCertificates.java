package io.panal.core.route;

import io.panal.api.model.Certificate;
import io.panal.api.model.Dashboard;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.reason.RequestText;
import io.panal.api.route.CertificateSource;
import io.panal.api.route.TraefikDomains;
import io.panal.core.route.CertificatePlan.Job;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Assigns a certificate to each host name: one for exactly that name, or a wildcard certificate that covers it.
///
/// A wildcard is never ordered unasked, because every node holds its key, and the key is valid for hosts outside
/// the swarm too. The dashboard always has a separate certificate, whose key workers do not get.
///
/// @param byHost the certificate that nodes serve for each host name
/// @param needed the certificates that the leader obtains and renews, by the name that they are stored under
public record HostCertificates(NavigableMap<String, Job> byHost, NavigableMap<String, Job> needed) {
    /// The most names that get separate certificates because the order of their wildcard has failed. More would
    /// use up the CA's limit for the domain, which the wildcard's next attempt needs too.
    private static final int FALLBACK_NAMES_MAX = 10;

    /// Assigns the certificates of all routes and of the dashboard.
    public static HostCertificates of(View view) {
        NavigableMap<String, CertificateSource> hosts = Routes.hosts(view);
        NavigableMap<String, Job> byHost = new TreeMap<>();
        Map<String, List<Job>> byWildcard = new TreeMap<>();
        hosts.forEach((host, source) -> {
            Job job = findJob(host, source, view);
            byHost.put(host, job);
            if (mayShare(job, view)) {
                byWildcard
                        .computeIfAbsent(Route.wildcardOf(host), _ -> new ArrayList<>())
                        .add(job);
            }
        });
        NavigableMap<String, Job> needed = new TreeMap<>();
        Set<String> requested = byWildcard.isEmpty() ? Set.of() : requestedWildcards(view);
        byWildcard.forEach((name, below) -> {
            CertificateSource source = hosts.getOrDefault(name, CertificateSource.of(name, view.httpsSettings()));
            if ((hosts.containsKey(name) || requested.contains(name)) && canCover(name, source, view)) {
                Job wildcard = findJob(name, source, view);
                needed.put(name, wildcard);
                boolean isAwaited = isAwaited(wildcard, below.size(), view.httpsSettings());
                below.stream()
                        .filter(single -> isReplaced(single, wildcard, isAwaited))
                        .forEach(single -> byHost.put(single.present().host(), wildcard));
            }
        });
        byHost.values().forEach(job -> needed.put(job.present().host(), job));
        return new HostCertificates(byHost, needed);
    }

    private static Job findJob(String name, CertificateSource source, View view) {
        return new Job(view.certificates().find(new Id<>(name)).orElseGet(() -> Certificate.forHost(name)), source);
    }

    /// Returns whether a wildcard may serve a host: a public name of a route, without a user's certificate.
    private static boolean mayShare(Job single, View view) {
        String host = single.present().host();
        return !host.startsWith("*.")
                && !Route.isPrivate(host)
                && !(single.source() instanceof CertificateSource.UserSupplied)
                && view.dashboard().filter(page -> page.name().equals(host)).isEmpty();
    }

    /// Returns the wildcards that the settings and the `tls.domains` of Traefik's labels ask for. A deployer's
    /// labels do not count, because no grant limits `tls.domains`.
    private static Set<String> requestedWildcards(View view) {
        Set<String> names = new TreeSet<>(view.httpsSettings().wildcards());
        if (view.httpsSettings().readsTraefikLabels()) {
            for (Service service : view.servicesClaimingRoutes()) {
                if (!service.isConfined() && service.spec().routeClaim().isOfTraefik()) {
                    names.addAll(TraefikDomains.findWildcards(service.spec().labels()));
                }
            }
        }
        return names;
    }

    /// Returns whether a wildcard from this source may serve other services' names. A certificate that a deployer
    /// has chosen may not, because the deployer may know its key.
    private static boolean canCover(String wildcard, CertificateSource source, View view) {
        return switch (source) {
            case CertificateSource.Acme _ -> true;
            case CertificateSource.UserSupplied supplied ->
                !supplied.secret().isOfDeployer()
                        && Routes.claimants(wildcard, view).noneMatch(Service::isConfined);
            case CertificateSource.PrivateCa _, CertificateSource.None _ -> false;
        };
    }

    /// Returns whether names without a certificate wait for a wildcard that is not issued yet.
    private static boolean isAwaited(Job wildcard, int names, HttpsSettings settings) {
        return wildcard.lastFailure().isEmpty()
                || (names > FALLBACK_NAMES_MAX
                        && settings.hasDnsZoneOf(wildcard.present().host()));
    }

    /// Returns whether a host uses the wildcard. A host keeps its certificate until the wildcard is issued. It never
    /// gives up a CA's certificate for a user's, which its clients may not trust.
    private static boolean isReplaced(Job single, Job wildcard, boolean isAwaited) {
        if (wildcard.source() instanceof CertificateSource.UserSupplied) {
            return single.present()
                    .issued()
                    .filter(Certificate.Issued::isOfAcme)
                    .isEmpty();
        }
        boolean losesNothing = single.certificateFromSource().isEmpty()
                && (single.present().issued().isEmpty()
                        || wildcard.present().issued().isPresent());
        return wildcard.certificateFromSource().isPresent() || (isAwaited && losesNothing);
    }

    /// Returns the wildcards that are being ordered while the names below them have separate certificates.
    public List<Job> unusedWildcards() {
        Set<String> used = new TreeSet<>();
        byHost.values().forEach(job -> used.add(job.present().host()));
        return needed.values().stream()
                .filter(job -> !used.contains(job.present().host()))
                .toList();
    }

    /// Returns the certificate of a host name, or the wildcard certificate of this name.
    public Optional<Job> find(String name) {
        return Optional.ofNullable(byHost.getOrDefault(name, needed.get(name)));
    }

    /// Chooses the source of the dashboard's certificate.
    static CertificateSource findSource(Dashboard dashboard, View view) {
        return dashboard.certificate().isEmpty()
                ? CertificateSource.of(dashboard.name(), view.httpsSettings())
                : findSecret(dashboard.certificate(), view);
    }

    /// Returns the named secret as a certificate source, or [CertificateSource.None] if the secret does not exist.
    static CertificateSource findSecret(String name, View view) {
        return view.secretNamed(name)
                .<CertificateSource>map(CertificateSource.UserSupplied::new)
                .orElseGet(() -> new CertificateSource.None(RequestText.CERTIFICATE_SECRET_MISSING.format(name)));
    }
}
