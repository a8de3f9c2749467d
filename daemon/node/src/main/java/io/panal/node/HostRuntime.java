package io.panal.node;

import io.panal.containers.lifecycle.ContainerListener;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.RuncVersion;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ContainerdProcess;
import io.panal.kernel.system.SingleUseThread;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.local.LocalNetworks;
import io.panal.node.configuration.DaemonOptions;
import io.panal.node.configuration.ReloadableSettings;
import io.panal.node.engine.system.BuildFacts;
import io.panal.node.engine.system.EngineFacts;
import io.panal.node.host.HostResolvers;
import io.panal.node.work.ExistingTasks;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// The components that work without a swarm: containerd, the containers and the data plane.
///
/// @param runc the version of runc
/// @param resolverWatch the thread that passes the host's DNS settings on to the containers
record HostRuntime(
        ContainerdProcess process,
        Containerd client,
        Containers containers,
        Dataplane dataplane,
        RuncVersion runc,
        Thread resolverWatch)
        implements AutoCloseable {
    @Override
    public void close() throws IOException {
        resolverWatch.interrupt();
        containers.close();
        client.close();
        dataplane.close();
        process.stopSupervising();
    }

    /// Starts containerd, and adopts this host's existing containers and networks.
    static HostRuntime open(
            DaemonOptions options,
            HostResolvers resolvers,
            SystemdNotifier.StartupProgress startup,
            ContainerListener listener)
            throws IOException, InterruptedException {
        try (ExecutorService scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Dataplane> dataplane = scope.submit(() -> Dataplane.open(Dataplane.Environment.ofHost(
                    options.directories().run(),
                    options.containers().resolvers(),
                    options.networks().pools(),
                    options.mayRoute())));
            Future<RuncVersion> runc = scope.submit(RuncVersion::new);
            startup.reportWaitingFor("containerd");
            ContainerdProcess process = ContainerdProcess.start(
                    options.directories().data(), options.directories().run());
            Containerd client = process.connect();
            // Known from now on, so that `docker version` responds even while containerd does not.
            var _ = client.version();
            startup.reportWaitingFor("this host's containers and networks");
            Containers containers = Containers.open(client, containerSettings(options), listener);
            return new HostRuntime(
                    process, client, containers, dataplane.get(), runc.get(), resolvers.watch(containers));
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException refused ? refused : new IOException(failed);
        }
    }

    /// Removes the task containers and networks of the swarm that this node has left. Completes even if the
    /// requesting client disconnects.
    void removeSwarm(LocalNetworks networks) throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            try {
                ExistingTasks.removeAll(containers);
            } finally {
                dataplane.clear();
                networks.retainTasks(_ -> false);
            }
            return true;
        });
    }

    /// Collects the engine's ID, versions and data root, for `docker info` and `docker version`.
    EngineFacts facts(ReloadableSettings settings) throws IOException {
        DaemonOptions options = settings.options();
        return new EngineFacts(
                EngineId.loadOrCreate(options.directories().data()),
                Daemon.VERSION,
                BuildFacts.read(),
                client::version,
                runc::current,
                options.directories().data(),
                () -> engineSettings(settings.options(), options.registries()));
    }

    /// Returns the directories, parent cgroup and defaults with which containers are created.
    private static ContainersSettings containerSettings(DaemonOptions options) {
        return new ContainersSettings(
                options.directories().data(),
                options.directories().run(),
                options.directories().cgroupParent(),
                options.containers());
    }

    /// Returns the current labels and registry settings, as reported by `docker info`.
    private static EngineFacts.Settings engineSettings(DaemonOptions current, DaemonOptions.Registries atStart) {
        DaemonOptions.Registries registries = current.registries();
        return new EngineFacts.Settings(
                current.swarm().labels(),
                Stream.concat(
                                Stream.of("127.0.0.0/8", "::1/128"),
                                registries.insecure().stream().filter(named -> named.contains("/")))
                        .toList(),
                registries.mirrors(),
                atStart.proxies());
    }
}
