package io.panal.images.outside;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Selects the proxy for a URL from the environment variables `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, by the
/// rules of dockerd.
///
/// Only `localhost` and loopback addresses are exempt by default. Source: Go's package `httpproxy`.
public final class Proxies {
    /// Splits a `NO_PROXY` entry of the form `host:port`.
    private static final Pattern HOST_WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");

    /// The value of `HTTPS_PROXY`; empty if unset.
    private final String httpsProxy;
    /// The value of `HTTP_PROXY`; empty if unset.
    private final String httpProxy;
    /// The lower-case hosts, domains and CIDR ranges from `NO_PROXY`, which bypass the proxy.
    private final List<String> noProxyEntries;

    Proxies(Map<String, String> environment) {
        httpsProxy = variable(environment, "HTTPS_PROXY");
        httpProxy = variable(environment, "HTTP_PROXY");
        noProxyEntries = Stream.of(variable(environment, "NO_PROXY").split(",", -1))
                .map(entry -> entry.strip().toLowerCase(Locale.ROOT))
                .map(entry -> entry.startsWith("*.") ? entry.substring(1) : entry)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /// Returns the value of an environment variable, and falls back to the name in lower case; an empty string if
    /// neither is set.
    public static String variable(Map<String, String> environment, String name) {
        String upper = environment.getOrDefault(name, "");
        return upper.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : upper;
    }

    /// Replaces the user and password in a proxy's address with `xxxxx`, even if the address is invalid or quoted.
    public static String maskCredentials(String address) {
        return address.replaceFirst("(?s)^(\\W*(?:https?|socks5h?)://)?.*@", "$1xxxxx:xxxxx@");
    }

    /// Returns whether requests for the URL are sent through a proxy.
    public boolean isUsedFor(URI url) {
        String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT);
        int port = url.getPort() >= 0 ? url.getPort() : isTls(url) ? 443 : 80;
        return !proxyAddressFor(url).isEmpty()
                && !AddressRanges.isThisHost(host)
                && noProxyEntries.stream().noneMatch(entry -> matchesNoProxyEntry(entry, host, port));
    }

    /// Returns the proxy for a URL, or empty for a direct connection.
    ///
    /// @throws SettingsException if the proxy's address is invalid
    Optional<ProxyServer> server(URI url) throws IOException {
        return isUsedFor(url) ? Optional.of(ProxyServer.parse(proxyAddressFor(url))) : Optional.empty();
    }

    /// Returns the proxy configured for the URL's scheme, ignoring `NO_PROXY`; empty if unset.
    private String proxyAddressFor(URI url) {
        return isTls(url) ? httpsProxy : httpProxy;
    }

    /// Returns whether the URL's scheme is `https`.
    static boolean isTls(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /// Returns whether a `NO_PROXY` entry, which may be `*` or have a port, exempts this host and port.
    private static boolean matchesNoProxyEntry(String entry, String host, int port) {
        Matcher parts = HOST_WITH_PORT.matcher(entry);
        if (parts.matches()) {
            return parts.group(2).equals(Integer.toString(port)) && matchesNoProxyEntry(parts.group(1), host);
        }
        return entry.equals("*") || matchesNoProxyEntry(entry, host);
    }

    /// Returns whether a `NO_PROXY` entry matches a host. Names are not resolved, so an address range matches only
    /// literal IP addresses.
    private static boolean matchesNoProxyEntry(String entry, String host) {
        Optional<InetAddress> address = AddressRanges.address(host);
        if (address.isPresent()) {
            return AddressRanges.contains(entry, address.get()) || address.equals(AddressRanges.address(entry));
        }
        return entry.startsWith(".") ? host.endsWith(entry) : host.equals(entry) || host.endsWith("." + entry);
    }

    /// Returns the proxy environment variables for a child process, in both upper and lower case, because curl and
    /// apt read only lower case.
    ///
    /// Adds the loopback hosts to `NO_PROXY`, which curl and apt do not exempt by default.
    Map<String, String> variables() {
        if (httpProxy.isEmpty() && httpsProxy.isEmpty()) {
            return Map.of();
        }
        String direct = noProxyEntries.contains("*")
                ? "*"
                : String.join(
                        ",",
                        Stream.concat(noProxyEntries.stream(), Stream.of("localhost", "127.0.0.1", "::1"))
                                .toList());
        Map<String, String> variables = new HashMap<>();
        for (var variable : Map.of(
                        "HTTP_PROXY",
                        normalizeProxyUrl(httpProxy),
                        "HTTPS_PROXY",
                        normalizeProxyUrl(httpsProxy),
                        "NO_PROXY",
                        direct)
                .entrySet()) {
            variables.put(variable.getKey(), variable.getValue());
            variables.put(variable.getKey().toLowerCase(Locale.ROOT), variable.getValue());
        }
        return Map.copyOf(variables);
    }

    /// Returns a proxy setting as a well-formed URL for child processes, or with the credentials masked if
    /// unparsable.
    private static String normalizeProxyUrl(String setting) {
        try {
            return ProxyServer.parse(setting).url();
        } catch (IOException _) {
            // Mask the password, because the child process prints an address that cannot be parsed.
            return maskCredentials(setting);
        }
    }
}
