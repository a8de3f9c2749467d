package io.panal.node.engine.containers;

import static io.panal.api.text.ExposedPorts.protocol;

import io.panal.api.request.Query;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.Volumes;
import io.panal.core.engine.Filters;
import io.panal.http.HttpRefusal;
import io.panal.node.host.ContainerDetails;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/// Parses and evaluates the filters of `docker ps`.
final class ContainerFilters {
    private static final List<String> FILTER_NAMES = List.of(
            "ancestor",
            "before",
            "exited",
            "expose",
            "health",
            "id",
            "is-task",
            "isolation",
            "label",
            "name",
            "network",
            "publish",
            "since",
            "status",
            "volume");
    /// The valid values of `docker ps --filter status=`.
    private static final List<String> STATUSES =
            List.of("created", "running", "paused", "restarting", "removing", "exited", "dead");
    private static final List<String> HEALTH_STATUSES = List.of("none", "starting", "healthy", "unhealthy");
    /// Matches a `publish` or `expose` filter value, such as `8000-8090/tcp`.
    private static final Pattern PORT_RANGE = Pattern.compile("[0-9]{1,5}(-[0-9]{1,5})?(/(tcp|udp|sctp))?");

    private ContainerFilters() {}

    /// Parses and validates the filters of `docker ps`.
    static Filters of(Query query) throws HttpRefusal {
        Filters filters = Filters.of(query, FILTER_NAMES);
        requireKnownValues(filters, "status", "state", STATUSES);
        requireKnownValues(filters, "health", "health", HEALTH_STATUSES);
        requireFormat(filters, "exited", Pattern.compile("-?[0-9]{1,9}"), "invalid syntax: it must be an exit code");
        requireFormat(filters, "is-task", Pattern.compile("true|false|0|1"), "it must be true or false");
        requireFormat(filters, "publish", PORT_RANGE, "it is PORT[-PORT][/PROTOCOL]");
        requireFormat(filters, "expose", PORT_RANGE, "it is PORT[-PORT][/PROTOCOL]");
        return filters;
    }

    /// Fails with 400 if the named filter has a value outside `allowedValues`.
    private static void requireKnownValues(Filters filters, String filter, String valueName, List<String> allowedValues)
            throws HttpRefusal {
        for (String value : filters.all(filter)) {
            if (!allowedValues.contains(value)) {
                throw new HttpRefusal(
                        400,
                        "invalid filter '%s=%s': invalid value for %s (%s): must be one of %s"
                                .formatted(filter, value, valueName, value, String.join(", ", allowedValues)));
            }
        }
    }

    /// Fails with 400 and `reason` if a value of the named filter does not match `form`.
    private static void requireFormat(Filters filters, String filter, Pattern form, String reason) throws HttpRefusal {
        for (String value : filters.all(filter)) {
            if (!form.matcher(value).matches()) {
                throw new HttpRefusal(400, "invalid filter '%s=%s': %s".formatted(filter, value, reason));
            }
        }
    }

    /// Returns whether a `status` or `exited` filter is set, so that stopped containers must be considered too.
    static boolean includesStopped(Filters filters) {
        return !filters.all("status").isEmpty() || !filters.all("exited").isEmpty();
    }

    /// Returns whether a container matches the filters, apart from `expose`, `before` and `since`.
    static boolean matches(Container container, Filters filters) {
        var labels = container.plan().labels();
        return filters.matchesPrefix("id", container.id())
                && matchesName(container.plan().name(), filters.all("name"))
                && filters.matchesLabels("label", labels)
                && filters.matchesExactly("status", ContainerJson.status(container))
                && filters.matchesExactly(
                        "health",
                        container
                                .health()
                                .map(health -> health.status().apiName())
                                .orElse("none"))
                && matchesExitCode(container.state(), filters)
                && matchesAncestor(container, filters)
                && matchesIsTask(container.isOfTask(), filters)
                && matchesVolume(container, filters)
                && matchesNetwork(container, filters)
                && matchesPublish(container, filters);
    }

    private static boolean matchesIsTask(boolean isTask, Filters filters) {
        return filters.matchesExactly("is-task", String.valueOf(isTask))
                || filters.matchesExactly("is-task", isTask ? "1" : "0");
    }

