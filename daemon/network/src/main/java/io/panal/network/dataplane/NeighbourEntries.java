package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Adds and removes the permanent neighbour (ARP, NDP) and bridge FDB entries of endpoints.
///
/// @param netlink a socket in the namespace that has the entries
/// @param where the namespace's owner, as in `Deviation.where`
record NeighbourEntries(Netlink netlink, String where) {
    private static final int NETLINK_BATCH_SIZE = 300;

    /// A netlink request that adds or removes a neighbour or FDB entry.
    ///
    /// @param desired the description of the desired entry, for reporting that the kernel's state differed
    record Change(String desired, NetlinkMessage message, boolean isRemoval) {
        /// Wraps a netlink request that adds a neighbour or FDB entry; `desired` describes the entry for
        /// reports.
        static Change addition(String desired, NetlinkMessage message) {
            return new Change(desired, message, false);
        }

        /// Wraps a netlink request that deletes a neighbour or FDB entry.
        static Change removal(NetlinkMessage message) {
            return new Change("none", message, true);
        }
    }

    /// Reports the neighbour or FDB entries that differ from the desired state, and corrects the entries if
    /// repairs are enabled. All entries appear in a single finding.
    ///
    /// @param changes the corrections, keyed by a description of the actual state
    void apply(String entryKind, SortedMap<String, Change> changes, Deviations findings) throws IOException {
        String found = Deviations.summary(List.copyOf(changes.keySet()));
        String asDesired = Deviations.summary(
                changes.values().stream().map(Change::desired).toList());
        if (findings.reportUnless(changes.isEmpty(), where, entryKind, found, asDesired)) {
            // Additions first: if a MAC moves to another port, the new entry
            // replaces the old one, and there is no moment without an entry.
            List<NetlinkMessage> messages = changes.values().stream()
                    .sorted(Comparator.comparing(Change::isRemoval))
                    .map(Change::message)
                    .toList();
            send(messages);
        }
    }

    /// Sends netlink requests to the kernel in batches of 300.
    void send(List<NetlinkMessage> messages) throws IOException {
        for (int from = 0; from < messages.size(); from += NETLINK_BATCH_SIZE) {
            netlink.send(messages.subList(from, Math.min(messages.size(), from + NETLINK_BATCH_SIZE)));
        }
    }

    /// Gives an interface a permanent neighbour entry for exactly the given addresses. Each MAC is
    /// [derived from the address][Links#macOf].
    void reconcileNeighbours(int device, Set<InetAddress> addresses, Deviations findings) throws IOException {
        SortedMap<String, Change> changes = new TreeMap<>();
        Map<InetAddress, String> known = new HashMap<>();
        for (Neighbours.Neighbour neighbour : Neighbours.neighbours(netlink, device)) {
            InetAddress address = neighbour.address();
            known.put(address, neighbour.mac());
            if (!addresses.contains(address)) {
                changes.put(
                        address.getHostAddress() + " added",
                        Change.removal(Neighbours.removeNeighbour(device, address)));
            }
        }
        for (InetAddress address : addresses) {
            String mac = known.get(address);
            if (!mac(address).equals(mac)) {
                changes.put(
                        address.getHostAddress() + (mac == null ? " missing" : " at " + formatMac(mac)),
                        Change.addition(
                                address.getHostAddress() + " at " + formatMac(mac(address)),
                                Neighbours.addNeighbour(device, address)));
            }
        }
        apply("neighbour", changes, findings);
    }

    /// Returns the MAC [derived from an IP address][Links#macOf], in hexadecimal without colons.
    static String mac(InetAddress address) {
        return HexFormat.of().formatHex(Links.macOf(address));
    }

    /// Formats a hexadecimal MAC with colons, as in the output of `bridge fdb`.
    static String formatMac(String mac) {
        return HexFormat.ofDelimiter(":").formatHex(parseMac(mac));
    }

    static byte[] parseMac(String mac) {
        return HexFormat.of().parseHex(mac);
    }
}
