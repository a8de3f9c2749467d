package io.panal.node.engine.containers;

import static io.panal.core.text.ExposedPorts.protocol;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.Volumes;
import io.panal.core.api.Filters;
import io.panal.core.api.Query;
import io.panal.http.HttpRefusal;
import io.panal.node.host.ContainerDetails;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/// The filters of `docker ps`.
final class ContainerFilters {
    private static final List<String> ACCEPTED = List.of(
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
    private static final List<String> STATUSES =
            List.of("created", "running", "paused", "restarting", "removing", "exited", "dead");
    private static final List<String> HEALTHS = List.of("none", "starting", "healthy", "unhealthy");
    private static final Pattern PORTS = Pattern.compile("[0-9]{1,5}(-[0-9]{1,5})?(/(tcp|udp|sctp))?");

    private ContainerFilters() {}

    static Filters of(Query query) throws HttpRefusal {
        Filters filters = Filters.of(query, ACCEPTED);
        refuseOther(filters, "status", "state", STATUSES);
        refuseOther(filters, "health", "health", HEALTHS);
        refuse(filters, "exited", Pattern.compile("-?[0-9]{1,9}"), "invalid syntax: it must be an exit code");
        refuse(filters, "is-task", Pattern.compile("true|false|0|1"), "it must be true or false");
        refuse(filters, "publish", PORTS, "it is PORT[-PORT][/PROTOCOL]");
        refuse(filters, "expose", PORTS, "it is PORT[-PORT][/PROTOCOL]");
        return filters;
    }

    private static void refuseOther(Filters filters, String filter, String what, List<String> known)
            throws HttpRefusal {
        for (String value : filters.all(filter)) {
            if (!known.contains(value)) {
                throw new HttpRefusal(
                        400,
                        "invalid filter '%s=%s': invalid value for %s (%s): must be one of %s"
                                .formatted(filter, value, what, value, String.join(", ", known)));
            }
        }
    }

    private static void refuse(Filters filters, String filter, Pattern form, String reason) throws HttpRefusal {
        for (String value : filters.all(filter)) {
            if (!form.matcher(value).matches()) {
                throw new HttpRefusal(400, "invalid filter '%s=%s': %s".formatted(filter, value, reason));
            }
        }
    }

    /// Whether the filters can match containers that do not run.
    static boolean wantsEnded(Filters filters) {
        return !filters.all("status").isEmpty() || !filters.all("exited").isEmpty();
    }

    static boolean fits(Container container, Filters filters) {
        var labels = container.plan().labels();
        return filters.prefix("id", container.id())
                && named(container.plan().name(), filters.all("name"))
                && filters.labels("label", labels)
                && filters.exact("status", ContainerJson.status(container))
                && filters.exact(
                        "health",
                        container.health().map(health -> health.status().word()).orElse("none"))
                && exited(container.state(), filters)
                && ancestor(container, filters)
                && isTask(container.isOfTask(), filters)
                && mounted(container, filters)
                && networked(container, filters)
                && published(container, filters);
    }

    private static boolean isTask(boolean is, Filters filters) {
        return filters.exact("is-task", String.valueOf(is)) || filters.exact("is-task", is ? "1" : "0");
    }

    /// Matches ports of the host: `8080`, `8080/tcp` or `8000-8090/tcp`.
    private static boolean published(Container container, Filters filters) {
        return filters.all("publish").isEmpty()
                || ContainerDetails.of(container).ports().entrySet().stream()
                        .anyMatch(entry -> entry.getValue().stream()
                                .anyMatch(binding ->
                                        isAmong(binding.hostPort(), protocol(entry.getKey()), filters.all("publish"))));
    }

    /// Matches ports of the container, in the same formats. [#fits] leaves this filter out, because it needs the
    /// image.
    ///
    /// @param ofImage exposed ports, `port/protocol`
    static boolean exposed(Container container, List<String> ofImage, Filters filters) {
        ContainerDetails details = ContainerDetails.of(container);
        return Stream.concat(
                        details.config().ports(ofImage).stream(), details.hostConfig().portBindings().keySet().stream())
                .anyMatch(port -> isAmong(port.split("/", 2)[0], protocol(port), filters.all("expose")));
    }

    private static boolean isAmong(String port, String protocol, List<String> requested) {
        return port.matches("[0-9]{1,5}")
                && requested.stream()
                        .filter(range -> protocol(range).equals(protocol))
                        .map(range -> range.split("/", 2)[0].split("-", 2))
                        .filter(ends -> Stream.of(ends).allMatch(end -> end.matches("[0-9]{1,5}")))
                        .anyMatch(ends -> Integer.parseInt(ends[0]) <= Integer.parseInt(port)
                                && Integer.parseInt(port) <= Integer.parseInt(ends[ends.length - 1]));
    }

    /// Docker treats the filter as a regular expression and searches `/name` for it.
    private static boolean named(String name, List<String> requested) {
        return requested.isEmpty() || requested.stream().anyMatch(text -> found(text, name));
    }

    private static boolean found(String text, String name) {
        try {
            Pattern pattern = Pattern.compile(text);
            return pattern.matcher("/" + name).find() || pattern.matcher(name).find();
        } catch (PatternSyntaxException plainText) {
            return name.contains(text);
        }
    }

    private static boolean exited(ContainerState state, Filters filters) {
        return filters.all("exited").isEmpty()
                || (state instanceof ContainerState.Exited ended
                        && filters.exact("exited", String.valueOf(ended.code())));
    }

    private static boolean ancestor(Container container, Filters filters) {
        String familiar = ContainerDetails.image(container);
        return filters.all("ancestor").isEmpty()
                || filters.exact("ancestor", familiar)
                || filters.exact("ancestor", familiar.replaceFirst("@.*$", ""))
                || filters.exact("ancestor", familiar.replaceFirst("[:@][^/]*$", ""))
                || filters.exact("ancestor", container.plan().image());
    }

    private static boolean mounted(Container container, Filters filters) {
        return filters.all("volume").isEmpty()
                || container.plan().mounts().stream()
                        .anyMatch(mount -> filters.exact("volume", mount.target())
                                || (mount instanceof MountPlan.Bind bind && filters.exact("volume", bind.source()))
                                || (mount instanceof MountPlan.Volume volume
                                        && filters.exact("volume", Volumes.nameOf(Path.of(volume.source())))));
    }

    private static boolean networked(Container container, Filters filters) {
        ContainerDetails details = ContainerDetails.of(container);
        String mode = details.networkMode();
        if (!details.taskNetworks().isEmpty()) {
            return details.taskNetworks().stream()
                    .anyMatch(network ->
                            filters.exact("network", network.name()) || filters.exact("network", network.id()));
        }
        return details.endpoints().isEmpty()
                ? filters.exact("network", mode.equals("default") ? "bridge" : mode)
                : details.endpoints().stream().anyMatch(endpoint -> filters.exact("network", endpoint.network()));
    }
}
