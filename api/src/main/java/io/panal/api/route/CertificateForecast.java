package io.panal.api.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Predicts which certificates a swarm could not get in time if it took over the routes of Traefik.
public final class CertificateForecast {
    /// Let's Encrypt issues 50 new certificates for a registered domain in seven days, and then one every 202
    /// minutes (letsencrypt.org/docs/rate-limits, 2026).
    private static final int CERTIFICATES_PER_DOMAIN = 50;

    private static final int REFILL_MINUTES = 202;

    private CertificateForecast() {}

    /// Returns the warnings about wildcards that cannot be ordered, and about domains with too many names.
    ///
    /// @param ofFiles the wildcards that Traefik's files and its own service ask for
    public static List<String> warnings(
            List<ServiceSpec> services, RouteResolver resolver, Collection<String> ofFiles) {
        HttpsSettings settings = resolver.settings();
        Set<String> wildcards = new TreeSet<>(ofFiles);
        wildcards.addAll(settings.wildcards());
        Set<String> hosts = new TreeSet<>();
        Set<String> supplied = new TreeSet<>();
        for (ServiceSpec spec : services) {
            boolean isSupplied = spec.settings().find(Label.HTTPS_CERTIFICATE).isPresent();
            resolver.resolve(spec, List.of()).routes().stream()
                    .map(Route::certificateHost)
                    .filter(host -> !Route.isPrivate(host))
                    .forEach((isSupplied ? supplied : hosts)::add);
            wildcards.addAll(TraefikDomains.findWildcards(spec.labels()));
        }
        hosts.removeIf(host -> supplied.contains(host) || supplied.contains(Route.wildcardOf(host)));
        hosts.stream().filter(host -> host.startsWith("*.")).forEach(wildcards::add);
        wildcards.retainAll(hosts.stream().map(Route::wildcardOf).toList());

        List<String> warnings = new ArrayList<>();
        for (String wildcard : wildcards) {
            if (settings.hasDnsZoneOf(wildcard)) {
                hosts.removeIf(host -> Route.wildcardOf(host).equals(wildcard));
                hosts.add(wildcard);
            } else {
                warnings.add(
                        "the wildcard certificate %s needs `panal route settings --dns %s=SECRET` before the switch. Without it, each name below needs a separate certificate and a public port 80, and appears in public certificate logs"
                                .formatted(wildcard, wildcard.substring(2)));
            }
        }
        if (settings.usesLetsEncrypt()) {
            warnings.addAll(warnOfRateLimit(hosts));
        }
        return warnings;
    }

    private static List<String> warnOfRateLimit(Set<String> certificates) {
        Map<String, Integer> counts = new TreeMap<>();
        certificates.forEach(name -> counts.merge(guessRegisteredDomain(name), 1, Integer::sum));
        return counts.entrySet().stream()
                .filter(domain -> domain.getValue() > CERTIFICATES_PER_DOMAIN)
                .map(domain ->
                        "%1$s needs %2$d certificates, and Let's Encrypt issues %3$d a week, so the last name would wait %4$d hours. Before the switch, ask for a wildcard: `panal route settings --dns %1$s=SECRET --wildcards '*.%1$s'`"
                                .formatted(
                                        domain.getKey(),
                                        domain.getValue(),
                                        CERTIFICATES_PER_DOMAIN,
                                        Math.ceilDiv(
                                                (domain.getValue() - CERTIFICATES_PER_DOMAIN) * REFILL_MINUTES, 60)))
                .toList();
    }

    /// Returns the last two labels of a name, or three below suffixes such as `co.uk`. That is enough for a warning;
    /// the CA uses the Public Suffix List.
    private static String guessRegisteredDomain(String name) {
        List<String> labels = List.of(name.split("\\.", -1));
        int count = name.matches(".*\\.(ac|co|com|edu|gob|gov|ne|net|or|org)\\.[a-z]{2}") ? 3 : 2;
        return String.join(".", labels.subList(Math.max(0, labels.size() - count), labels.size()));
    }
}
