package io.panal.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the common labels of Traefik 2 and 3: `enable`, a router's `rule`, and a service's port.
///
/// Any label that could restrict or change a request makes the whole reading fail: it may be the password.
final class TraefikLabels {
    static final String ENABLE = "traefik.enable";
    static final String MISPLACED =
            "Traefik's labels must be labels of the service, under deploy.labels, not of its containers";

    /// These choose networks and certificates, which Panal chooses itself.
    private static final Pattern HARMLESS = Pattern.compile("traefik\\.(enable"
            + "|(docker|swarm)\\.(network|lbswarm)|http\\.routers\\.[^.]+\\.(tls|tls\\.certresolver))");

    private static final Pattern ROUTER =
            Pattern.compile("traefik\\.http\\.routers\\.([^.]+)\\.(rule|service|entrypoints)");
    private static final Pattern PORT =
            Pattern.compile("traefik\\.http\\.services\\.([^.]+)\\.loadbalancer\\.server\\.port");

    /// An entry point with another name may be a port that only a private network reaches.
    private static final List<String> PUBLIC_ENTRIES = List.of("web", "websecure", "http", "https");

    /// Another value may choose a Traefik for a private network. This one is that of dockerswarm.rocks.
    private static final String PUBLIC_INSTANCE = "traefik.constraint-label=traefik-public";

    private static final String HOST = "Host\\(`[^`]++`(?: *+, *+`[^`]++`)*+\\)";
    private static final String HOSTS = HOST + "(?: *+\\|\\| *+" + HOST + ")*+";

    /// Without brackets, a prefix would belong only to the last of several hosts.
    private static final Pattern RULE =
            Pattern.compile("(%1$s)|(%2$s|\\(%1$s\\))(?: *+&& *+PathPrefix\\(`([^`]++)`\\))?".formatted(HOSTS, HOST));

    private static final Pattern QUOTED = Pattern.compile("`([^`]++)`");

    private TraefikLabels() {}

    static boolean isEnabled(Map<String, String> labels) {
        return labels.getOrDefault(ENABLE, "").equalsIgnoreCase("true");
    }

    /// @throws IllegalArgumentException with a message for the user
    static List<Route> routes(Map<String, String> labels) {
        Map<String, Map<String, String>> routers = new TreeMap<>();
        Map<String, Integer> ports = new TreeMap<>();
        labels.forEach((written, value) -> {
            String name = written.toLowerCase(Locale.ROOT);
            Matcher router = ROUTER.matcher(name);
            Matcher port = PORT.matcher(name);
            if (router.matches() && (!router.group(2).equals("entrypoints") || isPublic(value))) {
                routers.computeIfAbsent(router.group(1), _ -> new TreeMap<>()).put(router.group(2), value.strip());
            } else if (port.matches() && value.matches("[0-9]{1,5}")) {
                ports.put(port.group(1), Integer.valueOf(value));
            } else if (name.startsWith("traefik.")
                    && !HARMLESS.matcher(name).matches()
                    && !(name + "=" + value).equals(PUBLIC_INSTANCE)) {
                throw new IllegalArgumentException(
                        "Panal does not understand the label %s, and it may protect the service: keep Traefik, or, if everybody may reach the service, use the label %s"
                                .formatted(Route.quoted(written + "=" + shown(name, value)), Route.LABEL));
            }
        });
        if (routers.isEmpty()) {
            throw new IllegalArgumentException("the label traefik.http.routers.NAME.rule is missing");
        }
        List<Route> routes = new ArrayList<>();
        routers.values().forEach(router -> routes.addAll(routes(router.getOrDefault("rule", ""), port(router, ports))));
        return Route.distinct(routes);
    }

    /// The names in the rules that Panal understands, whatever the other labels say.
    static List<Route> named(Map<String, String> labels) {
        return new TreeMap<>(labels)
                .entrySet().stream()
                        .filter(label -> label.getKey().matches("(?i)traefik\\.http\\.routers\\.[^.]+\\.rule"))
                        .flatMap(label -> {
                            try {
                                return routes(label.getValue().strip(), 1).stream();
                            } catch (IllegalArgumentException _) {
                                return Stream.empty();
                            }
                        })
                        .toList();
    }

    /// Other values may be the hashes of passwords.
    private static String shown(String name, String value) {
        return name.endsWith(".entrypoints") || name.endsWith(".constraint-label") ? value : "...";
    }

    private static boolean isPublic(String entries) {
        return Stream.of(entries.split(",", -1)).map(String::strip).allMatch(PUBLIC_ENTRIES::contains);
    }

    private static int port(Map<String, String> router, Map<String, Integer> ports) {
        String service = router.get("service");
        Optional<Integer> port = service == null
                ? ports.values().stream().findFirst().filter(_ -> ports.size() == 1)
                : Optional.ofNullable(ports.get(service.toLowerCase(Locale.ROOT)));
        return port.orElseThrow(() -> new IllegalArgumentException(
                "a router needs exactly one label traefik.http.services.NAME.loadbalancer.server.port"));
    }

    private static List<Route> routes(String rule, int port) {
        Matcher parts = RULE.matcher(rule);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "Panal does not understand the rule %s: it knows Host(`...`), several with ||, and && PathPrefix(`...`)"
                            .formatted(Route.quoted(rule)));
        }
        String path = parts.group(3) == null ? "" : parts.group(3);
        return QUOTED.matcher(parts.group(parts.group(1) == null ? 2 : 1))
                .results()
                .map(host -> Route.written(host.group(1), path, port))
                .toList();
    }
}
