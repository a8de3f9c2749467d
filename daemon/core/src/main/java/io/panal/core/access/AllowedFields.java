package io.panal.core.access;

import io.panal.api.codec.Codec;
import io.panal.api.model.Settings;
import io.panal.api.reason.RightsText;
import io.panal.api.setting.Access;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The allowlist of spec fields that any deployer may set. `AllowedFieldsTest` fails for a new field until the
/// field is listed here or in that test's list of denied fields.
final class AllowedFields {
    /// The JSON paths of the service spec fields that deployers may set. Each line has a record's path, then the
    /// record's fields. [ServiceRights] checks the fields that refer to other objects.
    static final Set<String> SERVICE_FIELDS = parsePaths("""
            : Name Labels Mode
            UpdateConfig: Parallelism Delay FailureAction Monitor MaxFailureRatio Order
            RollbackConfig: Parallelism Delay FailureAction Monitor MaxFailureRatio Order
            Networks: Target Aliases
            EndpointSpec: Mode
            EndpointSpec.Ports: Name Protocol TargetPort PublishedPort PublishMode
            TaskTemplate: ForceUpdate Runtime
            TaskTemplate.Networks: Target Aliases
            TaskTemplate.LogDriver: Name Options
            TaskTemplate.Resources: SwapBytes MemorySwappiness
            TaskTemplate.Resources.Limits: NanoCPUs MemoryBytes Pids
            TaskTemplate.Resources.Reservations: NanoCPUs MemoryBytes
            TaskTemplate.RestartPolicy: Condition Delay MaxAttempts Window
            TaskTemplate.Placement: Constraints MaxReplicas Preferences.Spread.SpreadDescriptor Platforms.Architecture Platforms.OS
            TaskTemplate.ContainerSpec: Image Labels Command Args Hostname Env Dir User Groups Init StopSignal TTY OpenStdin ReadOnly
            TaskTemplate.ContainerSpec: StopGracePeriod Hosts Isolation Sysctls CapabilityAdd CapabilityDrop OomScoreAdj
            TaskTemplate.ContainerSpec.Privileges: NoNewPrivileges Seccomp.Mode AppArmor.Mode
            TaskTemplate.ContainerSpec.Mounts: Type Source Target ReadOnly Consistency ImageOptions.Subpath
            TaskTemplate.ContainerSpec.Mounts.VolumeOptions: NoCopy Labels Subpath DriverConfig.Name
            TaskTemplate.ContainerSpec.Mounts.TmpfsOptions: SizeBytes Mode Options
            TaskTemplate.ContainerSpec.Healthcheck: Test Interval Timeout StartPeriod StartInterval Retries
            TaskTemplate.ContainerSpec.DNSConfig: Nameservers Search Options
            TaskTemplate.ContainerSpec.Secrets: SecretID SecretName File.Name File.UID File.GID File.Mode
            TaskTemplate.ContainerSpec.Configs: ConfigID ConfigName File.Name File.UID File.GID File.Mode
            TaskTemplate.ContainerSpec.Ulimits: Name Hard Soft
            """);

    /// The JSON paths of the `HostConfig` fields that a deployer may set for a service.
    static final Set<String> HOST_CONFIG_FIELDS = parsePaths(": ShmSize");

    /// The JSON paths of the lifecycle hook fields that a deployer may set.
    static final Set<String> HOOK_FIELDS = parsePaths("""
            pre_start: command user working_dir environment image per_replica
            post_start: command user working_dir environment image per_replica
            pre_stop: command user working_dir environment image per_replica
            """);

    /// The JSON paths of the network spec fields that a deployer may set.
    static final Set<String> NETWORK_FIELDS =
            parsePaths(": Name Labels Driver Options Internal Attachable EnableIPv6 IPAM.Driver");

