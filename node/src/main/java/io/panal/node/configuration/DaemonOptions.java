package io.panal.node.configuration;

import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.NamesPlan;
import io.panal.core.sharing.ImageBudget;
import io.panal.network.local.NetworkDefaults;
import io.panal.node.swarm.NodeOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The daemon's options, read from its [Configuration] and grouped by the part that uses them.
///
/// @param names DNS servers, search domains and options for containers, instead of the host's
/// @param containers defaults for containers
/// @param networks defaults for this host's networks
/// @param mayRoute whether the host may forward strangers' packets
/// @param reservedMemoryBytes kept back from containers; empty for the default
/// @param swarm this node's options in a swarm
public record DaemonOptions(
        Directories directories,
        Sockets sockets,
        Registries registries,
        NamesPlan names,
        ContainerDefaults containers,
        NetworkDefaults networks,
        boolean mayRoute,
        Optional<Long> reservedMemoryBytes,
        NodeOptions swarm) {
    /// @throws IOException naming the invalid setting, with a message for the user
    static DaemonOptions of(Configuration configuration) throws IOException {
        Path run = Path.of(configuration.text("exec-root").orElse("/run/panal"));
        NamesPlan names = ContainerSettings.parseDnsSettings(configuration);
        return new DaemonOptions(
                new Directories(
                        Path.of(configuration.text("data-root").orElse("/var/lib/panal")),
                        run,
                        configuration.text("pidfile").map(Path::of),
                        ContainerSettings.cgroupParent(configuration).orElse(ContainersSettings.DEFAULT_CGROUP)),
                ListenerSettings.sockets(configuration, run),
                RegistrySettings.registries(configuration),
                names,
                ContainerSettings.defaults(
                        configuration,
                        names.equals(ContainerSettings.HOST_DNS)
                                ? ContainerDefaults.DEFAULT.resolvers()
                                : run.resolve("resolv.conf")),
                NetworkSettings.defaults(configuration),
                configuration.isOn("ip-forward-no-drop", false),
                ContainerSettings.reservedMemory(configuration),
                NodeSettings.options(configuration));
    }

    /// @param data directory that must survive a reboot; not on an overlay file system
    /// @param run directory for sockets and files that need not survive a reboot
    /// @param pidFile file for the process id, if wanted
    /// @param cgroupParent parent of the containers' control groups
    public record Directories(Path data, Path run, Optional<Path> pidFile, String cgroupParent) {}

    /// @param hosts addresses of the API: `unix:///run/panal/docker.sock`, `tcp://0.0.0.0:2376`, `fd://`
    /// @param tls the TLS settings for the TCP sockets; without it they are unencrypted, as with dockerd
    /// @param group name of the group that may use the unix socket
    /// @param metrics an extra address for metrics; the API's own sockets always serve them
    public record Sockets(
            List<String> hosts, Optional<TlsFiles> tls, String group, Optional<InetSocketAddress> metrics) {
        public Sockets {
            hosts = List.copyOf(hosts);
        }
    }

    /// PEM files: the authority that signs clients' certificates, this server's certificate, and its key.
    public record TlsFiles(Path authority, Path certificate, Path key) {}

    /// How images are pulled.
    ///
    /// @param insecure registries that need no valid certificate: hosts and address ranges
    /// @param mirrors URLs of mirrors of Docker Hub
    /// @param makesImages whether to build well-known images from Debian's packages if no registry answers
    /// @param proxies the proxies, by the names of their variables, such as `HTTP_PROXY`
    /// @param budget the budget for pulled images that nothing needs any more
    public record Registries(
            List<String> insecure,
            List<String> mirrors,
            boolean makesImages,
            Map<String, String> proxies,
            ImageBudget budget) {
        public Registries {
            insecure = List.copyOf(insecure);
            mirrors = List.copyOf(mirrors);
            proxies = Map.copyOf(proxies);
        }
    }
}
