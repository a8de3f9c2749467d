package io.panal.node;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Release;
import io.panal.consensus.link.NettyMemory;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.ContainerListener;
import io.panal.containers.specification.DockerPaths;
import io.panal.containers.specification.Volumes;
import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import io.panal.http.SocketGroup;
import io.panal.images.client.RegistryClient;
import io.panal.images.mirror.DebianSubstitutes;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.transfer.Substitutes;
import io.panal.kernel.crypto.OpenSsl;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.kernel.system.Priority;
import io.panal.kernel.system.ProcessSignals;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.dashboard.DashboardProcess;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.dataplane.TransferPorts;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.configuration.Configuration;
import io.panal.node.configuration.DaemonOptions;
import io.panal.node.configuration.ReloadableSettings;
import io.panal.node.engine.Engine;
import io.panal.node.health.NodeHealth;
import io.panal.node.health.WatchedHost;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerShutdown;
import io.panal.node.host.EventFeed;
import io.panal.node.host.HostResolvers;
import io.panal.node.images.TaskImages;
import io.panal.node.registry.ImageCollector;
import io.panal.node.registry.SwarmRegistry;
import io.panal.node.sharing.SharedImages;
import io.panal.node.swarm.NodeStreams;
import io.panal.node.swarm.SwarmEngines;
import io.panal.node.swarm.SwarmHistories;
import io.panal.node.swarm.SwarmLogs;
import io.panal.node.swarm.SwarmNetworks;
import io.panal.node.swarm.SwarmNode;
import io.panal.node.swarm.SwarmProxies;
import io.panal.node.swarm.SwarmUsages;
import io.panal.node.usage.UsageRecorder;
import io.panal.node.work.TaskExecutor;
import io.panal.node.work.TaskTrials;
import io.panal.node.work.VolumeKeeperHost;
import io.panal.proxy.haproxy.HttpsProxy;
import io.panal.volumes.backup.RepositoryRelay;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.docker.DockerHost;
import io.panal.volumes.docker.VolumeCarrier;
import io.panal.volumes.keeper.VolumeCopies;
import io.panal.volumes.keeper.VolumeInquiries;
import io.panal.volumes.keeper.VolumeKeeper;
import java.io.IOException;
import java.net.ProxySelector;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/// Starts, wires and stops all components of a node's daemon process.
public final class Daemon {
    /// The release version of Panal, as reported by the Engine API.
    public static final String VERSION = Release.CURRENT;

    private static final System.Logger LOG = System.getLogger(Daemon.class.getName());
    /// The exit code after a fatal failure, which a supervisor should handle by restarting the daemon.
    private static final int FATAL_EXIT_CODE = 70;

    /// The current configuration, which SIGHUP reloads.
    private final ReloadableSettings settings;
    /// The configuration at startup, unaffected by reloads.
    private final DaemonOptions options;
    /// Sends readiness, reload and watchdog notifications to systemd.
    private final SystemdNotifier systemd = SystemdNotifier.of(System.getenv());
    /// Extends systemd's start timeout while the startup makes progress.
    private final SystemdNotifier.StartupProgress startup = systemd.beginStartup();
    /// Releases the main thread to shut down, after a signal or a fatal failure.
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    /// The reason of the first fatal failure; empty during normal operation.
    private final AtomicReference<Optional<String>> fatalFailure = new AtomicReference<>(Optional.empty());

    private Daemon(ReloadableSettings settings) {
        this.settings = settings;
        this.options = settings.options();
    }

    /// Validates the flags and the configuration file without starting a daemon.
    ///
    /// @throws IOException if the settings are invalid, with a message for the user
    public static void check(Configuration.CommandLine commandLine) throws IOException {
        var _ = new ReloadableSettings(commandLine);
    }

