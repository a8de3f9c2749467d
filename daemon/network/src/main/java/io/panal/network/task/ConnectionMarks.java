package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.hasBits;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.incoming;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import java.io.IOException;

/// Marks a task's ingress connections with the entry node, so that replies return through the node where the
/// connection arrived.
///
/// The last four bytes of that node's MAC are the node's ingress address. These bytes are stored in the conntrack
/// entry and become the packet mark of all replies, which [ReplyRouting] uses.
final class ConnectionMarks {
    /// The nftables table in a task's namespace that marks each connection with the node through which the
    /// connection arrived.
    static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.INET, "panal_mesh");
    /// The nftables priority of the chains that set packet marks, after conntrack.
    private static final int MANGLE_PRIORITY = -150;
    /// The nftables priority of the chain that assigns conntrack zones, before conntrack.
    private static final int RAW_PRIORITY = -300;
    /// The standard nftables priority for source NAT chains.
    private static final int SNAT_PRIORITY = 100;
    /// Records whether this kernel supports the socket lookups that [EntryAddresses] needs.
    private static final boolean HAS_ENTRY_ADDRESSES = EntryAddresses.areSupported();

    private ConnectionMarks() {}

    /// Writes the nftables rules that mark a task's ingress connections, so that replies return through the node
    /// where the connection arrived.
    static void writeTable(Netlink netfilter) throws IOException {
        Nftables table = new Nftables(TABLE.family(), TABLE.name()).recreateTable();
        addZones(table);
        table.chain("arriving", "filter", Nftables.Hook.PREROUTING, MANGLE_PRIORITY);
        table.rule(
                "arriving",
                all(
                        hasBits(Expression.Connection.STATE, Expression.STATE_NEW, true),
                        incoming(true, TaskNamespace.INGRESS_DEVICE),
                        group(
                                Expression.load(Expression.Base.LINK, 8, 4, FIRST),
                                Expression.store(Expression.Connection.MARK, FIRST),
                                Expression.store(Expression.Meta.MARK, FIRST))));
        table.chain("replying", "route", Nftables.Hook.OUTPUT, MANGLE_PRIORITY);
        table.rule(
                "replying",
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.equal(FIRST, host32(0)),
                Expression.load(Expression.Connection.DIRECTION, FIRST),
                Expression.equal(FIRST, new byte[] {1}),
                Expression.load(Expression.Connection.MARK, FIRST),
                Expression.notEqual(FIRST, host32(0)),
                Expression.store(Expression.Meta.MARK, FIRST));
        table.commit(netfilter);
    }

    /// Gives each node through which connections arrive a separate conntrack zone. Connections through different
    /// nodes may have the same client address and port. The zone's number is the last two bytes of the node's MAC.
    ///
    /// The empty `nat` chain makes the kernel rewrite the source port if the replies of two connections would be
    /// indistinguishable.
    private static void addZones(Nftables table) {
        table.chain("zones", "filter", Nftables.Hook.PREROUTING, RAW_PRIORITY);
        table.rule(
                "zones",
                all(
                        incoming(true, TaskNamespace.INGRESS_DEVICE),
                        group(
                                Expression.load(Expression.Base.LINK, 10, 2, FIRST),
                                Expression.assignOriginalZone(FIRST))));
        table.chain("source_ports", "nat", Nftables.Hook.INPUT, SNAT_PRIORITY);
        if (HAS_ENTRY_ADDRESSES) {
            EntryAddresses.add(table);
        }
    }
}
