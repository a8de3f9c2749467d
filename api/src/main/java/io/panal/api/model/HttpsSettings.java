package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.setting.LabelPlace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The administrator's swarm-wide settings for HTTPS routes and ACME certificates. The settings are stored as
/// swarm labels, which `docker swarm update` preserves.
public record HttpsSettings(Map<String, String> labels) {
    /// The default HTTPS settings of a swarm without labels.
    public static final HttpsSettings NONE = new HttpsSettings(Map.of());

    /// The URL of Let's Encrypt's production ACME directory, which is the default.
    static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    public HttpsSettings {
        labels = Labels.of(labels, LabelPlace.SWARM);
    }

    /// Records label errors for invalid DNS zone names, and for the PROXY protocol without trusted proxies.
    static void validate(Settings settings) {
        for (String zone : settings.byName(Label.HTTPS_DNS).keySet()) {
            var _ = settings.tryParse(Label.HTTPS_DNS.keyFor(zone), () -> {
                // Replacing `*` makes the check reject wildcards, which a zone must not contain.
                Route.requireHost(zone.replace('*', '?'));
                return zone;
            });
        }
        settings.require(
                !settings.value(Label.HTTPS_PROXY_PROTOCOL)
                        || !settings.value(Label.HTTPS_TRUSTED_PROXIES).isEmpty(),
                Label.HTTPS_PROXY_PROTOCOL,
                LabelText.NEEDS_TRUSTED_PROXIES.format());
    }

    /// Returns the parsed values of the swarm's labels.
    public Settings settings() {
        return Settings.of(labels, LabelPlace.SWARM);
    }

    /// Returns the URL of the ACME directory, which defaults to Let's Encrypt.
    public String directory() {
        return settings().value(Label.HTTPS_DIRECTORY);
    }

    /// Returns whether the ACME directory is the production directory of Let's Encrypt.
    public boolean usesLetsEncrypt() {
        return directory().equals(LETS_ENCRYPT);
    }

    /// Returns whether the administrator has accepted the terms of the current ACME directory. Each directory has
    /// separate terms, so changing the directory revokes the acceptance.
    public boolean areTermsAccepted() {
        return settings().find(Label.HTTPS_ACCEPTED).equals(Optional.of(directory()));
    }

    /// Returns the PEM of additional CAs to trust when connecting to the ACME directory; empty if not set.
    public String directoryCa() {
        return settings().find(Label.HTTPS_DIRECTORY_CA).orElse("");
    }

    /// Returns the contact address for a new ACME account; empty if not set.
    public String email() {
        return settings().find(Label.HTTPS_EMAIL).orElse("");
    }

    /// Returns whether Traefik's labels on services define HTTPS routes. Defaults to true if a secret with
    /// Traefik's configuration files is set.
    public boolean readsTraefikLabels() {
        return settings()
                .find(Label.HTTPS_TRAEFIK_LABELS)
                .orElse(traefikSecret().isPresent());
    }

    /// Returns the name of the secret with the imported Traefik configuration, if set.
    public Optional<String> traefikSecret() {
        return settings().find(Label.HTTPS_TRAEFIK_FILES);
    }

    /// Parses the imported Traefik configuration from a secret, with caching. Returns empty if the secret has
    /// other content.
    public Optional<TraefikFiles> traefikFiles(Secret secret) {
        return Labels.of(labels, LabelPlace.SWARM).traefikFiles(secret.spec().data());
    }

    /// Returns whether the leader tests a host name before ordering a certificate.
    public boolean checksNames() {
        return settings().value(Label.HTTPS_CHECK_NAMES);
    }

    /// Returns the names of the Traefik entry points that count as public.
    public List<String> traefikEntryPoints() {
        return settings().value(Label.HTTPS_TRAEFIK_ENTRYPOINTS);
    }

    /// Returns the values of labels such as `traefik.constraint-label` that select a public Traefik instance,
    /// rather than an instance for a private network.
    public List<String> traefikConstraintLabels() {
        return settings().value(Label.HTTPS_TRAEFIK_CONSTRAINT_LABELS);
    }

    /// Returns the networks of the upstream proxies that are trusted to report a client's address.
    public List<String> trustedProxies() {
        return settings().value(Label.HTTPS_TRUSTED_PROXIES);
    }

    /// Returns whether the trusted proxies use the PROXY protocol.
    public boolean expectsProxyProtocol() {
        return settings().value(Label.HTTPS_PROXY_PROTOCOL);
    }

    /// Returns whether clients get HTTP/2 also from a HAProxy that cannot tell them that a response was cut off.
    public boolean alwaysPrefersHttp2() {
        return settings().value(Label.HTTPS_ALWAYS_HTTP2);
    }

    /// Returns the limit on a client's connections and open requests on each node; empty if the node's memory
    /// determines the limit.
    public Optional<Integer> clientLimit() {
        return settings().find(Label.HTTPS_CLIENT_LIMIT);
    }

    /// Returns the name of the secret for ACME external account binding, if set.
    public Optional<String> eabSecret() {
        return settings().find(Label.HTTPS_EAB);
    }

    /// Returns the names of the secrets with credentials for DNS-01 challenges, by DNS zone.
    public Map<String, String> dnsSecrets() {
        return settings().byName(Label.HTTPS_DNS);
    }

    /// Returns whether a host name or wildcard is in a zone that has credentials for DNS-01.
    public boolean hasDnsZoneOf(String host) {
        return dnsSecrets().keySet().stream().anyMatch(zone -> ("." + host).endsWith("." + zone));
    }

    /// Returns the wildcard certificates that the administrator has asked for, such as `*.example.com`.
    public List<String> wildcards() {
        return settings().value(Label.HTTPS_WILDCARDS);
    }

    /// Returns the names of all secrets that these settings refer to.
    public List<String> secrets() {
        return Stream.of(eabSecret().stream(), traefikSecret().stream(), dnsSecrets().values().stream())
                .flatMap(names -> names)
                .toList();
    }

    /// Returns only the settings that are sent to every node's proxy.
    public HttpsSettings proxySubset() {
        Map<String, String> part = new TreeMap<>(labels);
        part.keySet()
                .retainAll(List.of(
                        Label.HTTPS_TRUSTED_PROXIES.key(),
                        Label.HTTPS_PROXY_PROTOCOL.key(),
                        Label.HTTPS_ALWAYS_HTTP2.key(),
                        Label.HTTPS_CLIENT_LIMIT.key()));
        return new HttpsSettings(part);
    }
}
