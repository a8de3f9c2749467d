package io.panal.images.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An authentication challenge from a registry's `WWW-Authenticate` header (RFC 9110, 11.6.1).
///
/// @param scheme the authentication scheme in lower case, such as `bearer`
record LoginChallenge(String scheme, Map<String, String> parameters) {
    /// Matches the next scheme name or `key=value` parameter in a `WWW-Authenticate` header.
    private static final Pattern SCHEME_OR_PARAMETER =
            Pattern.compile("(?<scheme>[A-Za-z0-9!#$%&'*+.^_`|~-]+)\\s+(?=[A-Za-z])|"
                    + "(?<key>[A-Za-z0-9_-]+)\\s*=\\s*(?:\"(?<quoted>(?:[^\"\\\\]|\\\\.)*+)\"|(?<plain>[^\\s,]+))");

    /// Limits the part of a header that is parsed, because the time to match is quadratic in the length.
    private static final int HEADER_CHARACTERS_MAX = 8 << 10;

    LoginChallenge {
        parameters = Map.copyOf(parameters);
    }

    /// Parses all challenges in the values of `WWW-Authenticate` headers, in order.
    static List<LoginChallenge> parse(List<String> headers) {
        List<LoginChallenge> challenges = new ArrayList<>();
        for (String header : headers) {
            parse(header.substring(0, Math.min(header.length(), HEADER_CHARACTERS_MAX)), challenges);
        }
        return challenges;
    }

    /// Parses a `WWW-Authenticate` header, and appends the challenges to `into`.
    private static void parse(String header, List<LoginChallenge> into) {
        Matcher matcher = SCHEME_OR_PARAMETER.matcher(header);
        String scheme = header.trim().toLowerCase(Locale.ROOT);
        Map<String, String> parameters = new LinkedHashMap<>();
        boolean isOpen = false;
        while (matcher.find()) {
            if (matcher.group("scheme") != null) {
                if (isOpen) {
                    into.add(new LoginChallenge(scheme, parameters));
                }
                scheme = matcher.group("scheme").toLowerCase(Locale.ROOT);
                parameters = new LinkedHashMap<>();
                isOpen = true;
            } else {
                String quoted = matcher.group("quoted");
                String value = quoted == null ? matcher.group("plain") : quoted.replaceAll("\\\\(.)", "$1");
                parameters.put(matcher.group("key").toLowerCase(Locale.ROOT), value);
            }
        }
        into.add(new LoginChallenge(scheme, parameters));
    }

    /// Returns a challenge parameter such as `realm`; an empty string if absent.
    String parameter(String name) {
        return parameters.getOrDefault(name, "");
    }

    /// Returns whether the registry rejected the request because the token's scope does not cover the request.
    boolean isOutOfScope() {
        return parameter("error").equals("insufficient_scope");
    }
}
