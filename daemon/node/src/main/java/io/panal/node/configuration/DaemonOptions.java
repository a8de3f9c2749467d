package io.panal.node.configuration;

import io.panal.api.model.ImageBudget;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.NamesPlan;
import io.panal.network.local.NetworkDefaults;
import io.panal.node.swarm.NodeOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The daemon's validated options, parsed from the [Configuration] and grouped by component.
///
/// @param names the DNS servers, search domains and options that replace the host's settings in containers
/// @param containers the defaults for containers
/// @param networks the defaults for host-local networks
/// @param mayRoute whether the host may forward packets of untrusted hosts
/// @param reservedMemoryBytes the memory withheld from containers; empty for the default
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
    /// Validates a configuration, and fills in the defaults.
    ///
    /// @throws IOException with a message for the user that names the invalid setting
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

    /// The daemon's locations in the file system and in the cgroup hierarchy.
    ///
    /// @param data the data root, which must survive a reboot and must not be on overlayfs
    /// @param run the exec root, for sockets and files that need not survive a reboot
    /// @param pidFile the PID file, if configured
    /// @param cgroupParent the parent of the containers' cgroups
    public record Directories(Path data, Path run, Optional<Path> pidFile, String cgroupParent) {}

    /// The addresses on which the daemon serves the Engine API and metrics.
    ///
    /// @param hosts the API addresses, such as `unix:///run/panal/docker.sock`, `tcp://0.0.0.0:2376` or `fd://`
    /// @param tls the TLS files for TCP sockets; if empty, TCP is unencrypted, as with dockerd
    /// @param group the name of the group that may use the Unix socket
    /// @param metrics an additional address for metrics, which the API sockets always serve too
    public record Sockets(
            List<String> hosts, Optional<TlsFiles> tls, String group, Optional<InetSocketAddress> metrics) {
        public Sockets {
            hosts = List.copyOf(hosts);
        }
    }

    /// The PEM files for serving the Engine API over TLS.
    ///
    /// @param authority the certificate of the CA that signs client certificates
    /// @param certificate the server's certificate
    /// @param key the server's private key
    public record TlsFiles(Path authority, Path certificate, Path key) {}

    /// The settings for pulling and retaining images.
    ///
    /// @param insecure the hosts and address ranges of registries that need no valid certificate
    /// @param mirrors the URLs of Docker Hub mirrors
    /// @param makesImages whether to build well-known images from Debian packages if no registry responds
    /// @param proxies the proxy settings by environment variable, such as `HTTP_PROXY`
    /// @param budget the limits for keeping pulled images that are no longer used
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
