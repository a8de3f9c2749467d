package io.panal.core.agent;

import io.panal.api.codec.Codec;
import io.panal.api.host.ContainerConfig;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.HostConfig;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.OneOff;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.setting.Setting;
import io.panal.api.text.StackImageNames;
import io.panal.api.volume.SystemPaths;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Translates a task to the create request that `docker run` would send for the same container.
///
/// Names and labels follow Docker 28.5: the container is `SERVICE.SLOT.TASKID`, with labels `com.docker.swarm.*`.
/// The request omits overlay networks, secrets and configs, which the node prepares separately.
public final class TaskRequests {
    private TaskRequests() {}

    /// Builds the container create request for a task, with all templates expanded.
    ///
    /// @param order the task's assignment, with numbers for all published ports
    /// @throws IllegalArgumentException with a message for the user, if the task has no container spec or an
    ///     unknown placeholder
    public static CreateContainer of(Assignment order, Id<Node> node, Node.Description description) {
        ContainerSpec spec = container(order);
        var template = order.template(node, description);
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("Image", spec.image())
                .put("Hostname", expand(template, spec.hostname()))
                .put("WorkingDir", spec.dir())
                .put("User", spec.user())
                .put("StopSignal", spec.stopSignal())
                .put("Tty", spec.tty())
                .put("OpenStdin", spec.openStdin())
                .put(
                        "StdinOnce",
                        spec.openStdin()
                                && OneOff.ATTACHED.isKindOf(order.service().labels()));
        set(request, "Entrypoint", spec.command());
        set(request, "Cmd", spec.args());
        set(
                request,
                "Env",
                spec.env().stream().map(pair -> expandVariable(template, pair)).toList());
        set(request, "Labels", labels(order, node));
        set(request, "Healthcheck", spec.healthcheck());
        // A host shutdown then uses the same stop grace period as the service.
        spec.stopGracePeriod()
                .ifPresent(grace -> request.put(
                        "StopTimeout", Math.clamp(grace.plusMillis(999).toSeconds(), 0, Integer.MAX_VALUE)));
        ObjectNode host = request.putObject("HostConfig");
        order.extensions().ifPresent(extensions -> host.setAll((ObjectNode) Codec.JSON.tree(extensions.host())));
        ArrayNode mounts = host.putArray("Mounts");
        for (ContainerSpec.Mount mount : spec.mounts()) {
            mounts.add(expandMount(mount, template));
        }
        addSecurityOptions(host, spec);
        if (order.service().isConfined()
                && spec.capabilityAdd().stream().noneMatch(name -> name.matches("(?i)(CAP_)?(NET_RAW|ALL)"))) {
            host.withArrayProperty("CapDrop").add("CAP_NET_RAW");
        }
        addNetwork(request, host, order);
        order.spec().resources().ifPresent(resources -> addLimits(host, resources));
        set(
                host,
                "LogConfig",
                order.spec().logDriver().map(log -> new HostConfig.LogConfig(log.name(), log.options())));
        return toCreateRequest(request);
    }

    /// Builds the create request for a `pre_start` hook's container: the task's settings with the hook's command,
    /// and without mounts or ports.
    ///
    /// The node adds the mounts of the task's container, so that both containers share the anonymous volumes.
    public static CreateContainer ofHook(ContainerConfig task, HostConfig taskHost, Hook hook) {
        ContainerConfig.Command command = task.command();
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("Image", hook.image().isEmpty() ? task.image() : hook.image())
                .put("Hostname", task.hostname())
                .put("WorkingDir", hook.workingDirectory().isEmpty() ? command.workingDir() : hook.workingDirectory())
                .put("User", hook.user().isEmpty() ? command.user() : hook.user());
        // Another image does not contain the service's own program.
        set(request, "Entrypoint", hook.image().isEmpty() ? command.entrypoint() : List.of());
        set(request, "Cmd", hook.command());
        set(
                request,
                "Env",
                Stream.concat(command.env().stream(), hook.environment().stream())
                        .toList());
        request.putObject("Healthcheck").putArray("Test").add("NONE");
        if (hook.image().isEmpty()) {
            set(request, "Labels", promotionLabels(task));
        }
        request.putObject("HostConfig")
                .setAll((ObjectNode) Codec.JSON.tree(taskHost))
                .put("Privileged", hook.privileged() || taskHost.rights().privileged())
                .remove(List.of("Mounts", "PortBindings"));
        return toCreateRequest(request);
    }

