package io.panal.cli.route;

import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.RouteLink;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikFiles;
import io.panal.core.route.RouteResolver;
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

/// Finds the service of the swarm to which a router in Traefik's files leads.
final class TraefikBackends {
    private static final Pattern URL = Pattern.compile("(https?|h2c)://(?:tasks\\.)?([\\w.-]+)(?::([0-9]+))?/?");
    private static final Pattern OF_LABELS = Pattern.compile("(.+)@(docker|swarm)");

    /// A port of a service's tasks.
    record Backend(String service, int port, boolean usesTls) {}

    private final List<ServiceSpec> services;
    private final Optional<ServiceSpec> traefik;
    private final RouteResolver resolver;
    private final Map<String, JsonObject> definitions = new TreeMap<>();

    TraefikBackends(List<ServiceSpec> services, Optional<ServiceSpec> traefik) {
        this.services = services;
        this.traefik = traefik;
        this.resolver = RouteResolver.forServices(services, HttpsSettings.NONE);
    }

    /// Adds an entry of `http.services`. Two different entries with one name cancel each other.
    void define(String name, JsonObject definition) {
        definitions.merge(
                name, definition, (first, next) -> first.map().equals(next.map()) ? first : JsonObject.empty());
    }

    /// Returns the backend that a router's `service` names.
    ///
    /// @throws CommandFailure unless that is exactly one port of one service of the swarm
    Backend find(String name) throws CommandFailure {
        Matcher ofLabels = OF_LABELS.matcher(name);
        Set<Backend> backends = ofLabels.matches() ? findInLabels(ofLabels.group(1)) : findInFiles(name);
        if (backends.size() != 1) {
            throw CommandFailure.because("its service %s is not one port of one service of this swarm".formatted(name));
        }
        return backends.iterator().next();
    }

    /// Returns the options of a service's load balancer that Panal passes over.
    List<String> ignoredOptions(String name) {
        JsonObject balancer = definition(name).tree("loadbalancer");
        boolean passesHost = "true".equalsIgnoreCase(String.valueOf(balancer.at("passhostheader")));
        return balancer.map().keySet().stream()
                .filter(option -> !option.equals("servers") && !(option.equals("passhostheader") && passesHost))
                .toList();
    }

    private JsonObject definition(String name) {
        return definitions.getOrDefault(
                name.toLowerCase(Locale.ROOT).replace(TraefikFiles.PROVIDER, ""), JsonObject.empty());
    }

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

    /// Resolves a name as DNS does for Traefik's service. Without that service, the name must be unique.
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
