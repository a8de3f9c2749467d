package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.api.host.ContainerConfig;
import io.panal.api.model.ContainerSpec;
import io.panal.api.text.Durations;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.specification.Volumes;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.StoredImage;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.images.ManifestJson;
import io.panal.node.engine.networks.AttachedNetworks;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.EndpointSettings;
import io.panal.node.host.ImageNames;
import io.panal.node.host.LinkNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts containers to the JSON of the Engine API's list and inspect responses, in the format of Docker 20.10
/// and 28.
public final class ContainerJson {
    /// Go's zero time, which Docker reports for a start or an exit that has not happened.
    private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    private final Containers containers;
    /// Supplies the `NetworkSettings` of containers.
    private final AttachedNetworks networks;
    private final Clock clock;

    /// Creates a converter for the containers of this host.
    ///
    /// @param clock the source of the current time, for status lines such as `Up 2 hours`
    public ContainerJson(Containers containers, AttachedNetworks networks, Clock clock) {
        this.containers = containers;
        this.networks = networks;
        this.clock = clock;
    }

    /// Returns the container's status in the Engine API: `created`, `running`, `paused`, `restarting` or `exited`.
    static String status(Container container) {
        return container.restarts().pending() ? "restarting" : status(container.state());
    }

    /// Returns the Engine API's name of a state: `created`, `running`, `paused` or `exited`.
    static String status(ContainerState state) {
        return switch (state) {
            case ContainerState.Created _ -> "created";
            case ContainerState.Running running -> running.paused() ? "paused" : "running";
            case ContainerState.Exited _ -> "exited";
        };
    }

    /// Returns the STATUS column of `docker ps`, such as `Up 2 hours (healthy)`.
    private String statusLine(Container container) {
        return switch (container.state()) {
            case ContainerState.Created _ -> "Created";
            case ContainerState.Running running ->
                "Up " + formatTimeSince(running.startedAt())
                        + (running.paused() ? " (Paused)" : ContainerHealth.statusSuffix(container));
            case ContainerState.Exited exited ->
                "%s (%d) %s ago"
                        .formatted(
                                container.restarts().pending() ? "Restarting" : "Exited",
                                exited.code(),
                                formatTimeSince(exited.finishedAt()));
        };
    }

    /// Formats an age as `docker ps` does, such as `2 hours`.
    private String formatTimeSince(Instant at) {
        return Durations.human(Duration.between(at, clock.instant()).toSeconds());
    }

    /// Returns the image from which the container was created; empty if the image has been removed.
    private Optional<StoredImage> findImage(Container container) throws ContainersException {
        // The name in the plan may refer to another image by now.
        String imageName = containers
                .images()
                .nameOf(container.image())
                .orElse(container.plan().image());
        return containers.images().findIntact(imageName);
    }

    /// Returns the container's entrypoint followed by the command, with the image's values as defaults. An
    /// overridden entrypoint discards the image's command.
    private static List<String> command(Container container, Optional<StoredImage> storedImage) {
        ProcessPlan process = container.plan().process();
        Optional<ImageConfiguration.ImageProcess> image =
                storedImage.map(stored -> stored.configuration().process());
        List<String> command = new ArrayList<>(process.entrypoint()
                .orElseGet(() -> image.map(defaults -> defaults.entrypoint()).orElse(List.of())));
        boolean overridesEntrypoint = process.entrypoint().isPresent();
        command.addAll(process.command()
                .orElseGet(() -> overridesEntrypoint
                        ? List.of()
                        : image.map(defaults -> defaults.command()).orElse(List.of())));
        return command;
    }

    /// Joins a command into one string. Like dockerd, quotes arguments that contain spaces, but never the program.
    private static String formatCommand(List<String> command) {
        return Stream.concat(
                        command.stream().limit(1),
                        command.stream().skip(1).map(word -> word.contains(" ") ? "'" + word + "'" : word))
                .collect(Collectors.joining(" "));
    }

    /// Returns a new [Listing], which converts the containers of one list response.
    public Listing listing() {
        return new Listing();
    }

    /// Builds the entries of one `GET /containers/json` response. Caches image lookups, because most containers
    /// share images.
    public final class Listing {
        /// Caches the image lookups of this response, keyed by a container's image digest and names.
        private final Map<List<Object>, CachedImage> images = new HashMap<>();

