package io.panal.core.model;

import io.panal.core.codec.Since;
import io.panal.core.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A host name and a path that every node answers by HTTPS, and the port of the service's tasks behind them.
///
/// The constructor accepts only characters that mean nothing in a proxy's configuration, also from a leader's orders.
///
/// @param host in lower case; `*.example.com` stands for one more label
/// @param path whole segments such as `/api/v1`; empty for all paths that no other route has
@Since("0.2.0")
public record Route(String host, String path, int port) {
    /// The label of a service with its routes: `shop.example.com:8080, example.com/api:9000`.
    public static final String LABEL = "io.panal.https";

    /// The label of a service that names a secret with its own certificate and key.
    public static final String CERTIFICATE = LABEL + ".certificate";

    /// For a [#LABEL] among the labels of containers.
    public static final String MISPLACED =
            LABEL + " must be a label of the service, under deploy.labels, not of its containers";

    private static final Pattern HOST_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern PATH = Pattern.compile("(/(?!\\.{1,2}(/|$))[A-Za-z0-9._~-]++)*+");
    private static final Pattern ENTRY = Pattern.compile("([^/:]*+)([^:]*+):([0-9]{1,5})");
    private static final int HOST_CHARACTERS_MAX = 253;
    private static final int PATH_CHARACTERS_MAX = 200;

    /// @throws IllegalArgumentException with a message for the user
    public Route {
        requireHost(host);
        if (path.length() > PATH_CHARACTERS_MAX || !PATH.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "%s is no path: write segments of letters, digits and ._~- such as /api/v1"
                            .formatted(quoted(path)));
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("%d is no port from 1 to 65535".formatted(port));
        }
    }

    /// @throws IllegalArgumentException with a message for the user
    public static void requireHost(String host) {
        List<String> labels = List.of((host.startsWith("*.") ? host.substring(2) : host).split("\\.", -1));
        if (host.length() > HOST_CHARACTERS_MAX
                || !labels.stream().allMatch(HOST_LABEL.asMatchPredicate())
                || Character.isDigit(labels.getLast().charAt(0))
                || (labels.size() == 1 && !host.equals("localhost"))) {
            throw new IllegalArgumentException(
                    "%s is no host name such as shop.example.com or shop.test: it needs a domain, and only a to z, digits and hyphens between its dots"
                            .formatted(quoted(host)));
        }
    }

    /// A route as a person writes it: the host in any case, and the path with or without a slash at its end.
    ///
    /// @throws IllegalArgumentException with a message for the user
    static Route written(String host, String path, int port) {
        return new Route(
                host.toLowerCase(Locale.ROOT), path.endsWith("/") ? path.substring(0, path.length() - 1) : path, port);
    }

    /// Reads the value of [#LABEL].
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static List<Route> parse(String text) {
        List<Route> routes = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            Matcher parts = ENTRY.matcher(entry.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "%s is no route: %swrite the name and the container's port, such as shop.example.com:8080 or example.com/api:9000, with commas between routes"
                                .formatted(
                                        quoted(entry.strip()),
                                        entry.contains("://") ? "leave out https://, and " : ""));
            }
            routes.add(written(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3))));
        }
        return distinct(routes);
    }

    /// @throws IllegalArgumentException if a name leads to two ports
    static List<Route> distinct(List<Route> routes) {
        Map<String, Route> byName = new LinkedHashMap<>();
        for (Route route : routes) {
            if (!byName.computeIfAbsent(route.name(), _ -> route).equals(route)) {
                throw new IllegalArgumentException("%s leads to two ports".formatted(route.name()));
            }
        }
        return List.copyOf(byName.values());
    }

    static String quoted(String text) {
        return "\"" + Printable.line(text, 100) + "\"";
    }

    /// Host and path, which belong to one service.
    public String name() {
        return host + path;
    }

    /// Whether a host is below a domain that no public authority certifies (RFC 6761, and ICANN's `.internal`).
    public static boolean isPrivate(String host) {
        return privateDomains().contains(host.substring(host.lastIndexOf('.') + 1));
    }

    public static List<String> privateDomains() {
        return List.of("test", "localhost", "internal");
    }
}
