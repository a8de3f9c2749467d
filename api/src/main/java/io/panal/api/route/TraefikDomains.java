package io.panal.api.route;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds the wildcard certificates that Traefik's configuration asks for.
public final class TraefikDomains {
    /// Matches the keys of `tls.domains` in routers and entry points, and of a store's `defaultGeneratedCert`.
    private static final Pattern KEY = Pattern.compile(
            "(?i)(traefik\\.|entrypoints\\.|http\\.|tls\\.).*\\.(tls\\.domains|defaultgeneratedcert\\.domain)\\b.*");

    /// Matches a wildcard with at least two more labels. CAs certify none directly below a top-level domain.
    private static final Pattern WILDCARD = Pattern.compile(
            "(?<![\\w.*-])\\*(\\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?){1,20}\\.[a-z][a-z0-9-]{0,61}[a-z0-9](?![\\w*-]|\\.\\S)");

    private TraefikDomains() {}

    /// Returns the wildcards among the domains of labels, flags or flattened files, in lower case.
    public static List<String> findWildcards(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(option -> option.getValue().contains("*.")
                        && KEY.matcher(option.getKey()).matches())
                .flatMap(option -> WILDCARD.matcher(option.getValue().toLowerCase(Locale.ROOT))
                        .results())
                .map(MatchResult::group)
                .distinct()
                .toList();
    }
}