        private Listing() {}

        /// Returns a container's entry for `GET /containers/json`.
        ///
        /// @param isMeasured whether to add the sizes, see [ContainerJson#addSizes]
        public ObjectNode entry(Container container, boolean isMeasured) throws IOException {
            ContainerDetails details = ContainerDetails.of(container);
            List<Object> key = List.of(
                    container.image(), container.plan().image(), ContainerDetails.image(container), details.isOfUser());
            CachedImage image = images.get(key);
            if (image == null) {
                Optional<StoredImage> storedImage = findImage(container);
                String id = imageId(container, storedImage);
                image = new CachedImage(
                        storedImage, id, imageDisplayName(container, details, id), manifest(storedImage));
                images.put(key, image);
            }
            ObjectNode node = toListEntry(container, details, image);
            if (isMeasured) {
                addSizes(node, container, image.stored());
            }
            return node;
        }
    }

    /// The cached result of looking up a container's image for a list response.
    ///
    /// @param stored the image, or empty if the image has been removed
    /// @param called the name or ID to display in the `Image` field
    /// @param manifest the value of `ImageManifestDescriptor`
    private record CachedImage(Optional<StoredImage> stored, String id, String called, Optional<ObjectNode> manifest) {}

    /// Builds a container's entry for `GET /containers/json`, without sizes.
    private ObjectNode toListEntry(Container container, ContainerDetails details, CachedImage image) {
        ObjectNode node = JsonBodies.object();
        node.put("Id", container.id());
        node.putArray("Names").add("/" + container.plan().name());
        node.put("Image", image.called());
        node.put("ImageID", image.id());
        node.put("Command", formatCommand(command(container, image.stored())));
        node.put("Created", container.createdAt().getEpochSecond());
        node.set("Ports", ports(container, details, image.stored()).toListJson());
        ObjectNode labels = node.putObject("Labels");
        new TreeMap<>(container.plan().labels()).forEach(labels::put);
        node.put("State", status(container));
        node.put("Status", statusLine(container));
        node.putObject("HostConfig").put("NetworkMode", details.displayNetworkMode());
        Map<String, String> annotations = details.hostConfig().annotations();
        if (!annotations.isEmpty()) {
            node.withObjectProperty("HostConfig").set("Annotations", Codec.JSON.tree(annotations));
        }
        node.set("Health", ContainerHealth.summary(container));
        image.manifest().ifPresent(manifest -> node.set("ImageManifestDescriptor", manifest));
        node.putObject("NetworkSettings").set("Networks", networks.toJson(container, details));
        node.set("Mounts", mounts(container.plan(), details));
        return node;
    }

    private static String imageId(Container container, Optional<StoredImage> image) {
        return image.map(stored -> stored.configuration().id()).orElse(container.image());
    }

    /// Returns the image name that the user requested, or the image ID if that name no longer refers to the
    /// container's image. A task's container always shows the name.
    private String imageDisplayName(Container container, ContainerDetails details, String id)
            throws ContainersException {
        String requestedName = ContainerDetails.image(container);
        ImageNames names = new ImageNames(containers.images());
        boolean isSame = !names.isDamaged(requestedName)
                && names.find(requestedName)
                        .filter(image -> image.configuration().id().equals(id))
                        .isPresent();
        return isSame || !details.isOfUser() ? requestedName : id;
    }

    /// Returns the image's manifest descriptor as JSON; empty if the image has been removed.
    private Optional<ObjectNode> manifest(Optional<StoredImage> image) throws ContainersException {
        return image.isEmpty()
                ? Optional.empty()
                : Optional.of(ManifestJson.descriptor(containers.images(), image.get()));
    }

    /// Adds a container's sizes in bytes to the JSON: `SizeRw` for the writable layer, and `SizeRootFs` for that
    /// layer plus the image.
    public void addSizes(ObjectNode node, Container container) throws IOException {
        addSizes(node, container, findImage(container));
    }

    /// Adds `SizeRw` and `SizeRootFs`, in bytes, to a container's JSON.
    private void addSizes(ObjectNode node, Container container, Optional<StoredImage> image) throws IOException {
        long written = writtenBytes(container);
        node.put("SizeRw", written);
        node.put("SizeRootFs", written + image.map(StoredImage::sizeBytes).orElse(0L));
    }

