package io.panal.core.model;

import io.panal.core.setting.LabelPlace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The administrator's settings for routes. They are labels of the swarm, which `docker swarm update` keeps.
public record HttpsSettings(Map<String, String> labels) {
    public static final HttpsSettings NONE = new HttpsSettings(Map.of());

    static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    public HttpsSettings {
        labels = Labels.of(labels, LabelPlace.SWARM);
    }

    static void validate(Settings settings) {
        for (String zone : settings.byName(Label.HTTPS_DNS).keySet()) {
            var _ = settings.tryParse(Label.HTTPS_DNS.keyFor(zone), () -> {
                // A zone is no wildcard.
                Route.requireHost(zone.replace('*', '?'));
                return zone;
            });
        }
        settings.require(
                !settings.value(Label.HTTPS_PROXY_PROTOCOL)
                        || !settings.value(Label.HTTPS_TRUSTED_PROXIES).isEmpty(),
                Label.HTTPS_PROXY_PROTOCOL,
                "--proxy-protocol needs --trusted-proxies");
    }

    public Settings settings() {
        return Settings.of(labels, LabelPlace.SWARM);
    }

    public String directory() {
        return settings().value(Label.HTTPS_DIRECTORY);
    }

    public boolean usesLetsEncrypt() {
        return directory().equals(LETS_ENCRYPT);
    }

    /// Another directory has other terms, so a change of the directory takes the acceptance back.
    public boolean areTermsAccepted() {
        return settings().find(Label.HTTPS_ACCEPTED).equals(Optional.of(directory()));
    }

    public String directoryCa() {
        return settings().find(Label.HTTPS_DIRECTORY_CA).orElse("");
    }

    public String email() {
        return settings().find(Label.HTTPS_EMAIL).orElse("");
    }

    /// The secret alone switches them on, so that a leader of release 0.2.0, which would miss the guards in it,
    /// serves none of them.
    public boolean readsTraefikLabels() {
        return settings()
                .find(Label.HTTPS_TRAEFIK_LABELS)
                .orElse(traefikSecret().isPresent());
    }

    public Optional<String> traefikSecret() {
        return settings().find(Label.HTTPS_TRAEFIK_FILES);
    }

    /// Empty if the secret has something else.
    public Optional<TraefikFiles> traefikFiles(Secret secret) {
        return Labels.of(labels, LabelPlace.SWARM).traefikFiles(secret.spec().data());
    }

    public boolean checksNames() {
        return settings().value(Label.HTTPS_CHECK_NAMES);
    }

    public List<String> traefikEntryPoints() {
        return settings().value(Label.HTTPS_TRAEFIK_ENTRYPOINTS);
    }

    /// Returns the values of constraint labels that mean a public Traefik.
    public List<String> traefikConstraintLabels() {
        return settings().value(Label.HTTPS_TRAEFIK_CONSTRAINT_LABELS);
    }

    public List<String> trustedProxies() {
        return settings().value(Label.HTTPS_TRUSTED_PROXIES);
    }

    public boolean expectsProxyProtocol() {
        return settings().value(Label.HTTPS_PROXY_PROTOCOL);
    }

    public Optional<Integer> clientLimit() {
        return settings().find(Label.HTTPS_CLIENT_LIMIT);
    }

    public Optional<String> eabSecret() {
        return settings().find(Label.HTTPS_EAB);
    }

    /// The names of secrets, by zone.
    public Map<String, String> dnsSecrets() {
        return settings().byName(Label.HTTPS_DNS);
    }

    /// The names of all secrets in the settings.
    public List<String> secrets() {
        return Stream.of(eabSecret().stream(), traefikSecret().stream(), dnsSecrets().values().stream())
                .flatMap(names -> names)
                .toList();
    }

    /// The part that all nodes get.
    public HttpsSettings proxySubset() {
        Map<String, String> part = new TreeMap<>(labels);
        part.keySet()
                .retainAll(List.of(
                        Label.HTTPS_TRUSTED_PROXIES.key(),
                        Label.HTTPS_PROXY_PROTOCOL.key(),
                        Label.HTTPS_CLIENT_LIMIT.key()));
        return new HttpsSettings(part);
    }
}
