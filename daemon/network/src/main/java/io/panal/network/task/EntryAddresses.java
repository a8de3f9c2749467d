package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.isProtocol;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import java.io.IOException;

/// Gives a task a separate local address for each entry node, the node through which a routing mesh connection
/// arrives.
///
/// TCP keeps the state of a closed connection for a minute. If a client reconnects from the same port through
/// another node, the task may mistake the new connection for the old connection, because the nodes' clocks differ.
/// Separate addresses keep the connections distinct. This works only for programs that listen on the wildcard
/// address.
final class EntryAddresses {
    /// The standard nftables priority for destination NAT chains.
    private static final int DNAT_PRIORITY = -100;
    /// The range from which a task gets one extra local address for each node that forwards routing mesh
    /// connections to the task. The last two bytes come from that node's ingress address. The range is reserved by
    /// RFC 1112, section 4.
    private static final Cidr ADDRESS_RANGE = Cidr.of("247.112.0.0/16");

    private EntryAddresses() {}

    /// Adds a DNAT rule that lets a task distinguish routing mesh TCP connections by the node that forwarded them.
    /// Each forwarding node maps to a different local address of the task.
    static void add(Nftables table) {
        table.chain("entry_addresses", "nat", Nftables.Hook.PREROUTING, DNAT_PRIORITY);
        table.rule(
                "entry_addresses",
                all(
                        incoming(true, TaskNamespace.INGRESS_DEVICE),
                        isFamily(Expression.FAMILY_IPV4),
                        isProtocol(Protocol.TCP),
                        Expression.hasWildcardListener(),
                        group(
                                Expression.load(Expression.Base.LINK, 8, 4, FIRST),
                                Expression.merge(
                                        FIRST,
                                        new byte[] {0, 0, -1, -1},
                                        ADDRESS_RANGE.address().getAddress()),
                                Expression.newDestination(Expression.FAMILY_IPV4, FIRST))));
    }

    /// Returns the netlink request that adds a `local` route, so that a task accepts packets for all of its extra
    /// addresses. A task has one extra address for each node that forwards routing mesh connections.
    static NetlinkMessage localRoute() {
        return Routes.localRoute(ADDRESS_RANGE.address(), ADDRESS_RANGE.prefix());
    }

    /// Tests in a temporary namespace whether nf_tables rules can look up sockets (`CONFIG_NFT_SOCKET`, Linux
    /// 5.9).
    static boolean areSupported() {
        try {
            return NetworkNamespace.inTemporary(() -> {
                try (Netlink netfilter = Netlink.netfilterHere()) {
                    Nftables table = new Nftables(Nftables.Family.INET, "panal_entry_addresses").recreateTable();
                    add(table);
                    table.commit(netfilter);
                    return true;
                }
            });
        } catch (IOException unknown) {
            return false;
        }
    }
}