    /// Returns the size of the container's writable layer.
    ///
    /// Returns 0 if another client is removing the container, or if containerd has lost the layer, because neither
    /// case may fail a whole list.
    private long writtenBytes(Container container) throws IOException {
        try {
            return containers.files().writtenBytes(container.id());
        } catch (ContainersException refused) {
            if (refused.reason() != ContainersException.Reason.MISSING) {
                throw refused;
            }
            return 0;
        }
    }

    /// Returns a container's exposed ports with the host bindings.
    private ContainerPorts ports(Container container, ContainerDetails details, Optional<StoredImage> image) {
        List<String> ofImage =
                image.map(stored -> stored.configuration().ports()).orElse(List.of());
        boolean isPublishing = container.state().isRunning() && !details.ports().isEmpty();
        return ContainerPorts.of(
                container,
                details,
                ofImage,
                isPublishing ? networks.publishedOn(details) : Optional.empty(),
                address -> networks.isRouted(details, address));
    }

    /// Returns the ports that the container's image exposes, as `port/protocol`; empty if the image has been
    /// removed.
    List<String> portsOfImage(Container container) throws ContainersException {
        return findImage(container)
                .map(stored -> stored.configuration().ports())
                .orElse(List.of());
    }

    /// Returns a container's `Mounts` array. For a task, the array has the service's mounts, but not the secrets
    /// and configs.
    private ArrayNode mounts(ContainerPlan plan, ContainerDetails details) {
        ArrayNode mounts = JsonBodies.object().putArray("Mounts");
        Set<String> named = details.hostConfig().files().mounts().stream()
                .map(ContainerSpec.Mount::target)
                .collect(Collectors.toSet());
        for (MountPlan mount : plan.mounts()) {
            // Mounts of `--tmpfs` are shown only in `HostConfig.Tmpfs`.
            boolean isHidden =
                    mount instanceof MountPlan.Memory || (details.isOfTask() && mount instanceof MountPlan.Bind);
            if (isHidden && !named.contains(mount.target())) {
                continue;
            }
            ObjectNode node = mounts.addObject();
            switch (mount) {
                case MountPlan.Bind bind -> {
                    node.put("Type", "bind");
                    node.put("Source", bind.source());
                    node.put("Destination", bind.target());
                    node.put("Mode", details.mountModeOf(bind.target()).orElse(""));
                    node.put("RW", !bind.readOnly());
                    node.put("Propagation", bind.effectivePropagation());
                }
                case MountPlan.Volume volume -> {
                    node.put("Type", "volume");
                    node.put("Name", Volumes.nameOf(Path.of(volume.source())));
                    node.put("Source", volume.source());
                    node.put("Destination", volume.target());
                    node.put("Driver", "local");
                    // Like dockerd, shows `z` if the user gave no mode, except for volumes that only the image
                    // asks for.
                    boolean isNamed = named.contains(volume.target());
                    node.put(
                            "Mode",
                            details.mountModeOf(volume.target())
                                    .map(mode -> mode.isEmpty() ? "z" : mode)
                                    .orElse(isNamed ? "z" : ""));
                    node.put("RW", !volume.readOnly());
                    node.put("Propagation", "");
                }
                case MountPlan.Image image -> {
                    node.put("Type", "image");
                    node.put("Name", image.name());
                    node.put(
                            "Source",
                            containers.imageMountPath(image, plan.id()).toString());
                    node.put("Destination", image.target());
                    node.put("Mode", "");
                    node.put("RW", false);
                    node.put("Propagation", "rprivate");
                }
                case MountPlan.Memory memory -> {
                    node.put("Type", "tmpfs");
                    node.put("Source", "");
                    node.put("Destination", memory.target());
                    node.put("Mode", "");
                    node.put("RW", !MountPlan.isReadOnly(memory));
                    node.put("Propagation", "");
                }
            }
        }
        return mounts;
    }

