package io.panal.cli.route;

import io.panal.api.request.Operation;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The swarm service that runs Traefik 2 or 3.
///
/// @param spec the service spec, in the Engine API's format
record TraefikService(ServiceSpecView spec) {
    /// Matches the name of a Traefik image in any registry, except version 1.
    private static final Pattern IMAGE = Pattern.compile("(.*/)?traefik(:(?!v?1\\b)[^/]*|@.*)?");
    /// Captures the name and value of a Traefik command line flag.
    private static final Pattern FLAG = Pattern.compile("(?s)--?([^=\\s]+)[=\\s]?(.*)");

    /// Finds the Traefik service by name or by auto-detection.
    ///
    /// Any deployer can run Traefik's image, so auto-detection requires a published web port or a bind mount,
    /// which need an administrator's grant.
    ///
    /// @param name the service that the user chose; empty to auto-detect
    /// @throws CommandFailure if the named service is missing, or the choice is ambiguous
    static Optional<TraefikService> find(ServiceSource swarm, String name) throws CommandFailure {
        List<TraefikService> all = swarm.services().stream()
                .map(spec -> new TraefikService(new ServiceSpecView(spec)))
                .filter(service ->
                        name.isEmpty() ? service.isTraefik() : service.name().equals(name))
                .toList();
        if (all.isEmpty() && !name.isEmpty()) {
            throw CommandFailure.because("--traefik-service: there is no service " + name);
        }
        if (all.isEmpty() || !name.isEmpty()) {
            return all.stream().findFirst();
        }
        List<TraefikService> likely = all.stream()
                .filter(service ->
                        service.webPorts().findAny().isPresent() || (all.size() == 1 && service.hasBindMount()))
                .toList();
        if (likely.size() != 1) {
            throw CommandFailure.because("name the Traefik that everybody may reach with --traefik-service: "
                    + String.join(" or ", all.stream().map(TraefikService::name).toList()));
        }
        return Optional.of(likely.getFirst());
    }

    String name() {
        return spec.name();
    }

    /// Returns the `ContainerSpec` of Traefik's service.
    ContainerSpecView container() {
        return spec.containerSpec();
    }

    Map<String, String> environment() {
        Map<String, String> variables = new TreeMap<>();
        container().env().stream()
                .map(variable -> variable.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        return variables;
    }

    /// Returns the options set by `TRAEFIK_*` environment variables, keyed by the equivalent flag name.
    Map<String, String> environmentOptions() {
        Map<String, String> options = new TreeMap<>();
        environment().forEach((name, text) -> {
            if (name.startsWith("TRAEFIK_")) {
                options.put(
                        name.substring("TRAEFIK_".length())
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '.'),
                        text);
            }
        });
        return options;
    }

    /// Parses Traefik's command line flags, even inside a shell script, keyed by lowercase name. Like Traefik,
    /// joins repeated lists and accepts a single dash.
    Map<String, String> flags() {
        Map<String, String> flags = new TreeMap<>();
        String line = String.join(" ", container().command()) + " "
                + String.join(" ", container().args());
        for (String word : line.split("[\"']?[\\s\\\\]+[\"']?(?=--|-[a-zA-Z]{3,}[.=])", -1)) {
            Matcher flag = FLAG.matcher(word);
            if (flag.matches()) {
                String name = flag.group(1).toLowerCase(Locale.ROOT);
                String text = word.contains("=") || !flag.group(2).isBlank()
                        ? flag.group(2).strip()
                        : "true";
                flags.merge(
                        name,
                        text.replaceAll("^[\"']|[\"']$", ""),
                        (first, next) -> name.endsWith(".middlewares") ? first + "," + next : next);
            }
        }
        return flags;
    }

    /// Returns the published port, 80 or 443, that maps to a container port, or 0 if none. On the host network,
    /// returns the port unchanged.
    int publishedWebPort(int port, ServiceSource swarm) throws IOException {
        for (TaskSpecView.Attachment network : spec.taskTemplate().networks()) {
            String target = network.target();
            String name = swarm.engine().isEmpty()
                    ? target
                    : new NetworkView(swarm.engine().get().get(Operation.NETWORK_INSPECT, target)).name();
            if (name.equals("host")) {
                return port;
            }
        }
        return webPorts()
                .filter(published -> published.targetPort() == port)
                .mapToInt(published -> (int) published.publishedPort())
                .max()
                .orElse(0);
    }

    /// Returns the service's port mappings that publish port 80 or 443, except for UDP.
    private Stream<PortView> webPorts() {
        return spec.ports().stream()
                .filter(port -> List.of(80L, 443L).contains(port.publishedPort())
                        && !port.protocol().equals("udp"));
    }

    private boolean hasBindMount() {
        return container().mounts().stream().anyMatch(mount -> mount.type().equals("bind"));
    }

    /// Returns whether the service appears to run Traefik, judging by the image or the provider options.
    private boolean isTraefik() {
        return IMAGE.matcher(container().image()).matches()
                || Stream.concat(flags().keySet().stream(), environmentOptions().keySet().stream())
                        .anyMatch(option -> option.matches("providers\\.(docker|swarm).*"));
    }
}
