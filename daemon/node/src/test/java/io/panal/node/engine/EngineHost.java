package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.BusyboxImage;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.Runtimes;
import io.panal.containers.specification.DockerPaths;
import io.panal.containers.specification.Volumes;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ContainerdProcess;
import io.panal.core.agent.Report;
import io.panal.core.agent.TaskImage;
import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import io.panal.images.client.RegistryClient;
import io.panal.images.transfer.Substitutes;
import io.panal.network.local.LocalNetworks;
import io.panal.node.engine.system.BuildFacts;
import io.panal.node.engine.system.EngineFacts;
import io.panal.node.health.Diagnosis;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.NetworkHealth;
import io.panal.node.metrics.Exposition;
import io.panal.node.registry.SwarmRegistry;
import io.panal.node.sharing.SharedImages;
import io.panal.node.swarm.NodeEngines;
import io.panal.node.swarm.NodeHistories;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import io.panal.node.swarm.TaskLogs;
import io.panal.node.usage.UsageArchive;
import io.panal.proxy.history.RequestQuery;
import io.panal.proxy.keepalived.AddressProbe;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.docker.DockerHost;
import io.panal.volumes.docker.VolumeCarrier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs the Engine API on a unix socket for tests, with a dedicated containerd, a busybox image, and a [Swarm]
/// that the test supplies.
final class EngineHost implements AutoCloseable {
    private static final Runtimes RUNTIMES = new Runtimes(Map.of("other", "/usr/sbin/runc"), Runtimes.RUNC);

    final Path directory;
    final StockDocker docker;
    final EventFeed events = new EventFeed();
    private final ContainerdProcess process;
    private final Containerd containerd;
    final Containers containers;
    final ContainerServices services;
    private final RegistryClient registries = new RegistryClient("panal-test");
    private final SwarmRegistry registry;
    private final Engine engine;
    private final HttpServer server;

    EngineHost(Swarm swarm, TaskLogs logs) throws IOException, InterruptedException {
        this(swarm, logs, EngineHost::failNodeConnection);
    }

    EngineHost(Swarm swarm, TaskLogs logs, NodeEngines engines) throws IOException, InterruptedException {
        directory = Files.createTempDirectory(Path.of("/tmp"), "panal-engine-");
        process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"));
        containerd = process.connect();
        var watch = new ContainerEventPublisher(events);
        var settings = new ContainersSettings(
                directory.resolve("data"),
                directory.resolve("run"),
                "/panal-test-" + directory.getFileName(),
                ContainerDefaults.DEFAULT.withDevicesAndRuntimes(List.of(directory.resolve("cdi")), RUNTIMES));
        containers = Containers.open(containerd, settings, watch);
        BusyboxImage.load(containers.images());
        var facts = new EngineFacts(
                "test-engine",
                "0.1.0",
                new BuildFacts("", ""),
                () -> "1",
                () -> "1",
                directory.resolve("data"),
                () -> new EngineFacts.Settings(Map.of("zone", "a"), List.of("127.0.0.0/8"), List.of(), Map.of()));
        registry = new SwarmRegistry(SharedImages.none(), containers, directory.resolve("registry"));
        var volumes = new Volumes(
                directory.resolve("volumes"),
                new DockerPaths(directory.resolve("docker"), directory.resolve("data"), Optional.empty()));
        var networks = ContainerNetworks.none(LocalNetworks.withoutDataplane(directory.resolve("networks")));
        services = ContainerServices.of(containers, watch, networks, volumes, directory.resolve("data"));
        engine = new Engine(
                new Engine.Parts(
                        facts,
                        swarm,
                        logs,
                        EngineHost::failNetworkCheck,
                        engines,
                        (_, _) -> {
                            throw new IOException("this host does not measure");
                        },
                        new NodeProxies() {
                            @Override
                            public AddressProbe probe(Id<Node> node, MovingAddress address) {
                                return new AddressProbe("", List.of());
                            }

                            @Override
                            public Optional<String> ownProblem() {
                                return Optional.empty();
                            }

                            @Override
                            public Report fetchReport(Id<Node> node, int requests) throws IOException {
                                throw new IOException("this host has no proxy");
                            }
                        },
                        new NodeHistories() {
                            @Override
                            public RequestQuery.Report fetchRequests(Id<Node> node, RequestQuery query)
                                    throws IOException {
                                throw new IOException("this host has no proxy");
                            }

                            @Override
                            public UsageArchive.Report fetchUsage(Id<Node> node, UsageArchive.Query query)
                                    throws IOException {
                                throw new IOException("this host does not measure");
                            }

                            @Override
                            public void writeMetrics(Exposition out) {}
                        },
                        (_, _) -> new Diagnosis("node", Problem.Subject.SWARM, List.of(), List.of()),
                        events,
                        registries),
                new Engine.Host(
                        services,
                        new LocalImages(containers.images(), registries, Substitutes.NONE),
                        volumes,
                        registry,
                        Restic.Setup.standard(directory.resolve("run"), directory),
                        TaskImage::reference,
                        new VolumeCarrier(volumes, new DockerHost(directory.resolve("run"), Map.of()), _ -> {})));
        server = new HttpServer(engine, ClientLimits.ofRoot(), Engine.headers("0.1.0"));
        server.listenUnix(socket());
        docker = new StockDocker("unix://" + socket());
    }

    private static NetworkHealth failNetworkCheck(Node node, boolean repair) throws IOException {
        throw new IOException("node %s has no network to mend: %b".formatted(node.id(), repair));
    }

    private static ByteStream failNodeConnection(Id<Node> node) throws IOException {
        throw new IOException("there is no node " + node);
    }

    Path socket() {
        return directory.resolve("docker.sock");
    }

    /// Repeats a docker command until stdout contains `expected`, and fails the test after a minute.
    void awaitOutput(String expected, String... arguments) throws Exception {
        Instant deadline = Instant.now().plusSeconds(60);
        String response = docker.run(arguments).out();
        while (!response.contains(expected) && Instant.now().isBefore(deadline)) {
            response = docker.run(arguments).out();
        }
        assertThat(response).contains(expected);
    }

    @Override
    public void close() throws IOException {
        server.close();
        engine.close();
        registry.close();
        for (var container : containers.list()) {
            containers.remove(container.id(), true);
        }
        containers.close();
        containerd.close();
        registries.close();
        process.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
        for (String hierarchy : List.of(
                "",
                "cpu",
                "cpuacct",
                "memory",
                "pids",
                "devices",
                "freezer",
                "blkio",
                "cpuset",
                "hugetlb",
                "net_cls",
                "net_prio",
                "perf_event",
                "rdma",
                "misc",
                "systemd",
                "unified")) {
            Files.deleteIfExists(Path.of("/sys/fs/cgroup", hierarchy, "panal-test-" + directory.getFileName()));
        }
    }
}