    /// Returns the response body of `GET /containers/X/json`.
    ///
    /// @param executions the IDs of the container's running exec instances
    ObjectNode toInspectJson(Container container, List<String> executions) throws ContainersException {
        ContainerDetails details = ContainerDetails.of(container);
        Optional<StoredImage> image = findImage(container);
        List<String> command = command(container, image);
        ObjectNode node = JsonBodies.object();
        node.put("Id", container.id());
        node.set("Created", Codec.JSON.tree(container.createdAt()));
        node.put("Path", command.isEmpty() ? "" : command.getFirst());
        node.set("Args", Codec.JSON.tree(command.stream().skip(1).toList()));
        ObjectNode state = stateJson(container.state());
        if (container.restarts().pending()) {
            state.put("Status", "restarting").put("Running", true).put("Restarting", true);
        }
        container.health().ifPresent(health -> state.set("Health", ContainerHealth.toJson(health)));
        node.set("State", state);
        node.put("Image", imageId(container, image));
        Path log = containers.logPath(container.id());
        String folder = String.valueOf(log.getParent());
        node.put("ResolvConfPath", folder + "/resolv.conf");
        node.put("HostnamePath", folder + "/hostname");
        node.put("HostsPath", folder + "/hosts");
        node.put("LogPath", log.toString());
        node.put("Name", "/" + container.plan().name());
        node.put("RestartCount", container.restarts().count());
        node.put("Driver", "overlayfs");
        node.put("Platform", "linux");
        node.put("MountLabel", "");
        node.put("ProcessLabel", "");
        node.put("AppArmorProfile", containers.appArmorOf(container.plan()));
        node.set("ExecIDs", executions.isEmpty() ? Codec.JSON.tree(Optional.empty()) : Codec.JSON.tree(executions));
        node.set("HostConfig", HostConfigs.toJson(container.plan(), details));
        new LinkNames(new ContainerLookup(containers))
                .formatLinks(container)
                .ifPresent(links -> node.withObjectProperty("HostConfig").set("Links", Codec.JSON.tree(links)));
        node.putObject("Storage").putObject("RootFS").putObject("Snapshot").put("Name", "overlayfs");
        manifest(image).ifPresent(manifest -> node.set("ImageManifestDescriptor", manifest));
        node.set("Mounts", mounts(container.plan(), details));
        node.set("Config", configJson(container, details));
        ObjectNode network = node.putObject("NetworkSettings");
        network.put("SandboxID", networks.sandboxId(container));
        network.put("SandboxKey", networks.namespace(container));
        network.set("Ports", ports(container, details, image).toInspectJson());
        network.set("Networks", networks.toJson(container, details));
        return node;
    }

    /// Builds the `State` object of `docker inspect`.
    private static ObjectNode stateJson(ContainerState state) {
        ObjectNode node = JsonBodies.object();
        node.put("Status", status(state));
        node.put("Running", state.isRunning());
        node.put("Paused", state instanceof ContainerState.Running running && running.paused());
        node.put("Restarting", false);
        node.put("OOMKilled", state instanceof ContainerState.Exited exited && exited.outOfMemory());
        node.put("Dead", false);
        switch (state) {
            case ContainerState.Created created ->
                putProcessState(node, 0, created.code(), created.error(), ZERO_TIME, ZERO_TIME);
            case ContainerState.Running running ->
                putProcessState(node, running.pid(), 0, "", running.startedAt().toString(), ZERO_TIME);
            case ContainerState.Exited exited ->
                putProcessState(
                        node,
                        0,
                        exited.code(),
                        exited.error().orElse(""),
                        exited.startedAt().toString(),
                        exited.finishedAt().toString());
        }
        return node;
    }

    /// Adds the PID, exit code, error and timestamps to a container's `State` JSON.
    private static void putProcessState(
            ObjectNode node, int pid, int code, String error, String started, String finished) {
        node.put("Pid", pid);
        node.put("ExitCode", code);
        node.put("Error", error);
        node.put("StartedAt", started);
        node.put("FinishedAt", finished);
    }

