package io.panal.core.model;

import java.util.Map;
import java.util.Optional;

/// The administrator's settings for routes. They are labels of the swarm, which `docker swarm update` keeps.
public record HttpsSettings(Map<String, String> labels) {
    /// The address of an ACME directory.
    public static final String DIRECTORY = Route.LABEL + ".directory";

    /// PEM of the authorities that the directory's own certificate may come from, beside the host's.
    public static final String DIRECTORY_CA = Route.LABEL + ".directory-ca";

    /// The directory whose terms the administrator has accepted.
    public static final String ACCEPTED = Route.LABEL + ".accepted";

    public static final String EMAIL = Route.LABEL + ".email";
    public static final String TRAEFIK_LABELS = Route.LABEL + ".traefik-labels";
    public static final String CHECK_NAMES = Route.LABEL + ".check-names";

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

    /// Why the settings are invalid, for the user.
    public Optional<String> refusal() {
        if (!directory().matches("https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?(/[\\w./~=?&-]*)?")) {
            return Optional.of("%s is no address of an ACME directory by HTTPS, such as %s"
                    .formatted(Route.quoted(directory()), LETS_ENCRYPT));
        }
        return email().matches("([\\w.+'-]+@[A-Za-z0-9.-]+)?")
                ? Optional.empty()
                : Optional.of("%s is no email address".formatted(Route.quoted(email())));
    }
}
