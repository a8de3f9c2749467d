package io.panal.api.model;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The settings with which the managers serve the dashboard (`panal dashboard serve`).
///
/// @param name the host name in lower case, which no route may use
/// @param port the port in the browser's address; not [#HTTPS_PORT] only behind something that forwards it there
/// @param allowed the addresses and networks of the permitted clients; empty for all clients
/// @param certificate the name of the secret with the user's certificate; empty if the swarm obtains one
/// @param idle the time without a signed-in browser after which the page's process ends
/// @param epoch the id, chosen by the leader, with which all links and sessions end; empty in a request
public record Dashboard(String name, int port, List<String> allowed, String certificate, Duration idle, String epoch) {
    /// The port on which the managers serve the dashboard.
    public static final int HTTPS_PORT = 443;

    /// The default time without a signed-in browser after which the page's process ends.
    public static final Duration DEFAULT_IDLE = Duration.ofMinutes(15);

    /// Splits what a user types or pastes, such as `https://panal.example.com:8443/`, into name and port.
    private static final Pattern ADDRESS = Pattern.compile("(?:https://)?([^:/]*?)\\.?(?::([0-9]{1,5}))?/?");

    /// Matches an IPv4 address, or an IPv6 address with or without brackets and a port.
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]++|(?:https://)?\\[?[0-9a-f]*+:[0-9a-f]*+:.*+");

    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public Dashboard {
        requireName(name);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("%d is no port from 1 to 65535".formatted(port));
        }
        if (idle.toSeconds() < 1 || idle.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the idle time must be between 1s and 24h");
        }
        allowed = allowed.isEmpty() ? List.of() : new RouteRule.Allow(allowed).networks();
    }

    /// Returns the default settings for `NAME` or `NAME:PORT`.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static Dashboard at(String address) {
        String text = address.toLowerCase(Locale.ROOT);
        Matcher parts = ADDRESS.matcher(text);
        boolean isSplit = parts.matches();
        int port = (isSplit && parts.group(2) != null) ? Integer.parseInt(parts.group(2)) : HTTPS_PORT;
        return new Dashboard(isSplit ? parts.group(1) : text, port, List.of(), "", DEFAULT_IDLE, "");
    }

    /// Rejects all but a single host name.
    private static void requireName(String name) {
        if (IP_ADDRESS.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "%s is an IP address, and passkeys and certificates need a name: use one such as panal.example.com or panal.internal"
                            .formatted(Route.quoteForMessage(name)));
        }
        Route.requireHost(name);
        if (name.startsWith("*") || name.equals(Route.DEFAULT_CERTIFICATE_HOST)) {
            throw new IllegalArgumentException(
                    "%s stands for many names: give the dashboard a single one, such as panal.example.com"
                            .formatted(Route.quoteForMessage(name)));
        }
    }

    /// Returns a copy with the same address, and with other options.
    public Dashboard withOptions(List<String> networks, String certificateSecret, Duration idleTime) {
        return new Dashboard(name, port, networks, certificateSecret, idleTime, epoch);
    }

    /// Returns a copy in another epoch, in which no earlier link or session works.
    public Dashboard withEpoch(String next) {
        return new Dashboard(name, port, allowed, certificate, idle, next);
    }

    /// Returns the exact `Origin` header of the dashboard's pages, such as `https://panal.example.com`.
    public String origin() {
        return "https://" + name + (port == HTTPS_PORT ? "" : ":" + port);
    }

    /// Returns a route for all paths of the name, without rules.
    public Route route() {
        return new Route(name, "", HTTPS_PORT);
    }
}
