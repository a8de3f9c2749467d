package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Maintains the forwarding database (FDB) entries that direct an overlay's frames to other nodes. The bridge maps
/// each remote endpoint's MAC to a port, and the VXLAN interface maps the MAC to a node.
///
/// @param inside a netlink socket in the overlay's namespace
/// @param where the overlay, as in `Deviation.where`
record ForwardingEntries(Netlink inside, String where) {
    /// The name of the bridge interface in an overlay's namespace.
    private static final String BRIDGE = "br0";

    /// Reconciles the FDB and neighbour entries of a VXLAN interface with the remote endpoints.
    ///
    /// @param tunnel the index of the VXLAN interface
    /// @param peers the node address of each remote endpoint, by endpoint address
    void reconcile(int tunnel, Map<InetAddress, InetAddress> peers, Deviations findings) throws IOException {
        Map<String, InetAddress> hostOfMac = hostOfMac(peers);
        List<Neighbours.FdbEntry> existing = Neighbours.fdbEntries(inside).getOrDefault(tunnel, List.of());
        SortedMap<String, NeighbourEntries.Change> changes = new TreeMap<>();
        collectTunnelChanges(tunnel, hostOfMac, existing, changes);
        collectPortChanges(tunnel, hostOfMac.keySet(), existing, changes);
        entries().apply("VXLAN FDB entry", changes, findings);
        entries().reconcileNeighbours(tunnel, peers.keySet(), findings);
    }

    /// Applies the difference between two sets of remote endpoints to a VXLAN interface's entries, without
    /// reading the kernel's state.
    ///
    /// @param before the peers of the last successful reconciliation
    void update(int tunnel, Map<InetAddress, InetAddress> before, Map<InetAddress, InetAddress> peers)
            throws IOException {
        List<NetlinkMessage> messages = new ArrayList<>();
        peers.forEach((address, host) -> {
            InetAddress known = before.get(address);
            if (!host.equals(known)) {
                messages.add(Neighbours.addVxlanEntry(tunnel, Links.macOf(address), host));
            }
            if (known == null) {
                messages.add(Neighbours.addPortEntry(tunnel, Links.macOf(address)));
                messages.add(Neighbours.addNeighbour(tunnel, address));
            }
        });
        for (InetAddress address : before.keySet()) {
            if (!peers.containsKey(address)) {
                messages.add(Neighbours.removeNeighbour(tunnel, address));
                messages.add(Neighbours.removePortEntry(tunnel, Links.macOf(address)));
                messages.add(Neighbours.removeVxlanEntry(tunnel, Links.macOf(address)));
            }
        }
        entries().send(messages);
    }

    /// Returns the writer of ARP and FDB entries in this overlay's namespace.
    private NeighbourEntries entries() {
        return new NeighbourEntries(inside, where);
    }

    /// Converts a map from remote task IP to node address into a map from task MAC to node address.
    private static Map<String, InetAddress> hostOfMac(Map<InetAddress, InetAddress> peers) {
        Map<String, InetAddress> hosts = new TreeMap<>();
        peers.forEach((address, host) -> hosts.put(NeighbourEntries.mac(address), host));
        return hosts;
    }

    /// Compares a bridge port's forwarding database entries with the desired MAC addresses, and adds the necessary
    /// additions and removals to `changes`.
    private static void collectPortChanges(
            int port,
            Set<String> desired,
            List<Neighbours.FdbEntry> entries,
            SortedMap<String, NeighbourEntries.Change> changes) {
        Set<String> existing = new HashSet<>();
        entries.stream().filter(entry -> entry.host().isEmpty()).forEach(entry -> existing.add(entry.mac()));
        existing.stream()
                .filter(mac -> !desired.contains(mac))
                .forEach(mac -> changes.put(
                        NeighbourEntries.formatMac(mac) + " added to " + BRIDGE,
                        NeighbourEntries.Change.removal(
                                Neighbours.removePortEntry(port, NeighbourEntries.parseMac(mac)))));
        desired.stream()
                .filter(mac -> !existing.contains(mac))
                .forEach(mac -> changes.put(
                        NeighbourEntries.formatMac(mac) + " missing in " + BRIDGE,
                        NeighbourEntries.Change.addition(
                                NeighbourEntries.formatMac(mac) + " in " + BRIDGE,
                                Neighbours.addPortEntry(port, NeighbourEntries.parseMac(mac)))));
    }

    /// Adds to `changes` the VXLAN FDB updates that direct each MAC to the right node, and remove obsolete MACs.
    private static void collectTunnelChanges(
            int tunnel,
            Map<String, InetAddress> hostOfMac,
            List<Neighbours.FdbEntry> entries,
            SortedMap<String, NeighbourEntries.Change> changes) {
        Map<String, InetAddress> existing = new TreeMap<>();
        entries.forEach(entry -> entry.host().ifPresent(host -> existing.put(entry.mac(), host)));
        existing.keySet().stream()
                .filter(mac -> !hostOfMac.containsKey(mac))
                .forEach(mac -> changes.put(
                        NeighbourEntries.formatMac(mac) + " added",
                        NeighbourEntries.Change.removal(
                                Neighbours.removeVxlanEntry(tunnel, NeighbourEntries.parseMac(mac)))));
        hostOfMac.forEach((mac, host) -> {
            InetAddress known = existing.get(mac);
            if (!host.equals(known)) {
                String found = known == null ? " missing" : " leads to " + known.getHostAddress();
                changes.put(
                        NeighbourEntries.formatMac(mac) + found,
                        NeighbourEntries.Change.addition(
                                NeighbourEntries.formatMac(mac) + " leads to " + host.getHostAddress(),
                                Neighbours.addVxlanEntry(tunnel, NeighbourEntries.parseMac(mac), host)));
            }
        });
    }
}
