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

/// Adds and removes permanent neighbour and FDB entries for endpoints.
///
/// @param netlink a socket in the namespace that has the entries
/// @param where its owner, as in `Deviation.where`
record NeighbourEntries(Netlink netlink, String where) {
    private static final int NETLINK_BATCH_SIZE = 300;

    /// A request for one entry, with a description of the wanted entry.
    record Change(String desired, NetlinkMessage message, boolean isRemoval) {
        static Change addition(String desired, NetlinkMessage message) {
            return new Change(desired, message, false);
        }

        static Change removal(NetlinkMessage message) {
            return new Change("none", message, true);
        }
    }

    /// Applies changes, and reports them as one difference.
    ///
    /// @param changes the changes, by a description of what was found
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

    void send(List<NetlinkMessage> messages) throws IOException {
        for (int from = 0; from < messages.size(); from += NETLINK_BATCH_SIZE) {
            netlink.send(messages.subList(from, Math.min(messages.size(), from + NETLINK_BATCH_SIZE)));
        }
    }

    /// Makes the neighbour entries of an interface match. Each MAC [follows from its address][Links#macOf].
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

    /// The MAC [of an address][Links#macOf], in hexadecimal without colons.
    static String mac(InetAddress address) {
        return HexFormat.of().formatHex(Links.macOf(address));
    }

    /// A MAC with colons, as `bridge fdb` prints it.
    static String formatMac(String mac) {
        return HexFormat.ofDelimiter(":").formatHex(parseMac(mac));
    }

    static byte[] parseMac(String mac) {
        return HexFormat.of().parseHex(mac);
    }
}