    /// Builds the create request for an isolated container that verifies a backup: the task's command and limits,
    /// without network, ports or writable binds. Other volumes become anonymous.
    ///
    /// @param restored the volumes in whose place the node mounts the backup's data
    public static CreateContainer ofTrial(CreateContainer task, Set<String> restored) {
        ObjectNode request = (ObjectNode) Codec.JSON.tree(task.config());
        request.remove("ExposedPorts");
        set(request, "Labels", promotionLabels(task.config()));
        ObjectNode host = ((ObjectNode) Codec.JSON.tree(task.hostConfig()))
                .retain(
                        "ReadonlyRootfs",
                        "Init",
                        "GroupAdd",
                        "CapAdd",
                        "CapDrop",
                        "Ulimits",
                        "SecurityOpt",
                        "NanoCpus",
                        "Memory",
                        "MemorySwap",
                        "PidsLimit",
                        "ShmSize",
                        "Tmpfs")
                .put("NetworkMode", "none");
        ArrayNode mounts = host.putArray("Mounts");
        for (ContainerSpec.Mount mount : task.hostConfig().files().mounts()) {
            if (mount.type().equals("volume")) {
                if (!restored.contains(mount.source())) {
                    mounts.addObject().put("Type", "volume").put("Target", mount.target());
                }
            } else if (!mount.isBind() || (mount.readOnly() && !SystemPaths.isSystemPath(mount.source()))) {
                mounts.add(Codec.JSON.tree(mount));
            }
        }
        request.set("HostConfig", host);
        return toCreateRequest(request);
    }

    /// Returns the label with which another container may run the promoted image of a task, if it has one.
    private static Map<String, String> promotionLabels(ContainerConfig task) {
        String source = task.labels().get(StackImageNames.PROMOTED_LABEL);
        return source == null ? Map.of() : Map.of(StackImageNames.PROMOTED_LABEL, source);
    }

    /// Returns the container spec of an assigned task.
    ///
    /// @throws IllegalArgumentException if the task has no container spec
    public static ContainerSpec container(Assignment order) {
        return order.spec()
                .containerSpec()
                .orElseThrow(() -> new IllegalArgumentException("the task has no container spec"));
    }

    /// Copies a task's capabilities, sysctls, ulimits and other security settings to the `HostConfig` JSON.
    private static void addSecurityOptions(ObjectNode host, ContainerSpec spec) {
        host.put("ReadonlyRootfs", spec.readOnly()).put("OomScoreAdj", spec.oomScoreAdj());
        set(host, "Init", spec.init());
        set(host, "GroupAdd", spec.groups());
        set(host, "CapAdd", spec.capabilityAdd());
        set(host, "CapDrop", spec.capabilityDrop());
        set(host, "Sysctls", spec.sysctls());
        set(host, "Ulimits", spec.ulimits());
        ArrayNode options = host.putArray("SecurityOpt");
        spec.privileges().ifPresent(privileges -> {
            privileges.seccomp().ifPresent(seccomp -> {
                if (seccomp.mode().equals("unconfined")) {
                    options.add("seccomp=unconfined");
                } else if (!seccomp.profile().isEmpty()) {
                    byte[] profile = Base64.getDecoder().decode(seccomp.profile());
                    options.add("seccomp=" + new String(profile, StandardCharsets.UTF_8));
                }
            });
            if (privileges
                    .appArmor()
                    .filter(profile -> profile.mode().equals("disabled"))
                    .isPresent()) {
                options.add("apparmor=unconfined");
            }
            if (privileges.noNewPrivileges()) {
                options.add("no-new-privileges=true");
            }
        });
    }

    /// Copies a task's network mode, DNS settings, extra hosts and host ports to a container create request.
    private static void addNetwork(ObjectNode request, ObjectNode host, Assignment order) {
        ContainerSpec spec = container(order);
        host.put("NetworkMode", order.onHost() ? "host" : "");
        spec.dnsConfig().ifPresent(dns -> {
            set(host, "Dns", dns.nameservers());
            set(host, "DnsSearch", dns.search());
            set(host, "DnsOptions", dns.options());
        });
        // A spec has the lines of a hosts file, `address name`; a request has `name:address`.
        set(
                host,
                "ExtraHosts",
                spec.hosts().stream()
                        .map(line -> line.strip().replaceFirst("(\\S+)\\s+(.*)", "$2:$1"))
                        .toList());
        for (PortConfig port : order.hostPorts()) {
            String key = port.targetPort() + "/" + port.protocol().word();
            request.withObjectProperty("ExposedPorts").putObject(key);
            host.withObjectProperty("PortBindings")
                    .withArrayProperty(key)
                    .addObject()
                    .put("HostIp", port.address())
                    .put("HostPort", String.valueOf(port.publishedPort()));
        }
    }

