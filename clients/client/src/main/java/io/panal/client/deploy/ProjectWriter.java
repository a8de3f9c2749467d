package io.panal.client.deploy;

import static io.panal.client.deploy.ComposeKeyWriter.copy;
import static io.panal.client.deploy.ComposeKeyWriter.put;

import io.panal.api.model.Label;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.text.ImageNames;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.PlatformView;
import io.panal.client.view.PortView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts the specs of running services back to a compose project, in which secrets and configs are external.
final class ProjectWriter {
    /// The JSON path prefix of the container's fields in a service spec.
    private static final String CONTAINER = "TaskTemplate.ContainerSpec.";
    /// The JSON path of extra tmpfs options, such as `exec`, in a mount.
    private static final String TMPFS_OPTIONS = "TmpfsOptions.Options";

    /// Maps the spec fields that need no restructuring to compose keys. `*` abbreviates the path of the container
    /// spec.
    private static final String KEYS = """
            *Command=entrypoint *Args=command *Env=environment *Hostname=hostname *Dir=working_dir *User=user
            *Groups=group_add *Init=init *StopSignal=stop_signal *StopGracePeriod=stop_grace_period *TTY=tty
            *OpenStdin=stdin_open *ReadOnly=read_only *DNSConfig.Nameservers=dns *DNSConfig.Search=dns_search
            *DNSConfig.Options=dns_opt *Sysctls=sysctls *CapabilityAdd=cap_add *CapabilityDrop=cap_drop
            *OomScoreAdj=oom_score_adj *Healthcheck.Test=healthcheck.test
            *Healthcheck.Interval=healthcheck.interval *Healthcheck.Timeout=healthcheck.timeout
            *Healthcheck.Retries=healthcheck.retries *Healthcheck.StartPeriod=healthcheck.start_period
            *Healthcheck.StartInterval=healthcheck.start_interval TaskTemplate.LogDriver.Name=logging.driver
            TaskTemplate.LogDriver.Options=logging.options Mode.Replicated.Replicas=deploy.replicas
            Mode.ReplicatedJob.TotalCompletions=deploy.replicas EndpointSpec.Mode=deploy.endpoint_mode
            TaskTemplate.Placement.Constraints=deploy.placement.constraints
            TaskTemplate.Placement.MaxReplicas=deploy.placement.max_replicas_per_node
            TaskTemplate.Resources.Limits.NanoCPUs=deploy.resources.limits.cpus
            TaskTemplate.Resources.Limits.MemoryBytes=deploy.resources.limits.memory
            TaskTemplate.Resources.Limits.Pids=deploy.resources.limits.pids
            TaskTemplate.Resources.Reservations.NanoCPUs=deploy.resources.reservations.cpus
            TaskTemplate.Resources.Reservations.MemoryBytes=deploy.resources.reservations.memory
            TaskTemplate.Resources.MemorySwappiness=mem_swappiness
            TaskTemplate.RestartPolicy.Condition=deploy.restart_policy.condition
            TaskTemplate.RestartPolicy.Delay=deploy.restart_policy.delay
            TaskTemplate.RestartPolicy.MaxAttempts=deploy.restart_policy.max_attempts
            TaskTemplate.RestartPolicy.Window=deploy.restart_policy.window""";

    /// Maps the fields of an update or rollback config to compose keys, as `Field=key` pairs.
    private static final String UPDATE_KEYS = "Parallelism=parallelism Delay=delay FailureAction=failure_action"
            + " Monitor=monitor MaxFailureRatio=max_failure_ratio Order=order";

    /// The compose document being built.
    private final JsonObject root = JsonObject.empty();
    /// The running stack to export as a compose file.
    private final RunningStack stack;
    /// The networks that the services use, by ID and by name.
    private final Map<String, NetworkView> networks;
    /// Controls whether the exported image references keep the digests.
    private final boolean isExact;
    /// Writes the compose file's top-level networks, volumes, secrets and configs.
    private final DefinitionsWriter definitions;