    /// The values or map keys that a deployer may use in restricted spec fields, by JSON path. The table
    /// abbreviates each path to a suffix.
    ///
    /// The capabilities are Docker's defaults without `NET_RAW`, and the sysctls are Kubernetes' safe set.
    private static final Map<String, Pattern> VALUE_PATTERNS = parsePatterns("""
            .Mounts.Type volume|tmpfs|image
            .DriverConfig.Name local
            .TmpfsOptions.Options exec|noexec
            .Seccomp.Mode default
            .AppArmor.Mode default
            .CapabilityAdd (?i)(CAP_)?(CHOWN|DAC_OVERRIDE|FSETID|FOWNER|MKNOD|SETGID|SETUID|SETFCAP|SETPCAP|NET_BIND_SERVICE|SYS_CHROOT|KILL|AUDIT_WRITE)
            .Sysctls kernel.shm_rmid_forced|net.ipv4.(ip_local_(port_range|reserved_ports)|ip_unprivileged_port_start|ping_group_range|tcp_(syncookies|fin_timeout|keepalive_(time|intvl|probes)|[rw]mem))
            .OomScoreAdj [0-9]+
            .Ulimits.Name core|cpu|data|fsize|locks|nofile|nproc|rss|stack
            .LogDriver.Name json-file|local|none
            .LogDriver.Options max-size|max-file|compress|tag|mode|max-buffer-size
            .TaskTemplate.Runtime container
            .Isolation default
            .IPAM.Driver default
            """);

    private AllowedFields() {}

    /// Expands lines such as `Parent: A B` to the JSON paths `.Parent.A` and `.Parent.B`.
    private static Set<String> parsePaths(String table) {
        Set<String> paths = new LinkedHashSet<>();
        table.lines()
                .map(line -> line.split(": ", 2))
                .forEach(line -> Stream.of(line[1].split(" "))
                        .forEach(field -> paths.add((line[0].isEmpty() ? "." : "." + line[0] + ".") + field)));
        return paths;
    }

    /// Parses lines of a path suffix and a regular expression, and returns the expressions by full JSON path.
    private static Map<String, Pattern> parsePatterns(String table) {
        Map<String, Pattern> patterns = new LinkedHashMap<>();
        table.lines()
                .map(line -> line.split(" ", 2))
                .forEach(line -> Stream.concat(SERVICE_FIELDS.stream(), NETWORK_FIELDS.stream())
                        .filter(path -> path.endsWith(line[0]))
                        .forEach(path -> patterns.put(path, Pattern.compile(line[1]))));
        return patterns;
    }

    /// Returns the first field that is set but not allowed, such as `TaskTemplate.ContainerSpec.Mounts.Type bind`.
    static Optional<String> findForbiddenField(Record spec, Set<String> allowed) {
        return findForbiddenField("", Codec.JSON.tree(spec), allowed).map(path -> path.substring(1));
    }

    /// Searches a JSON subtree recursively, and returns the path of the first field or value outside the
    /// allowlist.
    private static Optional<String> findForbiddenField(String path, JsonNode node, Set<String> allowed) {
        if (allowed.contains(path)) {
            return Optional.ofNullable(VALUE_PATTERNS.get(path))
                    .flatMap(pattern -> valuesOrKeys(node)
                            .filter(word ->
                                    !word.isEmpty() && !pattern.matcher(word).matches())
                            .findFirst())
                    .map(word -> path + " " + word);
        }
        for (JsonNode element : node.isArray() ? node : List.<JsonNode>of()) {
            Optional<String> found = findForbiddenField(path, element, allowed);
            if (found.isPresent()) {
                return found;
            }
        }
        for (var member : node.properties()) {
            Optional<String> found = findForbiddenField(path + "." + member.getKey(), member.getValue(), allowed);
            if (found.isPresent()) {
                return found;
            }
        }
        boolean isSet = node.isString()
                ? !node.asString().isEmpty()
                : node.isBoolean() ? node.asBoolean() : node.isNumber() && node.asDouble() != 0;
        return isSet ? Optional.of(path) : Optional.empty();
    }

    /// Returns the strings to match against a value pattern: an object's keys, an array's elements, or a scalar.
    private static Stream<String> valuesOrKeys(JsonNode node) {
        return node.isObject()
                ? node.propertyNames().stream()
                : node.isArray()
                        ? node.valueStream().flatMap(AllowedFields::valuesOrKeys)
                        : Stream.of(node.asString(""));
    }

    /// Describes the first reserved Panal label that is unknown or is only for administrators; empty if all labels
    /// are allowed.
    static Optional<String> findForbiddenLabel(Map<String, String> labels) {
        return labels.keySet().stream()
                .filter(Settings::isReserved)
                .filter(key -> !Settings.definition(key)
                        .map(label -> label.access().right())
                        .equals(Optional.of(Access.Right.DEPLOY)))
                .findFirst()
                .map(RightsText.RESERVED_LABEL::format);
    }
}