    /// Builds the `Config` object of `docker inspect`, with the image's values as defaults.
    private ObjectNode configJson(Container container, ContainerDetails details) throws ContainersException {
        ContainerPlan plan = container.plan();
        Optional<ImageConfiguration> image = findImage(container).map(StoredImage::configuration);
        ObjectNode node = JsonBodies.object();
        node.put("Hostname", plan.host().names().hostname());
        node.put("Domainname", plan.host().names().domain());
        String imageUser =
                image.map(configuration -> configuration.process().user()).orElse("");
        node.put("User", plan.process().user().orElse(imageUser));
        ContainerConfig.Streams streams = details.config().streams();
        node.put("AttachStdin", streams.attachStdin());
        node.put("AttachStdout", streams.attachStdout());
        node.put("AttachStderr", streams.attachStderr());
        ObjectNode exposed = exposedPorts(details, image);
        if (!exposed.isEmpty()) {
            node.set("ExposedPorts", exposed);
        }
        node.put("Tty", plan.process().terminal());
        node.put("OpenStdin", plan.process().stdin());
        node.put("StdinOnce", details.isStdinOnce());
        if (details.config().networkDisabled()) {
            node.put("NetworkDisabled", true);
        }
        node.set("Env", Codec.JSON.tree(environment(plan, image)));
        node.set(
                "Cmd",
                Codec.JSON.tree(plan.process()
                        .command()
                        .or(() -> plan.process().entrypoint().isPresent()
                                ? Optional.empty()
                                : image.map(
                                        configuration -> configuration.process().command()))));
        node.put("Image", ContainerDetails.image(container));
        ObjectNode volumes = volumes(details, image);
        node.set("Volumes", volumes.isEmpty() ? JsonNodeFactory.instance.nullNode() : volumes);
        String imageDirectory =
                image.map(configuration -> configuration.process().directory()).orElse("");
        node.put("WorkingDir", plan.process().directory().orElse(imageDirectory));
        node.set(
                "Entrypoint",
                Codec.JSON.tree(plan.process()
                        .entrypoint()
                        .or(() -> image.map(
                                        configuration -> configuration.process().entrypoint())
                                .filter(words -> !words.isEmpty()))));
        details.endpoints().stream()
                .filter(endpoint -> endpoint.network().equals(details.network()))
                .map(EndpointSettings::mac)
                .filter(mac -> !mac.isEmpty())
                .forEach(mac -> node.put("MacAddress", mac));
        node.set("Labels", Codec.JSON.tree(new TreeMap<>(plan.labels())));
        image.map(configuration -> configuration.process().stopSignal())
                .filter(signal -> !signal.isEmpty())
                .ifPresent(signal -> node.put("StopSignal", signal));
        plan.process().stopSignal().ifPresent(signal -> node.put("StopSignal", signal));
        details.config().command().stopTimeout().ifPresent(seconds -> node.put("StopTimeout", seconds));
        plan.host().health().ifPresent(health -> node.set("Healthcheck", ContainerHealth.toJson(health)));
        if (details.config()
                .healthcheck()
                .filter(check -> check.test().equals(List.of("NONE")))
                .isPresent()) {
            node.putObject("Healthcheck").putArray("Test").add("NONE");
        }
        return node;
    }

    /// Returns `Config.Volumes`: the paths of the anonymous volumes that the image or the user declares.
    private static ObjectNode volumes(ContainerDetails details, Optional<ImageConfiguration> image) {
        ObjectNode volumes = JsonBodies.object();
        image.ifPresent(configuration -> configuration.volumes().forEach(volumes::putObject));
        details.config().volumes().keySet().forEach(volumes::putObject);
        return volumes;
    }

    /// Builds `Config.ExposedPorts` from the ports that the image or the user declares.
    private static ObjectNode exposedPorts(ContainerDetails details, Optional<ImageConfiguration> image) {
        ObjectNode exposed = JsonBodies.object();
        image.ifPresent(configuration -> configuration.ports().forEach(exposed::putObject));
        details.config().exposedPorts().keySet().forEach(exposed::putObject);
        return exposed;
    }

    /// Returns the container's environment variables, followed by the image's variables that the container does
    /// not override.
    private static List<String> environment(ContainerPlan plan, Optional<ImageConfiguration> image) {
        Map<String, String> environment = new LinkedHashMap<>();
        List<String> all = new ArrayList<>(plan.process().environment());
        all.addAll(image.map(configuration -> configuration.process().environment())
                .orElse(List.of()));
        for (String pair : all) {
            environment.putIfAbsent(pair.split("=", 2)[0], pair);
        }
        // A variable without a value is included too, because such an entry unsets the image's variable.
        return List.copyOf(environment.values());
    }
}
