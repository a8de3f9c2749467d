package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.compose.stack.StackPlan;
import io.panal.core.text.ImageNames;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes services' specifications back as a compose project. Secrets and configs are external in it.
final class WrittenProject {
    private static final String CONTAINER = "TaskTemplate.ContainerSpec.";

    /// Members that need no other form; `*` stands for the container's specification.
    private static final String KEYS = """
            *Command=entrypoint *Args=command *Env=environment *Hostname=hostname *Dir=working_dir *User=user
            *Groups=group_add *Init=init *StopSignal=stop_signal *StopGracePeriod=stop_grace_period *TTY=tty
            *OpenStdin=stdin_open *ReadOnly=read_only *DNSConfig.Nameservers=dns *DNSConfig.Search=dns_search
            *DNSConfig.Options=dns_opt *Sysctls=sysctls *CapabilityAdd=cap_add *CapabilityDrop=cap_drop
            *OomScoreAdj=oom_score_adj *Labels=labels *Healthcheck.Test=healthcheck.test
            *Healthcheck.Interval=healthcheck.interval *Healthcheck.Timeout=healthcheck.timeout
            *Healthcheck.Retries=healthcheck.retries *Healthcheck.StartPeriod=healthcheck.start_period
            *Healthcheck.StartInterval=healthcheck.start_interval TaskTemplate.LogDriver.Name=logging.driver
            TaskTemplate.LogDriver.Options=logging.options Mode.Replicated.Replicas=deploy.replicas
            Mode.ReplicatedJob.TotalCompletions=deploy.replicas EndpointSpec.Mode=deploy.endpoint_mode
            Labels=deploy.labels TaskTemplate.Placement.Constraints=deploy.placement.constraints
            TaskTemplate.Placement.MaxReplicas=deploy.placement.max_replicas_per_node
            TaskTemplate.Resources.Limits.NanoCPUs=deploy.resources.limits.cpus
            TaskTemplate.Resources.Limits.MemoryBytes=deploy.resources.limits.memory
            TaskTemplate.Resources.Limits.Pids=deploy.resources.limits.pids
            TaskTemplate.Resources.Reservations.NanoCPUs=deploy.resources.reservations.cpus
            TaskTemplate.Resources.Reservations.MemoryBytes=deploy.resources.reservations.memory
            TaskTemplate.RestartPolicy.Condition=deploy.restart_policy.condition
            TaskTemplate.RestartPolicy.Delay=deploy.restart_policy.delay
            TaskTemplate.RestartPolicy.MaxAttempts=deploy.restart_policy.max_attempts
            TaskTemplate.RestartPolicy.Window=deploy.restart_policy.window""";

    private static final String UPDATE_KEYS = "Parallelism=parallelism Delay=delay FailureAction=failure_action"
            + " Monitor=monitor MaxFailureRatio=max_failure_ratio Order=order";

    private final String stack;
    private final Map<String, JsonObject> networks;
    private final JsonObject root = ordered();

    /// @param networks the swarm's networks, by id and by name
    WrittenProject(String stack, Map<String, JsonObject> networks) {
        this.stack = stack;
        this.networks = networks;
    }

    JsonObject root() {
        return root;
    }

    void add(JsonObject given) {
        JsonObject spec = CanonicalSpec.of(given, Map.of());
        String name = key(spec.text("Name"));
        JsonObject service = ordered();
        root.make("services").put(name, service.map());
        String image = spec.text(CONTAINER + "Image");
        String typed = spec.strings("Labels").getOrDefault(StackPlan.IMAGE_LABEL, "");
        // `service update --image` leaves the label as it was.
        boolean isTyped = !typed.isEmpty() && (typed.equals(image) || isSameName(typed, image));
        service.put("image", isTyped ? typed : ImageNames.withoutDigest(image));
        each(spec.trees("EndpointSpec.Ports"), service, "ports", WrittenProject::port);
        each(spec.trees(CONTAINER + "Mounts"), service, "volumes", this::mount);
        for (ObjectKind kind : ObjectKind.FILES) {
            each(spec.trees(CONTAINER + kind.references()), service, kind.word() + "s", file -> file(kind, file));
        }
        attach(spec, name, service);
        copy(spec, service, KEYS.replace("*", CONTAINER));
        copy(spec.tree("UpdateConfig"), service, UPDATE_KEYS.replace("=", "=deploy.update_config."));
        copy(spec.tree("RollbackConfig"), service, UPDATE_KEYS.replace("=", "=deploy.rollback_config."));
        addRest(spec, service);
    }

    private static boolean isSameName(String typed, String image) {
        return ImageNames.tagged(ImageNames.familiar(typed)).equals(ImageNames.withoutDigest(image));
    }

    private static void addRest(JsonObject spec, JsonObject service) {
        Map.of("Global", "global", "GlobalJob", "global-job", "ReplicatedJob", "replicated-job")
                .forEach((member, mode) -> put(service, "deploy.mode", spec.has("Mode." + member) ? mode : null));
        each(
                spec.trees("TaskTemplate.Placement.Preferences"),
                service,
                "deploy.placement.preferences",
                preference -> Map.of("spread", preference.text("Spread.SpreadDescriptor")));
        each(
                spec.texts(CONTAINER + "Hosts"),
                service,
                "extra_hosts",
                host -> host.replaceFirst("^(\\S+) (\\S+).*", "$2=$1"));
        for (JsonObject limit : spec.trees(CONTAINER + "Ulimits")) {
            put(service, "ulimits." + limit.text("Name") + ".soft", limit.number("Soft"));
            put(service, "ulimits." + limit.text("Name") + ".hard", limit.number("Hard"));
        }
        if (spec.isTrue(CONTAINER + "Privileges.NoNewPrivileges")) {
            service.put("security_opt", List.of("no-new-privileges:true"));
        }
    }

