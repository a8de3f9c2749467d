package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.NetlinkReply;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A snapshot of an nf_tables table in a form that can be compared, to detect drift from the desired rules.
///
/// Omits handles and use counts, which differ between equal tables.
///
/// @param parts the table's flags, chains, ordered rules, sets and set elements; each key describes the part for
///     users
public record TableContent(Map<String, List<String>> parts) {
    /// The nf_tables subsystem's id, in the high byte of a netlink message type.
    private static final int SUBSYSTEM = 10 << 8;
    /// The netlink message type that lists nf_tables tables.
    private static final int GET_TABLE = 1;
    /// The netlink message type that lists nf_tables chains.
    private static final int GET_CHAIN = 4;
    /// The netlink message type that lists nf_tables rules.
    private static final int GET_RULE = 7;
    /// The netlink message type that lists nf_tables sets and maps.
    private static final int GET_SET = 10;
    /// The netlink message type that lists the elements of an nf_tables set.
    private static final int GET_ELEMENT = 13;
    /// The size of `struct nfgenmsg`, which precedes a netfilter reply's attributes.
    private static final int HEADER_BYTES = 4;
    /// The netlink attribute with a base chain's hook and priority (`NFTA_CHAIN_HOOK`).
    private static final int HOOK = 4;

    public TableContent {
        parts = Map.copyOf(parts);
    }

    /// Reads a table with all chains, rules, sets and elements from the kernel; empty if the table does not exist.
    public static Optional<TableContent> read(Netlink netlink, Nftables.Family family, String table)
            throws IOException {
        Map<String, List<String>> parts = new TreeMap<>();
        for (NetlinkReply.Attributes tableAttributes : dumpObjects(netlink, family, table, GET_TABLE)) {
            parts.put("table " + table, List.of(hex(tableAttributes, 2)));
        }
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        for (NetlinkReply.Attributes chain : dumpObjects(netlink, family, table, GET_CHAIN)) {
            boolean atHook = chain.bytes(HOOK).isPresent();
            String name = (atHook ? "chain " : "helper chain ") + chain.text(3).orElse("");
            parts.put(name, List.of(hex(chain, HOOK) + " " + hex(chain, 5) + " " + hex(chain, 7)));
        }
        for (NetlinkReply.Attributes rule : dumpObjects(netlink, family, table, GET_RULE)) {
            String chain = rule.text(2).orElse("");
            String owner = parts.containsKey("chain " + chain) ? "rules of " : "helper rules of ";
            parts.computeIfAbsent(owner + chain, _ -> new ArrayList<>()).add(hex(rule, 4));
        }
        for (NetlinkReply.Attributes set : dumpObjects(netlink, family, table, GET_SET)) {
            String name = set.text(2).orElse("");
            parts.put("set " + name, List.of(hex(set, 3) + hex(set, 4) + hex(set, 5) + hex(set, 6) + hex(set, 7)));
            parts.put("elements of " + name, List.copyOf(elements(netlink, family, table, name)));
        }
        return Optional.of(new TableContent(parts));
    }

    /// Lists the table's objects of the kind that the message type `request` selects: the table, chains, rules or
    /// sets.
    private static List<NetlinkReply.Attributes> dumpObjects(
            Netlink netlink, Nftables.Family family, String table, int request) throws IOException {
        NetlinkMessage message = new NetlinkMessage("list table " + table, SUBSYSTEM | request, 0);
        message.fixed8(family.number()).fixed8(0).fixed16(0);
        if (request == GET_RULE || request == GET_SET) {
            message.text(1, table);
        }
        return netlink.dump(message.ignoreErrors(KernelException.ENOENT)).stream()
                .map(reply -> reply.attributes(HEADER_BYTES))
                .filter(attributes -> attributes.text(1).equals(Optional.of(table)))
                .toList();
    }

    /// Reads all elements of an nf_tables set, as sorted hexadecimal strings for comparison.
    private static Set<String> elements(Netlink netlink, Nftables.Family family, String table, String set)
            throws IOException {
        NetlinkMessage message = new NetlinkMessage("list elements of " + set, SUBSYSTEM | GET_ELEMENT, 0);
        message.fixed8(family.number())
                .fixed8(0)
                .fixed16(0)
                .text(1, table)
                .text(2, set)
                .ignoreErrors(KernelException.ENOENT);
        Set<String> elements = new TreeSet<>();
        for (NetlinkReply reply : netlink.dump(message)) {
            for (ByteBuffer element : reply.attributes(HEADER_BYTES).list(3)) {
                byte[] bytes = new byte[element.remaining()];
                element.duplicate().get(bytes);
                elements.add(HexFormat.of().formatHex(bytes));
            }
        }
        return elements;
    }

    /// Returns a netlink attribute's value as a hexadecimal string; empty if absent.
    private static String hex(NetlinkReply.Attributes attributes, int type) {
        return attributes.bytes(type).map(HexFormat.of()::formatHex).orElse("");
    }

    /// Describes each part that is missing, added or changed compared with the desired table, sorted by part.
    /// Additional sets, and additional chains without a hook, are ignored.
    public List<String> differencesFrom(TableContent expected) {
        List<String> differences = new ArrayList<>();
        Set<String> names = new TreeSet<>(expected.parts.keySet());
        parts.keySet().stream()
                .filter(name -> name.startsWith("chain ") || name.startsWith("rules of "))
                .forEach(names::add);
        for (String name : names) {
            List<String> actualPart = parts.get(name);
            List<String> expectedPart = expected.parts.get(name);
            if (actualPart == null) {
                differences.add(name + " missing");
            } else if (expectedPart == null) {
                differences.add(name + " added");
            } else if (!actualPart.equals(expectedPart)) {
                differences.add(name + " changed: " + summarizeDifference(actualPart, expectedPart));
            }
        }
        return differences;
    }

    /// Returns a summary such as "2 missing, 1 added" for two lists of rules or set elements.
    private static String summarizeDifference(List<String> actual, List<String> expected) {
        Set<String> missing = new HashSet<>(expected);
        actual.forEach(missing::remove);
        Set<String> added = new HashSet<>(actual);
        expected.forEach(added::remove);
        return "%d missing, %d added".formatted(missing.size(), added.size());
    }
}
