package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.ContainerSpec.DnsConfig;
import io.panal.api.model.ContainerSpec.HealthConfig;
import io.panal.api.model.ContainerSpec.Ulimit;
import io.panal.api.reason.PlanText;
import io.panal.api.text.ImageNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts a compose service to the container spec of the service's tasks.
final class TaskContainers {
    private TaskContainers() {}

    /// Converts a compose service to the container spec of the service's tasks.
    static ContainerSpec plan(String image, ProjectPart service, Project project, BindMounts binds) {
        List<ContainerSpec.Mount> mounts = TaskMounts.plan(service, project, binds);
        Map<String, String> labels = new TreeMap<>(service.stringMap("labels"));
        labels.putAll(binds.labels());
        return new ContainerSpec(
                ImageNames.withDefaultTag(ImageNames.familiar(image)),
                project.withStackLabel(labels),
                entrypoint(service),
                command(service),
                hostname(service),
                ServiceEnvironment.plan(service, project),
                service.text("working_dir").orElse(""),
                service.text("user").orElse(""),
                service.texts("group_add"),
                Optional.of(Privileges.plan(service, project)),
                service.flag("init"),
                service.text("stop_signal").orElse(""),
                service.isTrue("tty"),
                service.isTrue("stdin_open"),
                service.isTrue("read_only"),
                mounts,
                service.duration("stop_grace_period"),
                health(service),
                extraHosts(service),
                dnsConfig(service),
                Stream.concat(FileTargets.secrets(service, project).stream(), binds.secrets())
                        .toList(),
                Stream.concat(FileTargets.configs(service, project).stream(), binds.configs())
                        .toList(),
                service.text("isolation").orElse(""),
                service.stringMap("sysctls"),
                Privileges.addedCapabilities(service),
                Privileges.droppedCapabilities(service),
                ulimits(service),
                service.number("oom_score_adj").orElse(0L));
    }

    /// Joins a compose service's `hostname` and `domainname`. With only a domain, the short task id becomes the
    /// host part.
    private static String hostname(ProjectPart service) {
        String name = service.text("hostname").orElse("");
        String domain = service.text("domainname").orElse("");
        if (name.isEmpty() && !domain.isEmpty()) {
            // Under compose, the name before the domain is the container's short id.
            return "{{slice .Task.ID 0 12}}." + domain;
        }
        return domain.isEmpty() || name.endsWith("." + domain) ? name : name + "." + domain;
    }

    /// Returns the service's entrypoint. An explicitly empty entrypoint clears the image's entrypoint, which the
    /// Engine API expresses as one empty string.
    private static List<String> entrypoint(ProjectPart service) {
        List<String> words = service.texts("entrypoint");
        return words.isEmpty() && service.has("entrypoint") ? List.of("") : words;
    }

    /// Returns the words of the service's `command`. Warns if an empty command would run the image's default
    /// command.
    private static List<String> command(ProjectPart service) {
        List<String> words = service.texts("command");
        if (words.isEmpty() && service.has("command") && !service.has("entrypoint")) {
            service.warn("command", PlanText.EMPTY_COMMAND.format());
        }
        return words;
    }

    /// Converts a compose service's `healthcheck`; empty if the section is absent.
    private static Optional<HealthConfig> health(ProjectPart service) {
        if (!service.has("healthcheck")) {
            return Optional.empty();
        }
        ProjectPart check = service.part("healthcheck");
        return Optional.of(new HealthConfig(
                check.isTrue("disable") ? List.of("NONE") : check.texts("test"),
                check.duration("interval"),
                check.duration("timeout"),
                check.duration("start_period"),
                check.duration("start_interval"),
                check.number("retries").orElse(0L).intValue()));
    }

    /// Converts `extra_hosts` from Compose's `name=address` to the format of `/etc/hosts`, with the address first.
    private static List<String> extraHosts(ProjectPart service) {
        List<String> hosts = new ArrayList<>();
        for (String text : service.texts("extra_hosts")) {
            String[] pair = text.split("=", 2);
            if (pair.length == 2) {
                hosts.add(pair[1] + " " + pair[0]);
            } else {
                service.reportError("extra_hosts", PlanText.HOST_WITHOUT_ADDRESS.format(text));
            }
        }
        return hosts;
    }

    /// Converts `dns`, `dns_search` and `dns_opt`; empty if none is set.
    private static Optional<DnsConfig> dnsConfig(ProjectPart service) {
        var names = new DnsConfig(service.texts("dns"), service.texts("dns_search"), service.texts("dns_opt"));
        return Optional.of(names).filter(dns -> !dns.equals(new DnsConfig(List.of(), List.of(), List.of())));
    }

    /// Converts a compose service's `ulimits`, sorted by name.
    private static List<Ulimit> ulimits(ProjectPart service) {
        List<Ulimit> limits = new ArrayList<>();
        service.partsByName("ulimits")
                .forEach((name, part) -> limits.add(new Ulimit(
                        name,
                        part.number("hard").orElse(0L),
                        part.number("soft").orElse(0L))));
        return limits.stream().sorted(Comparator.comparing(Ulimit::name)).toList();
    }
}