    private ProjectWriter(RunningStack stack, Map<String, NetworkView> networks, boolean isExact) {
        this.stack = stack;
        this.networks = networks;
        this.isExact = isExact;
        this.definitions = new DefinitionsWriter(stack.name(), root);
    }

    /// Returns the compose project for a running stack.
    ///
    /// @param networks the swarm's networks, by ID and by name
    static JsonObject of(RunningStack stack, Map<String, NetworkView> networks, boolean isExact) {
        var project = new ProjectWriter(stack, networks, isExact);
        stack.services()
                .forEach(service -> project.addService(
                        isExact
                                ? ChosenPorts.specWithAssignedPorts(service)
                                : service.spec().copy()));
        return project.root;
    }

    /// Converts a service spec to an entry of the compose file's `services`, and declares the objects that the
    /// service uses.
    private void addService(ServiceSpecView serviceSpec) {
        ServiceSpecView spec = new ServiceSpecView(CanonicalSpec.of(serviceSpec, RunningStack.names(networks)));
        String name = definitions.shortName(spec.name());
        JsonObject service = JsonObject.empty();
        root.make("services").put(name, service);
        addImage(spec, serviceSpec.labels().getOrDefault(StackPlan.IMAGE_LABEL, ""), service);
        putConverted(spec.ports(), service, "ports", ProjectWriter::toComposePort);
        List<MountView> mounts = spec.containerSpec().mounts();
        putConverted(
                mounts.stream().filter(mount -> !mount.hasTmpfsFlags()).toList(),
                service,
                "volumes",
                this::toComposeMount);
        putConverted(
                mounts.stream().filter(mount -> mount.hasTmpfsFlags()).toList(),
                service,
                "tmpfs",
                ProjectWriter::toComposeTmpfs);
        for (SecretView secret : stack.secrets()) {
            if (LabelledSecrets.names(spec).contains(secret.name())) {
                var _ = definitions.defineExternal("secrets", secret.name());
            }
        }
        for (ObjectKind kind : ObjectKind.FILES) {
            putConverted(
                    spec.trees(CONTAINER + kind.referencesField()),
                    service,
                    kind.word() + "s",
                    file -> toComposeReference(kind, new ContainerSpecView.Reference(file)));
        }
        addNetworks(spec, name, service);
        put(service, "labels", definitions.withoutStack(spec.containerSpec().labels()));
        addContainer(spec.containerSpec(), service);
        copy(spec, service, KEYS.replace("*", CONTAINER));
        addDeploy(spec, service);
    }

    /// Writes a compose service's `image`.
    ///
    /// @param labelledImage the spelling in the original compose file, preferred when digests are omitted
    private void addImage(ServiceSpecView spec, String labelledImage, JsonObject service) {
        String image = spec.image();
        if (!isExact) {
            // `service update --image` leaves the label as it was.
            boolean isTyped = List.of(image, ImageNames.withoutDigest(image))
                    .contains(CanonicalSpec.normalizeImage(labelledImage));
            service.put("image", isTyped ? labelledImage : ImageNames.withoutDigest(image));
            return;
        }
        service.put("image", image);
        // Several platforms come from the registry, and a deployment asks it again.
        List<PlatformView> platforms = spec.platforms();
        if (platforms.size() == 1 && platforms.getFirst().hasArchitecture()) {
            PlatformView platform = platforms.getFirst();
            service.put(StackPlan.PLATFORM_KEY, platform.os() + "/" + platform.architecture());
        }
    }

    /// Writes a container spec's hosts, ulimits and security options to a compose service.
    private static void addContainer(ContainerSpecView container, JsonObject service) {
        putConverted(container.hosts(), service, "extra_hosts", host -> host.replaceFirst("^(\\S+) (\\S+)", "$2=$1"));
        for (ContainerSpecView.Ulimit limit : container.ulimits()) {
            put(service, "ulimits." + limit.name() + ".soft", limit.soft());
            put(service, "ulimits." + limit.name() + ".hard", limit.hard());
        }
        put(service, "security_opt", matchingKeywords(container.privileges(), """
                NoNewPrivileges=true=no-new-privileges:true Seccomp.Mode=unconfined=seccomp=unconfined
                AppArmor.Mode=disabled=apparmor=unconfined AppArmor.Mode=default=apparmor=docker-default
                SELinuxContext.Disable=true=label=disable"""));
    }

