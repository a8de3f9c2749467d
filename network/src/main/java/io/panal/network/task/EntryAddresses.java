package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.isProtocol;
import static io.panal.kernel.netfilter.Expression.group;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import java.io.IOException;

/// A separate local address of a task for each node through which connections arrive.
///
/// TCP remembers closed connections for a minute. If a client then connects through another node from the same port,
/// the task may take the new connection for the old one, because the nodes' clocks differ. With separate addresses,
/// the connections also differ. This works for programs that listen on the wildcard address.
final class EntryAddresses {
    private static final int DNAT_PRIORITY = -100;
    /// A reserved range (RFC 1112, section 4). The last two bytes are those of the node's ingress address.
    private static final Cidr ADDRESS_RANGE = Cidr.of("247.112.0.0/16");

    private EntryAddresses() {}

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

    /// Makes all of them local addresses of the task.
    static NetlinkMessage localRoute() {
        return Routes.localRoute(ADDRESS_RANGE.address(), ADDRESS_RANGE.prefix());
    }

    /// Whether this kernel can look for sockets in rules (`CONFIG_NFT_SOCKET`, Linux 5.9), tested in a
    /// temporary namespace.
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
