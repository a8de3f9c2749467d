package io.panal.node.swarm;

import io.panal.api.model.Drivers;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.consensus.identity.TlsInfos;
import io.panal.kernel.disk.PathIdentity;
import io.panal.kernel.system.CgroupLimits;
import io.panal.network.dataplane.HostAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Describes this host to the managers: hostname, CPUs, memory and engine.
///
/// Memory and CPUs are the limits of the daemon's cgroup if these are lower than the host's: a machine with
/// `--memory 512` offers 512 MB to the scheduler.
public final class NodeDescription {
    private NodeDescription() {}

    /// Returns this host's current description: platform, resources, labels, drivers and addresses.
    ///
    /// @param engineVersion the version of this program
    /// @param options the node options from the daemon's settings
    /// @param tlsInfo the swarm's root CA and the issuer of this node's certificate
    public static Node.Description describe(String engineVersion, NodeOptions options, Node.TlsInfo tlsInfo)
            throws IOException {
        return new Node.Description(
                hostname(),
                new TaskSpec.Platform(System.getProperty("os.arch").replace("amd64", "x86_64"), "linux"),
                new TaskSpec.Resources(CgroupLimits.nanoCpus(), CgroupLimits.memoryBytes(), options.resources()),
                new Node.Engine(engineVersion, options.labels(), plugins()),
                tlsInfo,
                HostAddresses.nonSwarmSubnets(),
                HostAddresses.local(),
                Optional.empty());
    }

    /// Returns the host's description with the transfer port, but without certificate information.
    static Node.Description of(SwarmNode.Host host) throws IOException {
        return describe(host.engineVersion(), host.options().get(), TlsInfos.NONE)
                .withTransferPort(host.images().port());
    }

    /// Returns an ID of the running kernel and network namespace, for detecting cloned hosts. The ID is not on
    /// disk, so each clone has a different ID.
    static String hostId() throws IOException {
        return PathIdentity.of(Path.of("/proc/self/ns/net"));
    }

    /// Returns this node's log, network and volume drivers. The scheduler assigns a task only to a node that lists
    /// the task's drivers.
    private static List<Node.Plugin> plugins() {
        return Stream.of(
                        Drivers.LOG_DRIVERS.stream().map(name -> new Node.Plugin("Log", name)),
                        Stream.of("bridge", "host", "null", "overlay").map(name -> new Node.Plugin("Network", name)),
                        Stream.of(new Node.Plugin("Volume", Drivers.VOLUME_DRIVER)))
                .flatMap(plugins -> plugins)
                .toList();
    }

    /// Reads the hostname from the kernel, because the environment variable `HOSTNAME` may be inherited from
    /// another host.
    public static String hostname() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    }
}
