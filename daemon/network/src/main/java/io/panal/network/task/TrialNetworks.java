package io.panal.network.task;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Task;
import io.panal.core.agent.Assignment;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// Provides substitutes for overlay networks while services are test-run on a restored backup. Each overlay
/// becomes a bridge in an isolated namespace.
///
/// Only file descriptors and containers keep the namespaces alive, so a killed daemon leaves no mount behind.
public final class TrialNetworks implements Closeable {
    /// The MTU of the isolated bridges on which a restored backup is tested.
    private static final int MTU = 1500;
    /// The prefix length of each isolated network in which a restored backup is tested.
    private static final int SUBNET_PREFIX_LENGTH = 24;
    /// Limits the services and the networks in a backup's test run, because each index must fit into one byte of
    /// an IP address.
    private static final int SERVICES_OR_NETWORKS_MAX = 250;

    /// The services that are test-run on a restored backup.
    private final List<Assignment> services;
    /// The overlays that isolated bridges replace during a backup's test run.
    private final List<Id<Network>> networks;
    /// The open namespaces: first the namespace with the bridges, then a namespace per attached service.
    private final List<OpenDescriptor> namespaces = new ArrayList<>();

    /// Plans a substitute for each network of the given services, without changing the kernel.
    public TrialNetworks(List<Assignment> services) {
        this.services = List.copyOf(services);
        networks =
                services.stream().flatMap(TrialNetworks::networksOf).distinct().toList();
    }

    /// Creates the network namespace for a service that is test-run on a restored backup. Connects the namespace
    /// to isolated bridges that replace the service's overlay networks.
    ///
    /// @return the path of the namespace
    /// @throws IOException if the test run has more than 250 services or networks
    public Path attach(Assignment service) throws IOException {
        if (Math.max(services.size(), networks.size()) > SERVICES_OR_NETWORKS_MAX) {
            throw new IOException("a trial has room for %d services and networks".formatted(SERVICES_OR_NETWORKS_MAX));
        }
        OpenDescriptor bridges = namespaces.isEmpty() ? createNamespace() : namespaces.getFirst();
        OpenDescriptor created = createNamespace();
        try (Netlink outside = Netlink.route(toNamespace(bridges));
                Netlink inside = Netlink.route(toNamespace(created))) {
            inside.send(Links.up("lo"));
            int count = 0;
            for (Id<Network> network : networksOf(service).toList()) {
                String bridge = "bridge" + networks.indexOf(network);
                if (Links.find(outside, bridge).isEmpty()) {
                    outside.send(Links.bridge(bridge, MTU));
                }
                InetAddress address = address(service, network);
                String port = bridge + "-" + services.indexOf(service);
                var link = new Links.NamespaceLink(
                        "eth" + count++, HexFormat.ofDelimiter(":").formatHex(Links.macOf(address)));
                outside.send(
                        Links.vethPair(port, Links.require(outside, bridge).index(), MTU, link, created),
                        Links.up(port));
                int index = Links.require(inside, link.name()).index();
                inside.send(Routes.addAddress(index, address, SUBNET_PREFIX_LENGTH), Links.up(index));
            }
        }
        return toNamespace(created).path();
    }

    /// Returns the `/etc/hosts` lines for a service: the own host name, and the names of all services that share a
    /// network.
    public List<String> hosts(Assignment service, String hostname) {
        List<String> lines = new ArrayList<>();
        for (Id<Network> network : networksOf(service).toList()) {
            lines.add(address(service, network).getHostAddress() + " " + hostname);
            for (Assignment other : services) {
                other.attachments().stream()
                        .filter(attachment -> attachment.network().equals(network))
                        .flatMap(attachment ->
                                Stream.concat(Stream.of(other.service().name()), attachment.aliases().stream()))
                        .filter(name -> name.matches("[\\w.-]+"))
                        .forEach(name -> lines.add("%s %s tasks.%2$s"
                                .formatted(address(other, network).getHostAddress(), name)));
            }
        }
        return lines;
    }

    private static Stream<Id<Network>> networksOf(Assignment service) {
        return service.attachments().stream().map(Task.Attachment::network);
    }

    /// Returns a service's IP address during a backup's test run, derived from the network's and the service's
    /// indexes.
    private InetAddress address(Assignment service, Id<Network> network) {
        return InetAddress.ofLiteral("10.0.%d.%d".formatted(networks.indexOf(network), services.indexOf(service) + 2));
    }

    /// Creates an unmounted network namespace, which stays open until this object is closed.
    private OpenDescriptor createNamespace() throws IOException {
        namespaces.add(NetworkNamespace.inTemporary(() -> {
            KernelSettings.writeHere(List.of(new KernelSettings.Setting("ipv4/ip_unprivileged_port_start", "0")));
            return new NetworkNamespace(Path.of("/proc/thread-self/ns/net")).open();
        }));
        return namespaces.getLast();
    }

    /// Returns a handle that addresses an open namespace by the descriptor's path in `/proc`.
    private static NetworkNamespace toNamespace(OpenDescriptor namespace) {
        return new NetworkNamespace(
                Path.of("/proc/%d/fd/%d".formatted(ProcessHandle.current().pid(), namespace.number())));
    }

    @Override
    public void close() throws IOException {
        while (!namespaces.isEmpty()) {
            namespaces.removeLast().close();
        }
    }
}