    /// Writes a spec's mode, labels, update settings and other `deploy` keys to a compose service, and also
    /// `depends_on` and the swap limit.
    private void addDeploy(ServiceSpecView spec, JsonObject service) {
        Map.of("Global", "global", "GlobalJob", "global-job", "ReplicatedJob", "replicated-job")
                .forEach((member, mode) -> put(service, "deploy.mode", spec.has("Mode." + member) ? mode : null));
        Map<String, String> labels = definitions.withoutStack(spec.labels());
        DependsOnWriter.of(labels, stack).ifPresent(dependencies -> {
            service.put("depends_on", dependencies);
            labels.remove(Label.DEPENDS_ON.key());
        });
        put(service, "deploy.labels", labels);
        copy(spec.updateConfig(), service, UPDATE_KEYS.replace("=", "=deploy.update_config."));
        copy(spec.rollbackConfig(), service, UPDATE_KEYS.replace("=", "=deploy.rollback_config."));
        putConverted(
                spec.taskTemplate().placement().preferences(),
                service,
                "deploy.placement.preferences",
                preference -> Map.of("spread", preference.spreadOver()));
        JsonObject resources = spec.taskTemplate().resources();
        putConverted(
                spec.taskTemplate().genericResources(),
                service,
                "deploy.resources.reservations.generic_resources",
                resource -> Map.of(
                        "discrete_resource_spec",
                        ComposeKeyWriter.of(resource.counted(), "Kind=kind Value=value")
                                .map()));
        if (resources.at("SwapBytes") instanceof Long swap) {
            service.put("memswap_limit", swap < 0 ? swap : swap + resources.number("Limits.MemoryBytes"));
        }
    }

    private static Object toComposePort(PortView port) {
        if (port.map().keySet().stream().allMatch(List.of("PublishedPort", "TargetPort", "Protocol")::contains)) {
            return (port.hasPublishedPort() ? port.publishedPort() + ":" : "")
                    + port.targetPort()
                    + (port.hasProtocol() ? "/" + port.protocol() : "");
        }
        JsonObject written = ComposeKeyWriter.of(
                port, "TargetPort=target PublishedPort=published Protocol=protocol PublishMode=mode");
        String name = port.name();
        int at = name.lastIndexOf('@');
        put(written, "name", at < 0 ? name : name.substring(0, at));
        put(written, "host_ip", at < 0 ? null : name.substring(at + 1));
        return written.map();
    }

    private Object toComposeMount(MountView mount) {
        JsonObject written = ComposeKeyWriter.of(mount, """
                Type=type Source=source Target=target ReadOnly=read_only BindOptions.Propagation=bind.propagation
                BindOptions.CreateMountpoint=bind.create_host_path VolumeOptions.NoCopy=volume.nocopy
                VolumeOptions.Subpath=volume.subpath TmpfsOptions.SizeBytes=tmpfs.size TmpfsOptions.Mode=tmpfs.mode""");
        matchingKeywords(mount.bindOptions(), """
                NonRecursive=true=disabled ReadOnlyNonRecursive=true=writable ReadOnlyForceRecursive=true=readonly""").forEach(word -> put(written, "bind.recursive", word));
        Map<String, String> labels = new TreeMap<>(mount.volumeLabels());
        if (mount.type().equals("volume") && mount.hasSource()) {
            Map<String, String> common = commonLabels(mount);
            if (definitions.isOfStack(common) || mount.hasDriverConfig()) {
                written.put("source", definitions.defineVolume(mount, common));
                labels.keySet().removeAll(common.keySet());
            } else {
                written.put("source", definitions.defineExternal("volumes", mount.source()));
            }
        }
        put(written, "volume.labels", labels);
        return written.map();
    }

