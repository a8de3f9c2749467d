package io.panal.client.deploy;

import io.panal.api.reason.DifferenceText;
import io.panal.api.text.Durations;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.PortView;
import io.panal.client.view.TaskSpecView;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;

/// Translates a service's specification into the keys and values of compose files.
final class ComposeNames {
    /// Maps path prefixes of the service spec to compose keys, one per line, with longer prefixes first.
    private static final String KEYS = """
            TaskTemplate.ContainerSpec.Image=image
            TaskTemplate.ContainerSpec.Command=entrypoint
            TaskTemplate.ContainerSpec.Args=command
            TaskTemplate.ContainerSpec.Env=environment
            TaskTemplate.ContainerSpec.Labels=labels
            TaskTemplate.ContainerSpec.Hostname=hostname
            TaskTemplate.ContainerSpec.Dir=working_dir
            TaskTemplate.ContainerSpec.User=user
            TaskTemplate.ContainerSpec.Groups=group_add
            TaskTemplate.ContainerSpec.Init=init
            TaskTemplate.ContainerSpec.StopSignal=stop_signal
            TaskTemplate.ContainerSpec.StopGracePeriod=stop_grace_period
            TaskTemplate.ContainerSpec.TTY=tty
            TaskTemplate.ContainerSpec.OpenStdin=stdin_open
            TaskTemplate.ContainerSpec.ReadOnly=read_only
            TaskTemplate.ContainerSpec.Hosts=extra_hosts
            TaskTemplate.ContainerSpec.DNSConfig.Nameservers=dns
            TaskTemplate.ContainerSpec.DNSConfig.Search=dns_search
            TaskTemplate.ContainerSpec.DNSConfig.Options=dns_opt
            TaskTemplate.ContainerSpec.Sysctls=sysctls
            TaskTemplate.ContainerSpec.CapabilityAdd=cap_add
            TaskTemplate.ContainerSpec.CapabilityDrop=cap_drop
            TaskTemplate.ContainerSpec.Ulimits=ulimits
            TaskTemplate.ContainerSpec.Mounts=volumes
            TaskTemplate.ContainerSpec.Healthcheck=healthcheck
            TaskTemplate.ContainerSpec.Secrets=secrets
            TaskTemplate.ContainerSpec.Configs=configs
            TaskTemplate.ContainerSpec.Privileges=security_opt
            TaskTemplate.ContainerSpec=container
            TaskTemplate.Resources=deploy.resources
            TaskTemplate.RestartPolicy=deploy.restart_policy
            TaskTemplate.Placement.Platforms=platform
            TaskTemplate.Placement=deploy.placement
            TaskTemplate.Networks=networks
            TaskTemplate.LogDriver=logging
            TaskTemplate=deploy
            Mode.Replicated.Replicas=deploy.replicas
            Mode=deploy.mode
            Labels=deploy.labels
            UpdateConfig=deploy.update_config
            RollbackConfig=deploy.rollback_config
            EndpointSpec.Ports=ports
            EndpointSpec.Mode=deploy.endpoint_mode
            """;

    private static final long MIB = 1L << 20;
    /// The number of hexadecimal digits of an image digest shown in a diff.
    private static final int DIGEST_DIGITS = 12;

    private ComposeNames() {}

    /// Returns the compose key for a field path of the service spec, or the path unchanged if there is no key.
    static String key(String path) {
        for (String line : KEYS.lines().toList()) {
            int equals = line.indexOf('=');
            String start = line.substring(0, equals);
            if (path.equals(start) || path.startsWith(start + ".")) {
                return line.substring(equals + 1) + path.substring(start.length());
            }
        }
        return path;
    }

    /// Formats a spec value in compose notation, such as `10s` for nanoseconds or `64M` for bytes.
    static String value(String path, Object value) {
        return switch (value) {
            case Map<?, ?> members -> formatObject(path, new PortView(JsonObject.of(members)));
            case Long number when isDuration(path) -> Durations.format(number);
            case Long number when path.endsWith("Bytes") -> decimal(number, MIB) + "M";
            case Long number when path.endsWith("NanoCPUs") -> decimal(number, 1_000_000_000L);
            case String text when path.endsWith(".Image") -> shortenDigest(text);
            case String text -> text;
            case Object other -> Json.plain(other);
        };
    }

    /// Returns whether the service spec field at this path holds a duration in nanoseconds.
    private static boolean isDuration(String path) {
        String member = path.substring(path.lastIndexOf('.') + 1);
        return switch (member) {
            case "Delay",
                    "Window",
                    "Monitor",
                    "Interval",
                    "Timeout",
                    "StartPeriod",
                    "StartInterval",
                    "StopGracePeriod" -> true;
            default -> false;
        };
    }

    /// Formats `count / unit` with at most three decimal places.
    private static String decimal(long count, long unit) {
        return BigDecimal.valueOf(count)
                .divide(BigDecimal.valueOf(unit), 3, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    /// Truncates the digest of an image reference to 12 digits.
    private static String shortenDigest(String reference) {
        int at = reference.indexOf("@sha256:");
        int end = at + "@sha256:".length() + DIGEST_DIGITS;
        return at < 0 || end >= reference.length() ? reference : reference.substring(0, end) + "...";
    }

    /// Formats a nested spec object for a diff: briefly for a port, network, secret or config, otherwise as JSON.
    private static String formatObject(String path, PortView members) {
        if (path.endsWith("EndpointSpec.Ports")) {
            String published = members.publishedPort() == 0 ? "" : members.publishedPort() + ":";
            String protocol = members.protocol().isEmpty() ? "tcp" : members.protocol();
            String address = Text.formatPortAddress(members);
            String on = address.equals("*") ? "" : address + (published.isEmpty() ? "::" : ":");
            String port = on + published + members.targetPort() + "/" + protocol;
            return members.publishMode().equals("host") ? DifferenceText.PORT_ON_TASKS_NODE.format(port) : port;
        }
        String source = formatReference(path, members);
        return source.isEmpty() ? Json.plain(members.map()) : source;
    }

    /// Formats a secret or config reference as `name as target`, and a network by name; an empty string for other
    /// spec paths.
    private static String formatReference(String path, PortView members) {
        for (ObjectKind kind : ObjectKind.FILES) {
            if (path.endsWith(kind.referencesField())) {
                return DifferenceText.FILE_MOUNTED_AS.format(
                        members.text(kind.nameField()), new ContainerSpecView.Reference(members).fileName());
            }
        }
        if (path.endsWith("TaskTemplate.Networks")) {
            return new TaskSpecView.Attachment(members).target();
        }
        return "";
    }
}
