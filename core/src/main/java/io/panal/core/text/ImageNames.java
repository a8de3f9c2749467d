package io.panal.core.text;

import java.util.Locale;

/// The short and the full form of an image's name, by docker's rules. Checks nothing, so that invalid names can be
/// shown too.
public final class ImageNames {
    /// The registry for names without a host.
    public static final String DEFAULT_DOMAIN = "docker.io";

    private static final String OFFICIAL = "library/";

    private ImageNames() {}

    /// The registry of a name. The first part is a host if it contains a dot, a colon or a capital letter, or is
    /// `localhost`.
    public static String domain(String name) {
        String host = explicitHost(name);
        return host.isEmpty() || host.equals("index.docker.io") ? DEFAULT_DOMAIN : host;
    }

    /// What follows the registry in the full form: `library/nginx:1.27` for `nginx:1.27`.
    public static String remainder(String name) {
        String rest = explicitHost(name).isEmpty() ? name : name.substring(name.indexOf('/') + 1);
        return domain(name).equals(DEFAULT_DOMAIN) && !rest.contains("/") ? OFFICIAL + rest : rest;
    }

    private static String explicitHost(String name) {
        String first = name.substring(0, Math.max(0, name.indexOf('/')));
        boolean isHost = first.contains(".")
                || first.contains(":")
                || first.equals("localhost")
                || !first.equals(first.toLowerCase(Locale.ROOT));
        return isHost ? first : "";
    }

    /// `docker.io/library/nginx:1.27` for `nginx:1.27`.
    public static String full(String name) {
        return domain(name) + "/" + remainder(name);
    }

    /// The name as users write it: `nginx:1.27` for `docker.io/library/nginx:1.27`.
    public static String familiar(String name) {
        if (!domain(name).equals(DEFAULT_DOMAIN)) {
            return name;
        }
        String rest = remainder(name);
        boolean isOfficial = rest.startsWith(OFFICIAL) && rest.indexOf('/', OFFICIAL.length()) < 0;
        return isOfficial ? rest.substring(OFFICIAL.length()) : rest;
    }

    /// The name in docker's tables: familiar, and without the digest if it has a tag.
    public static String displayName(String name) {
        return hasTag(name) ? withoutDigest(name) : familiar(name);
    }

    /// The familiar name without its digest.
    public static String withoutDigest(String name) {
        return familiar(beforeDigest(name));
    }

    /// The name without tag and digest.
    public static String repository(String name) {
        String tagged = beforeDigest(name);
        return hasTag(name) ? tagged.substring(0, tagged.lastIndexOf(':')) : tagged;
    }

    /// Adds the tag `latest` if the name has neither tag nor digest.
    public static String withDefaultTag(String name) {
        return name.isEmpty() || hasTag(name) || hasDigest(name) ? name : name + ":latest";
    }

    public static boolean hasDigest(String name) {
        return name.contains("@");
    }

    private static boolean hasTag(String name) {
        String tagged = beforeDigest(name);
        return tagged.lastIndexOf(':') > tagged.lastIndexOf('/');
    }

    private static String beforeDigest(String name) {
        return hasDigest(name) ? name.substring(0, name.indexOf('@')) : name;
    }
}
