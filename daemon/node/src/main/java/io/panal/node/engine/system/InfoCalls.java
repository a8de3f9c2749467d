package io.panal.node.engine.system;

import io.panal.api.model.Drivers;
import io.panal.containers.devices.CdiDevices;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.store.Containerd;
import io.panal.containers.watch.DiskWatch;
import io.panal.core.engine.ApiJson;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.outside.Proxies;
import io.panal.kernel.system.KernelVersion;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.images.ImageJson;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.HostFacts;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `GET /info`, which describes the host, the daemon and the node's swarm membership for `docker info`.
public final class InfoCalls {
    private static final String DOCKER_HUB_INDEX_URL = "https://index.docker.io/v1/";

    /// The daemon's ID, versions and settings.
    private final EngineFacts facts;
    private final Swarm swarm;
    private final Containers containers;
    /// Supplies the network warnings of `docker info`.
    private final ContainerNetworks networks;
    /// Supplies the number of `docker events` listeners.
    private final EventFeed events;
    /// Supplies the warning about a failure of this node's HTTP reverse proxy.
    private final NodeProxies proxies;

    /// Creates the handler of `docker info` for this daemon.
    public InfoCalls(EngineFacts facts, Swarm swarm, ContainerServices host, EventFeed events, NodeProxies proxies) {
        this.proxies = proxies;
        this.facts = facts;
        this.swarm = swarm;
        this.containers = host.containers();
        this.networks = host.networks();
        this.events = events;
    }

    /// Registers the handler of `GET /info`.
    public void routes(Router router) {
        router.on("GET", "/info", this::info);
    }

    /// Handles `docker info`, in the format of the client's API version.
    private void info(Call call) throws IOException {
        HostFacts host = HostFacts.read();
        ObjectNode node = JsonBodies.object();
        node.put("ID", facts.engineId());
        putContainerCounts(node);
        node.put("Images", new ImageJson(containers.images()).all().size());
        node.put("Driver", "overlayfs");
        node.putArray("DriverStatus").addArray().add("driver-type").add("io.containerd.snapshotter.v1");
        putPlugins(node.putObject("Plugins"));
        for (String feature : List.of(
                "MemoryLimit",
                "SwapLimit",
                "CpuCfsPeriod",
                "CpuCfsQuota",
                "CPUShares",
                "CPUSet",
                "PidsLimit",
                "IPv4Forwarding",
                "OomKillDisable")) {
            node.put(feature, true);
        }
        node.put("Debug", false);
        node.put("NFd", openFiles());
        node.put("NGoroutines", Thread.activeCount());
        node.put("SystemTime", Instant.now().toString());
        node.put("LoggingDriver", "json-file");
        node.put("CgroupDriver", "cgroupfs");
        node.put("CgroupVersion", HostFacts.isCgroupUnified() ? "2" : "1");
        node.put("NEventsListener", events.listenerCount());
        putHostAndSettings(node, host);
        putRuntimes(node);
        node.set("Swarm", swarmJson());
        node.put("LiveRestoreEnabled", true);
        node.put("Isolation", "");
        node.put("InitBinary", "tini");
        ArrayNode security = node.putArray("SecurityOptions");
        if (containers.hasAppArmor()) {
            security.add("name=apparmor");
        }
        security.add("name=seccomp,profile=builtin");
        if (HostFacts.isCgroupUnified()) {
            security.add("name=cgroupns");
        }
        putCdiDevices(node);
        putWarnings(node);
        node.putObject("FirewallBackend").put("Driver", "nftables");
        LegacyInfoJson.adapt(node, call.version());
        JsonBodies.respondJson(call, 200, node);
    }

    /// Adds the discovered CDI devices and the CDI spec directories to the info response.
    private void putCdiDevices(ObjectNode node) throws IOException {
        CdiDevices devices = new CdiDevices(containers.defaults().deviceDirectories());
        ArrayNode directories = node.putArray("CDISpecDirs");
        devices.directories().forEach(directory -> directories.add(directory.toString()));
        List<String> names = devices.names();
        if (!names.isEmpty()) {
            ArrayNode discovered = node.putArray("DiscoveredDevices");
            names.forEach(name -> discovered.addObject().put("Source", "cdi").put("ID", name));
        }
    }

    /// Adds warnings about the disk, swarm, kernel, networks and proxy to the `docker info` response.
    private void putWarnings(ObjectNode node) {
        List<String> warnings = new ArrayList<>();
        long free = facts.dataRoot().toFile().getUsableSpace();
        if (free < DiskWatch.FREE_BYTES_MIN) {
            warnings.add(
                    "the disk of %s is full: %d MiB free. Containers keep running, but nothing new can be stored until there is room"
                            .formatted(facts.dataRoot(), free >> 20));
        }
        swarm.portProblem().ifPresent(problem -> {
            warnings.add(problem);
            node.withObjectProperty("Swarm").putArray("Warnings").add(problem);
        });
        swarm.waitReason()
                .filter(waitReason ->
                        !node.path("Swarm").path("Error").asString("").contains(waitReason))
                .ifPresent(waitReason -> {
                    warnings.add(waitReason);
                    node.withObjectProperty("Swarm").put("WaitsFor", waitReason);
                });
        KernelVersion.ofHost().findWarning().ifPresent(warnings::add);
        warnings.addAll(networks.problems());
        proxies.ownProblem().ifPresent(warnings::add);
        if (warnings.isEmpty()) {
            node.putNull("Warnings");
        } else {
            ArrayNode array = node.putArray("Warnings");
            warnings.forEach(warning -> array.add("WARNING: " + warning));
        }
    }