    /// Copies a task's CPU, memory, swap and PID limits to the `HostConfig` JSON.
    private static void addLimits(ObjectNode host, TaskSpec.ResourceRequirements resources) {
        TaskSpec.Limit limit = resources.limits().orElse(new TaskSpec.Limit(0, 0, 0));
        host.put("NanoCpus", limit.nanoCpus()).put("Memory", limit.memoryBytes());
        set(host, "PidsLimit", Optional.of(limit.pids()).filter(pids -> pids > 0));
        // A spec sets swap in addition to memory; a request sets the sum of both.
        set(host, "MemorySwap", resources.swapBytes().map(swap -> swap < 0 ? swap : limit.memoryBytes() + swap));
        set(host, "MemorySwappiness", resources.memorySwappiness());
    }

    /// Returns the labels of a task's container: the user's labels plus `com.docker.swarm.*`.
    private static Map<String, String> labels(Assignment order, Id<Node> node) {
        Map<String, String> labels = new TreeMap<>(container(order).labels());
        labels.put("com.docker.swarm.node.id", node.value());
        labels.put("com.docker.swarm.service.id", order.service().id().value());
        labels.put("com.docker.swarm.service.name", order.service().name());
        labels.put("com.docker.swarm.task", "");
        if (OneOff.ATTACHED.isKindOf(order.service().labels())) {
            labels.put(OneOff.AWAITS_CLIENT_LABEL, "true");
        }
        labels.put("com.docker.swarm.task.id", order.task().value());
        labels.put("com.docker.swarm.task.name", order.subject(node).name());
        return labels;
    }

    /// Converts a mount to JSON with the templates expanded. Managers validate only the source, so an invalid
    /// template in any other field is left unchanged.
    private static ObjectNode expandMount(ContainerSpec.Mount mount, TaskTemplate template) {
        ObjectNode json = ((ObjectNode) Codec.JSON.tree(mount))
                .put("Type", mount.type().isEmpty() ? "bind" : mount.type())
                .put("Source", expand(template, mount.source()))
                .put("Target", template.expand(mount.target()).orElse(mount.target()));
        for (String path : List.of("/VolumeOptions/Labels", "/VolumeOptions/DriverConfig/Options")) {
            if (json.at(path) instanceof ObjectNode pairs) {
                for (String name : List.copyOf(pairs.propertyNames())) {
                    // A node compares a volume's commands with these labels.
                    if (!name.startsWith(Setting.PREFIX)) {
                        template.expand(pairs.path(name).asString()).ifPresent(value -> pairs.put(name, value));
                    }
                }
            }
        }
        return json;
    }

    /// Expands placeholders such as `{{.Task.Slot}}`; throws if the template is invalid.
    private static String expand(TaskTemplate template, String text) {
        return template.expand(text)
                .orElseThrow(() -> new IllegalArgumentException(ServiceCheckText.TEMPLATE_NOT_EXPANDED.format(text)));
    }

    /// Expands `NAME=VALUE`. The error has only the name, because viewers and alerts get a task's error.
    private static String expandVariable(TaskTemplate template, String pair) {
        return template.expand(pair)
                .orElseThrow(() -> new IllegalArgumentException(
                        ServiceCheckText.TASK_VARIABLE_NOT_EXPANDED.format(pair.split("=", 2)[0])));
    }

    /// Serializes a value into a field of a JSON object.
    private static void set(ObjectNode object, String field, Object value) {
        object.set(field, Codec.JSON.tree(value));
    }

    /// Converts the assembled JSON to a container create request. An empty entrypoint is dropped, so that the
    /// image's entrypoint applies.
    private static CreateContainer toCreateRequest(ObjectNode request) {
        request.putObject("NetworkingConfig");
        if (request.path("Entrypoint").isEmpty()) {
            // In a spec, an empty list means the image's entrypoint.
            request.remove("Entrypoint");
        }
        return Codec.JSON.bind(request, CreateContainer.class);
    }
}