    /// Evaluates the `publish` filter against a container's host ports. Values look like `8080`, `8080/tcp` or
    /// `8000-8090/tcp`.
    private static boolean matchesPublish(Container container, Filters filters) {
        return filters.all("publish").isEmpty()
                || ContainerDetails.of(container).ports().entrySet().stream()
                        .anyMatch(entry -> entry.getValue().stream()
                                .anyMatch(binding -> isPortInRanges(
                                        binding.hostPort(), protocol(entry.getKey()), filters.all("publish"))));
    }

    /// Evaluates the `expose` filter, a port or port range, against a container's own ports. [#matches] omits this
    /// filter, because the image is needed.
    ///
    /// @param imagePorts the ports that the image exposes, as `port/protocol`
    static boolean matchesExpose(Container container, List<String> imagePorts, Filters filters) {
        ContainerDetails details = ContainerDetails.of(container);
        return Stream.concat(
                        details.config().ports(imagePorts).stream(),
                        details.hostConfig().portBindings().keySet().stream())
                .anyMatch(port -> isPortInRanges(port.split("/", 2)[0], protocol(port), filters.all("expose")));
    }

    /// Returns whether a port lies in any requested range, such as `8000-8090/tcp`.
    private static boolean isPortInRanges(String port, String protocol, List<String> requested) {
        return port.matches("[0-9]{1,5}")
                && requested.stream()
                        .filter(range -> protocol(range).equals(protocol))
                        .map(range -> range.split("/", 2)[0].split("-", 2))
                        .filter(ends -> Stream.of(ends).allMatch(end -> end.matches("[0-9]{1,5}")))
                        .anyMatch(ends -> Integer.parseInt(ends[0]) <= Integer.parseInt(port)
                                && Integer.parseInt(port) <= Integer.parseInt(ends[ends.length - 1]));
    }

    /// Evaluates the `name` filter. As in Docker, each value is a regular expression that is searched for in
    /// `/name`.
    private static boolean matchesName(String name, List<String> requested) {
        return requested.isEmpty() || requested.stream().anyMatch(text -> matchesNamePattern(text, name));
    }

    /// Searches a container name for a regular expression, or for a plain substring if the expression is invalid.
    private static boolean matchesNamePattern(String text, String name) {
        try {
            Pattern pattern = Pattern.compile(text);
            return pattern.matcher("/" + name).find() || pattern.matcher(name).find();
        } catch (PatternSyntaxException plainText) {
            return name.contains(text);
        }
    }

    private static boolean matchesExitCode(ContainerState state, Filters filters) {
        return filters.all("exited").isEmpty()
                || (state instanceof ContainerState.Exited ended
                        && filters.matchesExactly("exited", String.valueOf(ended.code())));
    }

    /// Evaluates the `ancestor` filter against the container's image name, with or without tag and digest.
    private static boolean matchesAncestor(Container container, Filters filters) {
        String familiar = ContainerDetails.image(container);
        return filters.all("ancestor").isEmpty()
                || filters.matchesExactly("ancestor", familiar)
                || filters.matchesExactly("ancestor", familiar.replaceFirst("@.*$", ""))
                || filters.matchesExactly("ancestor", familiar.replaceFirst("[:@][^/]*$", ""))
                || filters.matchesExactly("ancestor", container.plan().image());
    }

    private static boolean matchesVolume(Container container, Filters filters) {
        return filters.all("volume").isEmpty()
                || container.plan().mounts().stream()
                        .anyMatch(mount -> filters.matchesExactly("volume", mount.target())
                                || (mount instanceof MountPlan.Bind bind
                                        && filters.matchesExactly("volume", bind.source()))
                                || (mount instanceof MountPlan.Volume volume
                                        && filters.matchesExactly("volume", Volumes.nameOf(Path.of(volume.source())))));
    }

    private static boolean matchesNetwork(Container container, Filters filters) {
        ContainerDetails details = ContainerDetails.of(container);
        String mode = details.networkMode();
        if (!details.taskNetworks().isEmpty()) {
            return details.taskNetworks().stream()
                    .anyMatch(network -> filters.matchesExactly("network", network.name())
                            || filters.matchesExactly("network", network.id()));
        }
        return details.endpoints().isEmpty()
                ? filters.matchesExactly("network", mode.equals("default") ? "bridge" : mode)
                : details.endpoints().stream()
                        .anyMatch(endpoint -> filters.matchesExactly("network", endpoint.network()));
    }
}