    /// Runs the daemon until SIGTERM, SIGINT or a failure that requires a restart. SIGHUP reloads the settings.
    ///
    /// Containers keep running after the exit, and the next daemon adopts the containers.
    ///
    /// @return the process's exit code
    /// @throws IOException if the daemon cannot start, with a message for the user
    public static int run(Configuration.CommandLine commandLine) throws IOException, InterruptedException {
        ReloadableSettings settings = new ReloadableSettings(commandLine);
        settings.log().apply();
        HostClaims.checkHost();
        settings.configuration().ignoredSettingWarnings().forEach(line -> LOG.log(INFO, line));
        OutboundSettings.override(settings.options().registries().proxies());
        // Nodes talk to each other directly, even if Java's own properties name a proxy, which gRPC would use.
        ProxySelector.setDefault(ProxySelector.of(null));
        NettyMemory.limitBufferPools();
        boolean usesOpenSsl = OpenSsl.use();
        LOG.log(
                INFO,
                () -> usesOpenSsl
                        ? "encryption uses OpenSSL"
                        : "encryption uses Java's own ciphers: large images are slow without OpenSSL 3");
        try {
            Priority.raise();
            Priority.protectFromOomKiller();
        } catch (IOException refused) {
            LOG.log(INFO, () -> "could not raise the daemon's CPU or OOM priority reason=" + refused.getMessage());
        }
        return new Daemon(settings).run();
    }

