package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.Cidr;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Manages a Linux bridge in the host's network namespace. An existing bridge is adopted; an interface alias marks
/// the bridges that Panal created.
final class BridgeDevice {
    /// The prefix of the alias of every interface that Panal creates in the host's namespace.
    static final String ALIAS_PREFIX = "panal ";

    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// Reads and writes the host's network sysctls.
    private final KernelSettings settings;
    /// The bridge's interface name, ownership alias, and label in reports.
    private final Name name;
    /// Prevents the attached containers from reaching each other.
    private final boolean isolated;
    /// The sysctls that the bridge needs: `route_localnet` and `forwarding`.
    private final List<KernelSettings.Setting> desiredSysctls;

    /// Identifies a bridge in the kernel and in deviation reports.
    ///
    /// @param where the bridge's owner, as in `Deviation.where`
    /// @param device the interface name, at most 15 bytes
    /// @param mark the interface alias; a bridge without this alias belongs to another program
    record Name(String where, String device, String mark) {
        /// Returns the bridge's label in drift reports, such as `interface panal_gwbridge`.
        private String description() {
            return "interface " + device;
        }
    }

    /// Creates a handle for a bridge, without changing the kernel.
    ///
    /// @param isolated whether attached containers can reach only the bridge, and not each other
    BridgeDevice(Netlink host, KernelSettings settings, Name name, boolean isolated) {
        this.host = host;
        this.settings = settings;
        this.name = name;
        this.isolated = isolated;
        String prefix = "ipv4/conf/" + name.device();
        desiredSysctls = List.of(
                // Connections from 127.0.0.1 to a published port are
                // redirected to this bridge.
                new KernelSettings.Setting(prefix + "/route_localnet", "1"),
                new KernelSettings.Setting(prefix + "/forwarding", "1"));
    }

    /// Reads the bridge's IPv4 address from the kernel. Returns empty if the bridge or the address is missing.
    Optional<Cidr> readIpv4Address() throws IOException {
        Optional<Links.Link> there = find();
        if (there.isEmpty()) {
            return Optional.empty();
        }
        int index = there.get().index();
        return Routes.addresses(host).stream()
                .filter(held -> held.link() == index && held.address().getAddress().length == 4)
                .map(held -> new Cidr(held.address(), held.prefix()))
                .findFirst();
    }

    /// Looks up the bridge interface in the kernel; empty if missing.
    private Optional<Links.Link> find() throws IOException {
        return Links.find(host, name.device());
    }

    /// Creates the bridge if missing, and repairs the addresses, routes, MTU and sysctls.
    ///
    /// @param addresses the bridge's own addresses; the first address determines the MAC
    /// @param mtu the MTU in bytes; 0 for the kernel's default
    void reconcile(List<Cidr> addresses, int mtu, Deviations findings) throws IOException {
        if (findings.reportUnless(
                find().isPresent(), name.where(), name.description(), HostDevice.MISSING, Deviations.PRESENT)) {
            create(addresses);
        }
        HostDevice device = new HostDevice(name.where(), name.device(), addresses);
        Optional<Links.Link> link = device.reconcile(host, HostDevice.KernelState.of(host), findings);
        if (link.isPresent() && mtu > 0) {
            reconcileMtu(link.get(), mtu, findings);
        }
        settings.reconcile(desiredSysctls, false, findings);
    }

    /// Creates the Linux bridge with the given addresses, brings the bridge up, and sets the sysctls.
    private void create(List<Cidr> addresses) throws IOException {
        // Both requests are sent together, because a bridge without its alias would never be removed.
        host.send(
                Links.learningBridge(
                        name.device(), Links.macOf(addresses.getFirst().address())),
                Links.alias(name.device(), name.mark()));
        int index = Links.require(host, name.device()).index();
        List<NetlinkMessage> messages = new ArrayList<>();
        addresses.forEach(address -> messages.add(Routes.addAddress(index, address.address(), address.prefix())));
        messages.add(Links.up(index));
        host.send(messages);
        settings.write(desiredSysctls);
    }

