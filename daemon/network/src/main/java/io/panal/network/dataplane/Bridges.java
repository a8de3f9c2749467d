package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Keeps a Linux bridge in the kernel for each bridge network of this host.
final class Bridges {
    /// The start of the interface alias that marks a bridge as Panal's; the network's ID follows.
    private static final String ALIAS_PREFIX = "panal bridge ";

    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// Reads and writes the host's network sysctls.
    private final KernelSettings settings;
    /// Enables IPv6 forwarding on the host when a bridge network has IPv6.
    private final Ipv6Forwarding ipv6;
    /// The desired bridge networks with the corresponding Linux bridges, by network ID.
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    /// Records whether the desired bridges have been set. Until then, no bridge may be removed.
    private boolean hasDesiredState;

    Bridges(Netlink host, KernelSettings settings, Ipv6Forwarding ipv6) {
        this.host = host;
        this.settings = settings;
        this.ipv6 = ipv6;
    }

    /// A desired bridge network and the handle of the corresponding Linux bridge.
    private record Entry(BridgeNetwork bridge, BridgeDevice device) {}
    /// Replaces the list of desired bridge networks. The kernel is changed only by the next [#reconcile].
    void setDesired(List<BridgeNetwork> desired) {
        entries.values().forEach(entry -> entry.device().stopWatchingSysctls());
        entries.clear();
        for (BridgeNetwork bridge : desired) {
            var name = new BridgeDevice.Name("network " + bridge.name(), bridge.device(), ALIAS_PREFIX + bridge.id());
            var device =
                    new BridgeDevice(host, settings, name, !bridge.traffic().betweenContainers());
            entries.put(bridge.id(), new Entry(bridge, device));
        }
        hasDesiredState = true;
    }

    /// Returns the bridge networks that should exist on this host.
    List<BridgeNetwork> desiredNetworks() {
        return entries.values().stream().map(Entry::bridge).toList();
    }

    /// Returns a handle for the Linux bridge of each desired bridge network.
    List<BridgeDevice> devices() {
        return entries.values().stream().map(Entry::device).toList();
    }

    /// Returns the settings of a bridge network; empty if this host has no such network.
    Optional<BridgeNetwork> find(String networkId) {
        return Optional.ofNullable(entries.get(networkId)).map(Entry::bridge);
    }

    /// Returns the Linux bridge of a network; empty if this host has no such network.
    Optional<BridgeDevice> device(String networkId) {
        return Optional.ofNullable(entries.get(networkId)).map(Entry::device);
    }

    /// Creates or repairs the desired bridges, and removes any other bridge that Panal created for a network.
    ///
    /// @param problems the list that receives a message for each bridge that cannot be created
    void reconcile(List<String> problems, Deviations findings) throws IOException {
        if (hasDesiredState && findings.shouldRepair()) {
            removeObsoleteBridges();
        }
        for (Entry entry : entries.values()) {
            try {
                reconcile(entry, findings);
            } catch (IOException failure) {
                problems.add("network %s is not usable on this node: %s"
                        .formatted(entry.bridge().name(), failure.getMessage()));
            }
        }
    }

    private void removeObsoleteBridges() throws IOException {
        Set<String> marks = new HashSet<>();
        entries.keySet().forEach(id -> marks.add(ALIAS_PREFIX + id));
        List<Integer> others = Links.list(host).stream()
                .filter(link -> link.alias().startsWith(ALIAS_PREFIX) && !marks.contains(link.alias()))
                .map(Links.Link::index)
                .toList();
        host.send(Links.removeAll(others));
    }

    /// Creates or repairs one network's Linux bridge, and enables IPv6 forwarding if needed.
    private void reconcile(Entry entry, Deviations findings) throws IOException {
        BridgeNetwork bridge = entry.bridge();
        if (bridge.gateways().stream().anyMatch(Cidr::isIpv6)) {
            ipv6.reconcile(findings);
        }
        entry.device().reconcile(bridge.gateways(), bridge.mtu(), findings);
    }

    /// Returns whether a bridge network can use an interface name. The name must be free or belong to a bridge.
    boolean isUsable(String device) throws IOException {
        return Links.find(host, device).isEmpty()
                || Links.kind(host, device).filter("bridge"::equals).isPresent();
    }

    /// Creates or repairs a network's bridge, and returns the bridge.
    ///
    /// @throws IOException if the network is unknown or the bridge cannot be set up; the message is for users
    BridgeDevice ensureBridge(String networkId) throws IOException {
        Entry desired = entries.get(networkId);
        if (desired == null) {
            throw new IOException("network %s not found".formatted(networkId));
        }
        reconcile(desired, Deviations.forUpdate());
        return desired.device();
    }
}