    /// Installs the signal handlers, locks the data root, and serves until stopped. Returns the exit code.
    private int run() throws IOException, InterruptedException {
        // A signal that arrives during the start takes effect afterwards, so that nothing is left half created.
        ProcessSignals.on("TERM", stopRequested::countDown);
        ProcessSignals.on("INT", stopRequested::countDown);
        LastingThreads.setFatalErrorHandler(this::stopAfterFailure);
        Stopwatch begin = Stopwatch.start();
        DaemonDirectories.createDataRoot(options.directories().data());
        DaemonDirectories.createExecRoot(
                options.directories().run(),
                SocketGroup.lookUp(options.sockets().group()));
        resolvers().writeMerged();
        try (FileChannel channel = FileChannel.open(
                        options.directories().data().resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock _ =
                        HostClaims.lockDataRoot(channel, options.directories().data());
                OpenDescriptor _ = HostClaims.reserveHostNetwork()) {
            options.directories()
                    .pidFile()
                    .ifPresent(file ->
                            write(file, Long.toString(ProcessHandle.current().pid())));
            return serve(begin);
        }
    }

    /// Writes a text file, such as the PID file, and turns a failure into an unchecked exception.
    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException failed) {
            throw new IllegalStateException("cannot write " + file, failed);
        }
    }

    /// Creates all components, serves the Engine API until a stop is requested, and returns the exit code.
    private int serve(Stopwatch sinceStart) throws IOException, InterruptedException {
        boolean isHostStopping;
        AtomicReference<Optional<SwarmNode>> swarm = new AtomicReference<>(Optional.empty());
        EventFeed events = new EventFeed();
        ContainerEventPublisher watch = new ContainerEventPublisher(events);
        ContainerListener listener = (event, container) -> {
            swarm.get().ifPresent(node -> node.handleEvent(event));
            watch.onEvent(event, container);
        };
        try (HostRuntime runtime = HostRuntime.open(options, resolvers(), startup, listener);
                RegistryClient registries = new RegistryClient(
                        "panal/" + VERSION,
                        options.registries().insecure(),
                        options.registries().mirrors(),
                        OutboundSettings.ofProcess())) {
            LocalNetworks networks = LocalNetworks.open(
                    options.directories().data().resolve("networks"), runtime.dataplane(), options.networks());
            SwarmAttachments attachments = new SwarmAttachments(runtime.dataplane(), networks);
            Volumes volumes = new Volumes(
                    options.directories().data().resolve("volumes"),
                    DockerPaths.of(options.directories().data(), Listeners.firstUnixSocket(options.sockets())));
            var containerNetworks = new ContainerNetworks(runtime.dataplane(), networks, attachments);
            var containers = ContainerServices.of(
                    runtime.containers(),
                    watch,
                    containerNetworks,
                    volumes,
                    options.directories().data());
            int transferPort = TransferPorts.choose(
                    options.swarm().transferPort(), options.directories().data());
            SharedImages shared = new SharedImages(runtime.containers().images(), transferPort);
            runtime.dataplane().listeners().setPort(NodeListeners.Purpose.TRANSFER, Optional.of(shared.port()));
            LocalImages images = new LocalImages(
                    runtime.containers().images(),
                    registries,
                    options.registries().makesImages()
                            ? new DebianSubstitutes(options.directories().data().resolve("made-images"))
                            : Substitutes.NONE);
            var taskImages = new TaskImages(images, shared);
            Restic.Setup restic = Restic.Setup.standard(
                            options.directories().run(), options.directories().data())
                    .withManagers(shared::connectToVolume);
            var backups = new VolumeBackups(
                    runtime.containers(), volumes.root().resolve(".backups"), restic, VolumeBackups.SILENCE_LIMIT);
            backups.recover();
            var keeping = new VolumeKeeperHost(
                    volumes,
                    containers,
                    shared,
                    taskImages,
                    options.directories().run());
            var docker = new DockerHost(options.directories().run(), System.getenv());
            var carrier = new VolumeCarrier(volumes, docker, keeping::requireNoRunningContainer);
            var usage = new UsageRecorder(
                    runtime.containers(), options.directories().data());
            var proxy = new HttpsProxy(
                    options.directories().run(), options.directories().data(), runtime.dataplane());
            var health = new NodeHealth(proxy.addresses(), this::stopAfterFailure);
            SwarmNode node = new SwarmNode(new SwarmNode.Host(
                    options.directories().data(),
                    options.directories().run(),
                    VERSION,
                    () -> settings.options().swarm(),
                    (here, agent) -> new TaskExecutor(
                            containers,
                            runtime.dataplane(),
                            proxy,
                            taskImages,
                            new VolumeKeeper(
                                    keeping,
                                    backups,
                                    here.node(),
                                    new TaskTrials(containers, taskImages, here),
                                    carrier),
                            here,
                            agent),
                    new NodeStreams(
                            runtime.containers(),
                            runtime.dataplane(),
                            tasksSocket(),
                            new VolumeInquiries(volumes, restic, carrier),
                            usage,
                            proxy),
                    attachments,
                    shared,
                    runtime.dataplane().listeners(),
                    events,
                    health,
                    () -> {
                        shared.onSwarmLeft();
                        proxy.clear();
                        VolumeCopies.thawAll(volumes);
                        runtime.removeSwarm(networks);
                    },
                    this::stopAfterFailure));
            swarm.set(Optional.of(node));
            shared.setRepositories(new RepositoryRelay(node, restic.secrets()));
            health.start(new WatchedHost(options, runtime.containers(), runtime.dataplane(), proxy), node);
            try (usage;
                    health;
                    proxy;
                    SwarmRegistry registry = new SwarmRegistry(
                            shared,
                            runtime.containers(),
                            options.directories().data().resolve("registry"));
                    ImageCollector collector = new ImageCollector(
                            new ImageCollector.Sources(
                                    runtime.containers(),
                                    shared,
                                    registry,
                                    options.directories().data()),
                            events,
                            () -> settings.options().registries().budget());
                    Engine engine = new Engine(
                            new Engine.Parts(
                                    runtime.facts(settings),
                                    node,
                                    new SwarmLogs(node, runtime.containers()),
                                    new SwarmNetworks(node),
                                    new SwarmEngines(node, tasksSocket()),
                                    new SwarmUsages(node, usage),
                                    new SwarmProxies(node, proxy),
                                    new SwarmHistories(
                                            node, proxy.counter().traffic().history(), usage.archive()),
                                    health,
                                    events,
                                    registries),
                            new Engine.Host(containers, images, volumes, registry, restic, taskImages, carrier));
                    HttpServer metrics = new HttpServer(engine.metricsHandler(), ClientLimits.standard(), Map.of());
                    HttpServer tasks =
                            new HttpServer(engine.tasksHandler(), ClientLimits.ofRoot(), Engine.headers(VERSION));
                    DashboardProcess page = new DashboardProcess(
                            options.directories().run(),
                            proxy.dashboard(),
                            () -> new HttpServer(
                                    engine.sessionHandler(), ClientLimits.standard(), Engine.headers(VERSION)));
                    HttpServer server = new HttpServer(engine, ClientLimits.ofRoot(), Engine.headers(VERSION))) {
                registries.setOwnRegistry(registry);
                health.watchEngine(engine::conditions, engine.users()::onStateChanged);
                tasks.listenUnix(tasksSocket());
                proxy.dashboard().attach(page);
                Listeners.open(server, options.sockets());
                if (options.sockets().metrics().isPresent()) {
                    var _ = metrics.listenTcp(options.sockets().metrics().get());
                }
                LOG.log(INFO, () -> "daemon ready took=" + sinceStart.elapsed());
                ProcessSignals.on("HUP", () -> reload(registries, node));
                startup.end();
                systemd.notifyReady();
                systemd.startWatchdog(() -> Listeners.isResponding(options.sockets()));
                node.restore();
                collector.start();
                usage.start();
                MemoryRelease.start();
                Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::stop));
                stopRequested.await();
                systemd.notifyStopping();
                systemd.extendStopTimeout(HostShutdown.QUERY_TIMEOUT);
                isHostStopping = HostShutdown.isUnderWay(options.directories().run());
                LOG.log(INFO, () -> "daemon stopping host=" + (isHostStopping ? "stopping" : "goes on"));
                if (isHostStopping) {
                    proxy.addresses().clearForShutdown();
                    ContainerShutdown.runPreStopHooks(runtime.containers(), systemd::extendStopTimeout);
                    node.announceShutdown();
                } else {
                    node.announceRestart(fatalFailure.get().isPresent());
                }
            } finally {
                swarm.set(Optional.empty());
                node.close();
            }
            if (isHostStopping) {
                ContainerShutdown.stopAll(runtime.containers(), systemd::extendStopTimeout);
            }
        } finally {
            stopped.countDown();
        }
        return fatalFailure.get().isPresent() ? FATAL_EXIT_CODE : 0;
    }

    /// Returns the Unix socket on which this daemon serves the managers' requests about local tasks.
    private Path tasksSocket() {
        return options.directories().run().resolve("tasks.sock");
    }

    private HostResolvers resolvers() {
        return new HostResolvers(options.names(), options.containers().resolvers());
    }

    /// Rereads the configuration on SIGHUP, and applies the log, registry and label settings. Keeps the previous
    /// settings after an error.
    private void reload(RegistryClient registries, SwarmNode node) {
        systemd.notifyReloading();
        try {
            ReloadableSettings.Changes changes = settings.reload();
            settings.log().apply();
            registries.reconfigure(
                    settings.options().registries().insecure(),
                    settings.options().registries().mirrors());
            if (changes.now().contains("labels") || changes.now().contains("node-generic-resources")) {
                node.updateDescription();
            }
            LOG.log(
                    INFO,
                    () -> "settings reloaded changed=%s waiting for a restart=%s"
                            .formatted(changes.now(), changes.later()));
        } catch (IOException refused) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    () -> "could not reload the settings, the previous ones remain reason=" + refused.getMessage());
        }
        systemd.notifyReady();
    }

    /// Releases the JVM's shutdown hook once all components have been closed.
    private final CountDownLatch stopped = new CountDownLatch(1);

    /// Requests shutdown, and blocks until the daemon has stopped. Runs as the JVM's shutdown hook.
    private void stop() {
        stopRequested.countDown();
        Interrupts.runOrReturn(stopped::await);
    }

    /// Logs a fatal error and starts the shutdown, with a forced exit after 15 seconds.
    private void stopAfterFailure(String reason) {
        if (stopRequested.getCount() > 0 && fatalFailure.compareAndSet(Optional.empty(), Optional.of(reason))) {
            LOG.log(System.Logger.Level.ERROR, () -> "daemon cannot continue reason=" + reason);
            stopRequested.countDown();
            Thread.ofVirtual().name("last-resort").start(this::haltLater);
        }
    }

    /// Halts the JVM after 15 seconds, because an orderly shutdown may wait forever for the failed thread.
    private void haltLater() {
        Interrupts.runOrReturn(() -> Thread.sleep(Duration.ofSeconds(15)));
        Runtime.getRuntime().halt(FATAL_EXIT_CODE);
    }
}