    /// Counts the daemon's open file descriptors.
    private static long openFiles() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }

    private void putContainerCounts(ObjectNode node) {
        int running = 0;
        int paused = 0;
        List<Container> all = containers.list();
        for (Container container : all) {
            if (container.state() instanceof ContainerState.Running state) {
                running += state.paused() ? 0 : 1;
                paused += state.paused() ? 1 : 0;
            }
        }
        node.put("Containers", all.size());
        node.put("ContainersRunning", running);
        node.put("ContainersPaused", paused);
        node.put("ContainersStopped", all.size() - running - paused);
    }

    /// Lists the built-in volume, network and log drivers for `docker info`.
    private static void putPlugins(ObjectNode node) {
        node.putArray("Volume").add(Drivers.VOLUME_DRIVER);
        ArrayNode network = node.putArray("Network");
        List.of("bridge", "host", "ipvlan", "macvlan", "null", "overlay").forEach(network::add);
        node.putNull("Authorization");
        ArrayNode drivers = node.putArray("Log");
        Drivers.LOG_DRIVERS.forEach(drivers::add);
    }

    /// Adds the OS, hardware, registry settings, proxies and labels to the `docker info` response.
    private void putHostAndSettings(ObjectNode node, HostFacts host) {
        node.put("KernelVersion", host.kernel());
        node.put("OperatingSystem", host.system());
        node.put("OSVersion", host.systemVersion());
        node.put("OSType", "linux");
        node.put("Architecture", HostFacts.machine());
        node.put("IndexServerAddress", DOCKER_HUB_INDEX_URL);
        ObjectNode registries = node.putObject("RegistryConfig");
        ArrayNode ranges = registries.putArray("InsecureRegistryCIDRs");
        EngineFacts.Settings settings = facts.settings().get();
        settings.insecureRegistries().forEach(ranges::add);
        ObjectNode hub = registries.putObject("IndexConfigs").putObject("docker.io");
        hub.put("Name", "docker.io");
        ArrayNode mirrors = hub.putArray("Mirrors");
        hub.put("Secure", true);
        hub.put("Official", true);
        ArrayNode all = registries.putArray("Mirrors");
        // Like dockerd, shows mirrors with a slash at the end.
        settings.registryMirrors().stream()
                .map(mirror -> mirror.replaceFirst("/*$", "/"))
                .forEach(mirror -> {
                    mirrors.add(mirror);
                    all.add(mirror);
                });
        node.put("NCPU", host.cpus());
        node.put("MemTotal", host.memoryBytes());
        node.putNull("GenericResources");
        node.put("DockerRootDir", facts.dataRoot().toString());
        node.put("HttpProxy", maskedProxy(settings, "HTTP_PROXY"));
        node.put("HttpsProxy", maskedProxy(settings, "HTTPS_PROXY"));
        node.put("NoProxy", maskedProxy(settings, "NO_PROXY"));
        node.put("Name", host.hostname());
        ArrayNode labels = node.putArray("Labels");
        settings.labels().forEach((name, value) -> labels.add(name + "=" + value));
        node.put("ExperimentalBuild", false);
        node.put("ServerVersion", facts.version());
    }

    /// Returns the value of a proxy variable with the URL's password hidden, like dockerd.
    private static String maskedProxy(EngineFacts.Settings settings, String proxy) {
        return Proxies.maskCredentials(settings.proxies().getOrDefault(proxy, ""));
    }

    private void putRuntimes(ObjectNode node) throws IOException {
        ObjectNode runtimes = node.putObject("Runtimes");
        containers
                .defaults()
                .runtimes()
                .listAvailable()
                .forEach((name, program) -> runtimes.putObject(name)
                        .put(program.startsWith("io.containerd.") ? "runtimeType" : "path", program));
        node.put("DefaultRuntime", containers.defaults().runtimes().defaultName());
        node.putObject("Containerd")
                .put("Address", containers.containerdSocket().toString())
                .putObject("Namespaces")
                .put("Containers", Containerd.NAMESPACE)
                .put("Plugins", "");
        node.putObject("ContainerdCommit").put("ID", facts.containerdVersion().read());
        node.putObject("RuncCommit").put("ID", facts.runcVersion().read());
        node.putObject("InitCommit").put("ID", "");
    }

    /// Returns the `Swarm` object of the info response. Without a quorum, omits the fields that cannot be read and
    /// sets `Error` to the reason.
    private ObjectNode swarmJson() {
        // Read first, because it waits until the membership has been restored after a restart.
        SwarmStanding standing = swarm.standing();
        Swarm.Membership membership = swarm.membership();
        ObjectNode node = JsonBodies.object();
        node.put("NodeID", membership.nodeId());
        node.put("NodeAddr", membership.nodeAddress());
        node.put("LocalNodeState", membership.state());
        node.put("ControlAvailable", membership.control());
        node.put("Error", membership.error());
        if (membership.managers().isEmpty()) {
            node.putNull("RemoteManagers");
        } else {
            ArrayNode managers = node.putArray("RemoteManagers");
            membership
                    .managers()
                    .forEach(peer ->
                            managers.addObject().put("NodeID", peer.nodeId()).put("Addr", peer.address()));
        }
        if (standing instanceof SwarmStanding.Manager && membership.error().isEmpty()) {
            try {
                addState(node, swarm.view());
            } catch (HttpRefusal refusal) {
                node.put("Error", refusal.message());
            } catch (IOException failure) {
                node.put("Error", String.valueOf(failure.getMessage()));
            }
        }
        return node;
    }

    /// Adds the node count, manager count and cluster object to the `Swarm` section of `docker info`.
    private static void addState(ObjectNode node, View view) {
        node.put("Nodes", view.nodes().size());
        node.put("Managers", view.managers().size());
        view.cluster().ifPresent(cluster -> node.set("Cluster", ApiJson.cluster(cluster)));
    }
}