    /// Reports a wrong MTU of the bridge to `findings`, and corrects the MTU if repairs are enabled.
    private void reconcileMtu(Links.Link link, int mtu, Deviations findings) throws IOException {
        if (findings.reportUnless(
                link.mtu() == mtu, name.where(), name.description(), "mtu " + link.mtu(), "mtu " + mtu)) {
            host.send(Links.mtu(link.index(), mtu));
        }
    }

    /// Stops monitoring the sysctls of a bridge that is no longer desired.
    void stopWatchingSysctls() {
        settings.stopWatching(desiredSysctls);
    }

    /// Creates a veth pair if missing, and ensures that the host end is up and attached to this bridge.
    ///
    /// @param links the interfaces of the host, by name
    void reconcileVethPair(VethPair pair, Map<String, Links.Link> links, Deviations findings) throws IOException {
        Links.Link port = links.get(pair.port());
        if (port == null) {
            if (findings.report(pair.owner(), "interface " + pair.device(), HostDevice.MISSING, Deviations.PRESENT)) {
                try (OpenDescriptor into = pair.namespace().open()) {
                    connect(pair.port(), pair.taskEnd(), into);
                }
            }
            return;
        }
        Links.Link bridge = links.get(name.device());
        if (bridge == null) {
            throw new IOException("bridge %s does not exist".formatted(name.device()));
        }
        String what = "interface " + port.name();
        boolean isPort = port.master() == bridge.index();
        String joined = "a port of " + name.device();
        if (findings.reportUnless(isPort, pair.owner(), what, "not " + joined, joined)) {
            host.send(Links.master(port.index(), bridge.index()));
            configurePort(port.index());
        }
        if (findings.reportUnless(port.up(), pair.owner(), what, "down", Deviations.UP)) {
            host.send(Links.up(port.index()));
        }
    }

    /// Connects a network namespace to the bridge with a new veth pair.
    ///
    /// @param port the name of the bridge end, at most 15 bytes
    /// @param into the namespace that receives the other end
    void connect(String port, Links.NamespaceLink taskEnd, OpenDescriptor into) throws IOException {
        Links.Link bridge = Links.require(host, name.device());
        host.send(
                Links.remove(port),
                Links.vethPair(port, bridge.index(), bridge.mtu(), taskEnd, into),
                Links.withoutLinkLocalAddress(port),
                Links.up(port));
        configurePort(Links.require(host, port).index());
    }

    /// Enables hairpin mode on a bridge port if br_netfilter is active, or otherwise port isolation if the bridge
    /// is isolated.
    ///
    /// With br_netfilter, nf_tables also sees packets between two ports of a bridge. [HostRules] then isolates the
    /// containers, and redirected packets need hairpin mode.
    private void configurePort(int port) throws IOException {
        if (settings.read("bridge/bridge-nf-call-iptables").equals(Optional.of("1"))) {
            host.send(Links.hairpinPort(port));
        } else if (isolated) {
            host.send(Links.isolatedPort(port));
        }
    }

    /// Deletes the veth pair whose bridge end has the name `port`.
    void disconnect(String port) throws IOException {
        host.send(Links.remove(port));
    }

    /// Returns the interfaces attached to this bridge, which are the bridge ends of veth pairs.
    List<Links.Link> ports() throws IOException {
        Optional<Links.Link> bridge = find();
        if (bridge.isEmpty()) {
            return List.of();
        }
        int index = bridge.get().index();
        return Links.list(host).stream().filter(link -> link.master() == index).toList();
    }

    /// Deletes the veth pairs of the given bridge ports.
    void disconnect(List<Links.Link> ports) throws IOException {
        host.send(Links.removeAll(ports.stream().map(Links.Link::index).toList()));
    }

    /// Deletes the bridge from the kernel, unless another program created the bridge.
    void remove() throws IOException {
        stopWatchingSysctls();
        if (find().filter(link -> link.alias().equals(name.mark())).isPresent()) {
            host.send(Links.remove(name.device()));
        }
    }
}
