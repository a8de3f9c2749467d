package io.panal.images.outside;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The address and credentials of a proxy, parsed from `[SCHEME://][USER:PASSWORD@]HOST[:PORT]`.
///
/// @param host the host name or IP address; an IPv6 address has brackets
/// @param login the percent-decoded `USER:PASSWORD`, with one character for each byte
record ProxyServer(String scheme, String host, int port, Optional<String> login) {
    /// Matches a proxy's address. The last `@` ends the credentials, so a password may contain any character.
    private static final Pattern ADDRESS = Pattern.compile(
            "(?s)(?:([a-zA-Z0-9]+)://)?(?:(.*)@)?([\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?(?:/[^@]*)?");

    /// Matches a `%XX` escape in a proxy's credentials.
    private static final Pattern PERCENT_ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    /// The highest valid port number.
    private static final int PORT_MAX = 65_535;

    /// Parses a proxy address of the form `[SCHEME://][USER:PASSWORD@]HOST[:PORT]`. The scheme defaults to `http`.
    static ProxyServer parse(String text) throws IOException {
        Matcher parts = ADDRESS.matcher(text.strip());
        if (!parts.matches() || (parts.group(4) != null && Integer.parseInt(parts.group(4)) > PORT_MAX)) {
            throw new SettingsException("the proxy's address \"%s\" is invalid: write http://[USER:PASSWORD@]HOST:PORT"
                    .formatted(Proxies.maskCredentials(text)));
        }
        String scheme = parts.group(1) == null ? "http" : parts.group(1).toLowerCase(Locale.ROOT);
        int defaultPort = switch (scheme) {
            case "http" -> 80;
            case "https" -> 443;
            default -> 1080;
        };
        return new ProxyServer(
                scheme,
                parts.group(3),
                parts.group(4) == null ? defaultPort : Integer.parseInt(parts.group(4)),
                Optional.ofNullable(parts.group(2)).map(ProxyServer::percentDecode));
    }

    /// Decodes the `%XX` escapes in `USER:PASSWORD` to a character per byte, and adds a missing colon.
    private static String percentDecode(String login) {
        String bytes = new String(login.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return PERCENT_ESCAPE
                .matcher(bytes.contains(":") ? bytes : bytes + ":")
                .replaceAll(escape ->
                        Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    }

    /// Returns the value of the `Proxy-Authorization` header; empty without credentials.
    Optional<String> authorization() {
        return login.map(
                text -> "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /// Returns the proxy's URL, for use by other programs. The credentials are percent-encoded, because a program
    /// that cannot parse the URL would print the URL with the password.
    String url() {
        String escaped = login.map(text -> URLEncoder.encode(text, StandardCharsets.ISO_8859_1)
                                .replace("+", "%20")
                                .replaceFirst("%3A", ":")
                        + "@")
                .orElse("");
        return scheme + "://" + escaped + this;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