    /// Returns the labels that all mounts of this mount's volume have in common.
    private Map<String, String> commonLabels(MountView mount) {
        Map<String, String> common = new TreeMap<>(mount.volumeLabels());
        for (ServiceView service : stack.services()) {
            for (MountView other : service.spec().containerSpec().mounts()) {
                if (other.source().equals(mount.source())) {
                    common.entrySet().retainAll(other.volumeLabels().entrySet());
                }
            }
        }
        return common;
    }

    /// Formats a mount as `target:options` for the key `tmpfs`, the only key that accepts options such as `exec`.
    private static Object toComposeTmpfs(MountView mount) {
        List<String> options = new ArrayList<>(matchingKeywords(mount, "ReadOnly=true=ro"));
        if (mount.at("TmpfsOptions.SizeBytes") instanceof Long size) {
            options.add("size=" + size);
        }
        if (mount.at("TmpfsOptions.Mode") instanceof Long mode) {
            options.add("mode=" + Long.toOctalString(mode));
        }
        for (Object pair : Differences.asList(mount.at(TMPFS_OPTIONS))) {
            options.add(Differences.asList(pair).stream().map(String::valueOf).collect(Collectors.joining("=")));
        }
        return mount.target() + ":" + String.join(",", options);
    }

    /// Converts a service's secret or config reference to compose syntax, and declares the object as external.
    private Object toComposeReference(ObjectKind kind, ContainerSpecView.Reference reference) {
        JsonObject written = JsonObject.empty()
                .put("source", definitions.defineExternal(kind.word() + "s", reference.text(kind.nameField())));
        put(written, "target", reference.at("File.Name"));
        put(written, "uid", reference.fileUid().equals("0") ? null : reference.at("File.UID"));
        put(written, "gid", reference.fileGid().equals("0") ? null : reference.at("File.GID"));
        long mode = reference.fileMode();
        // The docker client takes only a number here, which a leading zero makes octal.
        put(written, "mode", mode == 0444 ? null : Scalar.ofPlain(new Place("", 1, 1), "0" + Long.toOctalString(mode)));
        return written.map();
    }

    /// Writes a spec's network attachments to a compose service.
    ///
    /// @param name the service's compose key, which is an implicit alias
    private void addNetworks(ServiceSpecView spec, String name, JsonObject service) {
        JsonObject attached = JsonObject.empty();
        for (TaskSpecView.Attachment attachment : spec.networks()) {
            String target = attachment.target();
            JsonObject written = ComposeKeyWriter.of(attachment, "DriverOpts=driver_opts");
            List<String> aliases = new ArrayList<>(attachment.aliases());
            if (!NetworkSpec.PREDEFINED_DRIVERS.contains(target) && !aliases.remove(name)) {
                written.put("use_service_name_alias", false);
            }
            put(written, "aliases", aliases);
            NetworkView network = networks.get(target);
            if (network != null) {
                attached.put(definitions.defineNetwork(network), written);
            } else if (!target.equals(stack.defaultNetwork())) {
                attached.put(definitions.defineExternal("networks", target), written);
            }
        }
        if (!attached.map().equals(Map.of("default", Map.of()))) {
            put(service, "networks", attached.map());
        }
    }

    /// Translates Engine API fields to compose keywords: returns each keyword whose field has the listed value.
    ///
    /// @param table the `field=value=keyword` triples, such as `ReadOnly=true=ro`
    private static List<String> matchingKeywords(JsonObject from, String table) {
        return Stream.of(table.split("\\s+"))
                .map(row -> row.split("=", 3))
                .filter(row -> String.valueOf(from.at(row[0])).equals(row[1]))
                .map(row -> row[2])
                .toList();
    }

    /// Converts each element, and stores the list under a dotted compose key, unless empty.
    private static <T> void putConverted(List<T> elements, JsonObject to, String key, Function<T, Object> converter) {
        put(to, key, elements.stream().map(converter).toList());
    }
}
