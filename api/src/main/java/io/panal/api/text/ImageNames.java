package io.panal.api.text;

import java.util.Locale;

/// Converts between the short and the fully qualified form of an image reference, by Docker's rules. Validates
/// nothing, so that invalid names can be displayed too.
public final class ImageNames {
    /// The registry for names without a host.
    public static final String DEFAULT_DOMAIN = "docker.io";

    /// The repository prefix of Docker Hub's official images.
    private static final String OFFICIAL = "library/";

    private ImageNames() {}

    /// Returns the registry of an image reference. The first component counts as a host if equal to `localhost`,
    /// or if containing a dot, a colon or a capital letter.
    public static String domain(String name) {
        String host = explicitHost(name);
        return host.isEmpty() || host.equals("index.docker.io") ? DEFAULT_DOMAIN : host;
    }

    /// Returns the part of the fully qualified reference after the registry: `library/nginx:1.27` for
    /// `nginx:1.27`.
    public static String remainder(String name) {
        String rest = explicitHost(name).isEmpty() ? name : name.substring(name.indexOf('/') + 1);
        return domain(name).equals(DEFAULT_DOMAIN) && !rest.contains("/") ? OFFICIAL + rest : rest;
    }

    /// Returns the registry host written in an image reference; empty if there is none.
    private static String explicitHost(String name) {
        String first = name.substring(0, Math.max(0, name.indexOf('/')));
        boolean isHost = first.contains(".")
                || first.contains(":")
                || first.equals("localhost")
                || !first.equals(first.toLowerCase(Locale.ROOT));
        return isHost ? first : "";
    }

    /// Returns the fully qualified reference: `docker.io/library/nginx:1.27` for `nginx:1.27`.
    public static String full(String name) {
        return domain(name) + "/" + remainder(name);
    }

    /// Returns the short form that users write: `nginx:1.27` for `docker.io/library/nginx:1.27`.
    public static String familiar(String name) {
        if (!domain(name).equals(DEFAULT_DOMAIN)) {
            return name;
        }
        String rest = remainder(name);
        boolean isOfficial = rest.startsWith(OFFICIAL) && rest.indexOf('/', OFFICIAL.length()) < 0;
        return isOfficial ? rest.substring(OFFICIAL.length()) : rest;
    }

    /// Returns the reference as in Docker's tables: the short form, without the digest if there is a tag.
    public static String displayName(String name) {
        return hasTag(name) ? withoutDigest(name) : familiar(name);
    }

    /// Returns the short form of an image reference, without any digest.
    public static String withoutDigest(String name) {
        return familiar(beforeDigest(name));
    }

    /// Returns an image reference without tag and digest.
    public static String repository(String name) {
        String tagged = beforeDigest(name);
        return hasTag(name) ? tagged.substring(0, tagged.lastIndexOf(':')) : tagged;
    }

    /// Returns the reference with the tag `latest` added if there is neither a tag nor a digest.
    public static String withDefaultTag(String name) {
        return name.isEmpty() || hasTag(name) || hasDigest(name) ? name : name + ":latest";
    }

    /// Returns whether an image reference is pinned by a digest, as in `nginx@sha256:...`.
    public static boolean hasDigest(String name) {
        return name.contains("@");
    }

    /// Returns whether an image reference has a `:tag`, as opposed to only a registry port or a digest.
    private static boolean hasTag(String name) {
        String tagged = beforeDigest(name);
        return tagged.lastIndexOf(':') > tagged.lastIndexOf('/');
    }

    /// Returns an image reference with any `@digest` suffix removed.
    private static String beforeDigest(String name) {
        return hasDigest(name) ? name.substring(0, name.indexOf('@')) : name;
    }
}