    private static Object port(JsonObject port) {
        if (port.map().keySet().stream().allMatch(List.of("PublishedPort", "TargetPort", "Protocol")::contains)) {
            return (port.has("PublishedPort") ? port.number("PublishedPort") + ":" : "")
                    + port.number("TargetPort")
                    + (port.has("Protocol") ? "/" + port.text("Protocol") : "");
        }
        JsonObject written = ordered();
        copy(port, written, "TargetPort=target PublishedPort=published Protocol=protocol PublishMode=mode");
        String address = Text.address(port);
        put(written, "host_ip", address.equals("*") ? null : address.replaceAll("[\\[\\]]", ""));
        return written.map();
    }

    private Object mount(JsonObject mount) {
        JsonObject written = ordered();
        copy(mount, written, """
                Type=type Source=source Target=target ReadOnly=read_only BindOptions.Propagation=bind.propagation
                BindOptions.CreateMountpoint=bind.create_host_path VolumeOptions.NoCopy=volume.nocopy
                VolumeOptions.Subpath=volume.subpath TmpfsOptions.SizeBytes=tmpfs.size TmpfsOptions.Mode=tmpfs.mode""");
        if (mount.text("Type").equals("volume") && mount.has("Source")) {
            JsonObject volume = part("volumes", mount.text("Source"), mount.strings("VolumeOptions.Labels"));
            copy(
                    mount.tree("VolumeOptions"),
                    volume,
                    "DriverConfig.Name=driver DriverConfig.Options=driver_opts Labels=labels");
            written.put("source", key(mount.text("Source")));
        }
        return written.map();
    }

    private Object file(ObjectKind kind, JsonObject reference) {
        String name = reference.text(kind.nameMember());
        var _ = part(kind.word() + "s", name, Map.of());
        JsonObject written = ordered().put("source", key(name));
        put(written, "target", reference.at("File.Name"));
        put(written, "uid", reference.text("File.UID").equals("0") ? null : reference.at("File.UID"));
        put(written, "gid", reference.text("File.GID").equals("0") ? null : reference.at("File.GID"));
        long mode = reference.number("File.Mode");
        put(written, "mode", mode == 0444 ? null : "0" + Long.toOctalString(mode));
        return written.map();
    }

    private void attach(JsonObject spec, String name, JsonObject service) {
        JsonObject attached = ordered();
        for (JsonObject attachment : spec.trees("TaskTemplate.Networks")) {
            String target = attachment.text("Target");
            JsonObject network =
                    networks.getOrDefault(target, JsonObject.empty().put("Name", target));
            JsonObject written = part("networks", network.text("Name"), network.strings("Labels"));
            if (!written.has("external")) {
                put(written, "attachable", network.isTrue("Attachable") ? true : null);
                put(written, "internal", network.isTrue("Internal") ? true : null);
                put(written, "driver_opts.encrypted", network.strings("Options").get("encrypted"));
            }
            JsonObject sorted = ordered();
            List<String> aliases = new ArrayList<>(attachment.texts("Aliases"));
            aliases.remove(name);
            each(aliases, sorted, "aliases", alias -> alias);
            attached.put(key(network.text("Name")), sorted.map());
        }
        if (!attached.map().isEmpty() && !attached.map().equals(Map.of("default", Map.of()))) {
            service.put("networks", attached.map());
        }
    }

    /// Defines a network, volume, secret or config; its labels say whether the stack owns it.
    private JsonObject part(String section, String name, Map<String, String> labels) {
        boolean isOwn = stack.equals(labels.get(CurrentStack.LABEL));
        JsonObject part = ordered();
        put(part, "external", isOwn ? null : true);
        put(part, "name", isOwn && name.startsWith(stack + "_") ? null : name);
        root.make(section).put(key(name), part.map());
        return part;
    }

    private String key(String name) {
        return (name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name)
                .replaceAll("[^A-Za-z0-9_.-]+", "-");
    }

    /// @param keys pairs such as `Dir=working_dir`
    private static void copy(JsonObject from, JsonObject to, String keys) {
        for (String pair : keys.split("\\s+", -1)) {
            String member = pair.substring(0, pair.indexOf('='));
            put(to, pair.substring(member.length() + 1), value(member, from));
        }
    }

    private static @Nullable Object value(String member, JsonObject from) {
        if (member.endsWith("Labels")) {
            Map<String, String> labels = new TreeMap<>(from.strings(member));
            labels.keySet().removeAll(List.of(CurrentStack.LABEL, StackPlan.IMAGE_LABEL));
            return labels.isEmpty() ? null : labels;
        }
        if (!(from.at(member) instanceof Long number)) {
            return from.at(member);
        }
        if (member.endsWith("NanoCPUs")) {
            return BigDecimal.valueOf(number, 9).stripTrailingZeros().toPlainString();
        }
        if (member.endsWith("Bytes") && number % (1 << 20) != 0) {
            return number;
        }
        String text = ComposeNames.value(member, number);
        return text.equals(number.toString()) ? number : text;
    }

    private static <T> void each(List<T> given, JsonObject to, String key, Function<T, Object> form) {
        put(to, key, given.isEmpty() ? null : given.stream().map(form).toList());
    }

    private static void put(JsonObject to, String path, @Nullable Object value) {
        if (value != null) {
            int dot = path.lastIndexOf('.');
            (dot < 0 ? to : to.make(path.substring(0, dot))).put(path.substring(dot + 1), value);
        }
    }

    private static JsonObject ordered() {
        return new JsonObject(new LinkedHashMap<>());
    }
}
