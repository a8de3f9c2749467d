package io.panal.cli.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.RouteLink;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.route.RouteResolver;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Resolves the `service` of a router in Traefik's configuration files to a swarm service and port.
final class TraefikBackends {
    /// Captures the scheme, service host name and optional port of a server URL in Traefik's files.
    private static final Pattern URL = Pattern.compile("(https?|h2c)://(?:tasks\\.)?([\\w.-]+)(?::([0-9]+))?/?");
    /// Matches a Traefik service defined by labels (`@docker` or `@swarm`), and captures the name.
    private static final Pattern OF_LABELS = Pattern.compile("(.+)@(docker|swarm)");

    /// The swarm service and task port to which a Traefik router forwards requests.
    ///
    /// @param usesTls whether the tasks expect HTTPS on the port
    record Backend(String service, int port, boolean usesTls) {}

    /// The swarm services whose labels may define Traefik backends.
    private final List<ServiceSpec> services;
    /// Traefik's own service, whose networks determine how host names resolve; empty if unknown.
    private final Optional<ServiceSpec> traefik;
    /// Resolves the host names in backend URLs to swarm services.
    private final RouteResolver resolver;
    /// The `http.services` entries of Traefik's files, by lowercase name.
    private final Map<String, JsonObject> definitions = new TreeMap<>();

    TraefikBackends(List<ServiceSpec> services, Optional<ServiceSpec> traefik) {
        this.services = services;
        this.traefik = traefik;
        this.resolver = RouteResolver.forServices(services, HttpsSettings.NONE);
    }

    /// Registers an entry of Traefik's `http.services`. Conflicting definitions of the same name leave the name
    /// undefined.
    void define(String name, JsonObject definition) {
        definitions.merge(
                name, definition, (first, next) -> first.map().equals(next.map()) ? first : JsonObject.empty());
    }

    /// Resolves a Traefik router's `service` option to a backend, using service labels or Traefik's files.
    ///
    /// @throws CommandFailure unless the name resolves to exactly one port of a single swarm service
    Backend find(String name) throws CommandFailure {
        Matcher ofLabels = OF_LABELS.matcher(name);
        Set<Backend> backends = ofLabels.matches() ? findInLabels(ofLabels.group(1)) : findInFiles(name);
        if (backends.size() != 1) {
            throw CommandFailure.because("its service %s is not one port of one service of this swarm".formatted(name));
        }
        return backends.iterator().next();
    }

    /// Returns the `loadBalancer` options of a Traefik service that have no effect in Panal.
    List<String> ignoredOptions(String name) {
        JsonObject balancer = definition(name).tree("loadbalancer");
        boolean passesHost = "true".equalsIgnoreCase(String.valueOf(balancer.at("passhostheader")));
        return balancer.map().keySet().stream()
                .filter(option -> !option.equals("servers") && !(option.equals("passhostheader") && passesHost))
                .toList();
    }

    /// Returns the `http.services` entry with this name, ignoring case and the file provider's suffix; an empty
    /// object if undefined.
    private JsonObject definition(String name) {
        return definitions.getOrDefault(
                name.toLowerCase(Locale.ROOT).replace(TraefikFiles.PROVIDER, ""), JsonObject.empty());
    }

    /// Resolves the server URLs of a service defined in Traefik's files to backends.
    ///
    /// @throws CommandFailure if the definition has more than a `loadBalancer`, or a URL names no swarm service or
    ///     an invalid port
    private Set<Backend> findInFiles(String name) throws CommandFailure {
        // A service can have middlewares of its own.
        if (definition(name).map().size() > 1) {
            throw CommandFailure.because("its service %s has more than a loadBalancer".formatted(name));
        }
        Set<Backend> backends = new LinkedHashSet<>();
        for (JsonObject server : definition(name).trees("loadbalancer.servers")) {
            Matcher url = URL.matcher(server.text("url"));
            Optional<String> service = url.matches() ? resolveHost(url.group(2)) : Optional.empty();
            if (service.isEmpty()) {
                throw CommandFailure.because("a URL of its service %s names no service of this swarm".formatted(name));
            }
            boolean usesTls = url.group(1).equals("https");
            String port = Objects.requireNonNullElse(url.group(3), usesTls ? "443" : "80");
            backends.add(new Backend(service.get(), parsePort(port), usesTls));
        }
        return backends;
    }

    /// Returns the backends that swarm services declare in `traefik.http.services.NAME.*` labels. Skips
    /// declarations that lack a port or have middlewares.
    private Set<Backend> findInLabels(String name) throws CommandFailure {
        String prefix = "traefik.http.services.%s.".formatted(name);
        Set<Backend> backends = new LinkedHashSet<>();
        for (ServiceSpec spec : services) {
            Map<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            labels.putAll(spec.labels());
            String port = labels.get(prefix + "loadbalancer.server.port");
            if (port != null && !labels.containsKey(prefix + "middlewares")) {
                boolean usesTls = "https".equalsIgnoreCase(labels.get(prefix + "loadbalancer.server.scheme"));
                backends.add(new Backend(spec.name(), parsePort(port), usesTls));
            }
        }
        return backends;
    }

    /// Finds the swarm service that a backend host name in Traefik's configuration refers to, as DNS would in a
    /// Traefik task. If the service that runs Traefik is unknown, exactly one service must match the host name.
    private Optional<String> resolveHost(String host) {
        if (traefik.isPresent()) {
            return resolver.resolveAuthService(host, traefik.get())
                    .filter(name -> !name.equals(traefik.get().name()));
        }
        List<ServiceSpec> candidates = resolver.services().apply(RouteLink.IS_CALLED, host);
        return candidates.size() == 1 ? Optional.of(candidates.getFirst().name()) : Optional.empty();
    }

    private static int parsePort(String text) throws CommandFailure {
        if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > 65_535) {
            throw CommandFailure.because(text + " is no port");
        }
        return Integer.parseInt(text);
    }
}
