package io.panal.core.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The administrator's settings for routes. They are labels of the swarm, which `docker swarm update` keeps.
public record HttpsSettings(Map<String, String> labels) {
    public static final HttpsSettings NONE = new HttpsSettings(Map.of());

    /// The address of an ACME directory.
    public static final String DIRECTORY = Route.LABEL + ".directory";

    /// PEM of the authorities that the directory's own certificate may come from, beside the host's.
    public static final String DIRECTORY_CA = Route.LABEL + ".directory-ca";

    /// The directory whose terms the administrator has accepted.
    public static final String ACCEPTED = Route.LABEL + ".accepted";

    public static final String EMAIL = Route.LABEL + ".email";
    public static final String TRAEFIK_LABELS = Route.LABEL + ".traefik-labels";
    public static final String CHECK_NAMES = Route.LABEL + ".check-names";
    public static final String TRAEFIK_ENTRY_POINTS = Route.LABEL + ".traefik-entrypoints";
    public static final String TRUSTED_PROXIES = Route.LABEL + ".trusted-proxies";
    public static final String PROXY_PROTOCOL = Route.LABEL + ".proxy-protocol";
    public static final String CLIENT_LIMIT = Route.LABEL + ".client-limit";
    /// Names the secret for external account binding (RFC 8555, 7.3.4).
    public static final String EAB = Route.LABEL + ".eab";
    /// With a zone behind it, names the secret with which the leader changes that zone.
    public static final String DNS = Route.LABEL + ".dns.";

    private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    public String directory() {
        return labels.getOrDefault(DIRECTORY, LETS_ENCRYPT);
    }

    public boolean usesLetsEncrypt() {
        return directory().equals(LETS_ENCRYPT);
    }

    public String directoryCa() {
        return labels.getOrDefault(DIRECTORY_CA, "");
    }

    public String email() {
        return labels.getOrDefault(EMAIL, "");
    }

    /// Another directory has other terms, so a change of the directory takes the acceptance back.
    public boolean areTermsAccepted() {
        return directory().equals(labels.get(ACCEPTED));
    }

    public boolean readsTraefikLabels() {
        return "true".equals(labels.get(TRAEFIK_LABELS));
    }

    /// Whether the leader tries a name itself before it orders a certificate.
    public boolean checksNames() {
        return !"false".equals(labels.get(CHECK_NAMES));
    }

    /// Those that everybody may use. Another one may be a port that only a private network reaches.
    public List<String> traefikEntryPoints() {
        return Route.list(labels.getOrDefault(TRAEFIK_ENTRY_POINTS, "web,websecure,http,https"));
    }

    /// The networks of the peers that may say who their client is.
    ///
    /// @throws IllegalArgumentException if there is a [#refusal]
    public List<String> trustedProxies() {
        return Route.list(labels.getOrDefault(TRUSTED_PROXIES, "")).stream()
                .map(RouteRule.Allow::network)
                .toList();
    }

    public boolean expectsProxyProtocol() {
        return "true".equals(labels.get(PROXY_PROTOCOL));
    }

    /// The connections, and the open requests, that one client may have on a node; empty leaves that to the node.
    public Optional<Integer> clientLimit() {
        return Optional.ofNullable(labels.get(CLIENT_LIMIT))
                .filter(text -> text.matches("[1-9][0-9]{0,5}"))
                .map(Integer::valueOf);
    }

    /// The part that all nodes get.
    public HttpsSettings ofProxies() {
        Map<String, String> part = new TreeMap<>(labels);
        part.keySet().retainAll(List.of(TRUSTED_PROXIES, PROXY_PROTOCOL, CLIENT_LIMIT));
        return new HttpsSettings(part);
    }

    public Optional<String> eabSecret() {
        return Optional.ofNullable(labels.get(EAB));
    }

    /// The names of secrets, by zone.
    public Map<String, String> dnsSecrets() {
        Map<String, String> secrets = new TreeMap<>();
        labels.forEach((label, secret) -> {
            if (label.startsWith(DNS)) {
                secrets.put(label.substring(DNS.length()), secret);
            }
        });
        return secrets;
    }

    /// The names of all secrets in the settings.
    public List<String> secrets() {
        return Stream.concat(eabSecret().stream(), dnsSecrets().values().stream())
                .toList();
    }

    /// Why the settings are invalid, for the user.
    public Optional<String> refusal() {
        try {
            dnsSecrets().keySet().forEach(zone -> Route.requireHost(zone.replace('*', '?')));
            if (trustedProxies().isEmpty() && expectsProxyProtocol()) {
                return Optional.of("--proxy-protocol needs --trusted-proxies");
            }
        } catch (IllegalArgumentException wrong) {
            return Optional.of(String.valueOf(wrong.getMessage()));
        }
        if (labels.containsKey(CLIENT_LIMIT) && clientLimit().isEmpty()) {
            return Optional.of("--client-limit takes a number from 1 to 999999");
        }
        if (!directory().matches("https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?(/[\\w./~=?&-]*)?")) {
            return Optional.of("%s is no address of an ACME directory by HTTPS, such as %s"
                    .formatted(Route.quoted(directory()), LETS_ENCRYPT));
        }
        return email().matches("([\\w.+'-]+@[A-Za-z0-9.-]+)?")
                ? Optional.empty()
                : Optional.of("%s is no email address".formatted(Route.quoted(email())));
    }
}
