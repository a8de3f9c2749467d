package io.panal.network.wireguard;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.isFamily;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.task.Deviations;
import io.panal.network.task.SetTable;
import io.panal.network.task.TableCheck;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Lets a node send only into the overlays on which it has an endpoint. WireGuard has already proved that a packet's
/// source address is the sender's.
final class SenderFilter {
    private static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.INET, "panal_senders");
    /// The offset, from the UDP header, of the VXLAN ID and the reserved byte after it (RFC 7348, section 5).
    private static final int VNI_OFFSET = 12;

    private final SetTable table;
    /// The addresses of the nodes with an endpoint, by VXLAN ID, from which [#members] was computed.
    private Map<Integer, Set<String>> senders = Map.of();

    private Set<SetTable.Member> members = Set.of();

    /// Creates the filter.
    ///
    /// @param netfilter a socket in the namespace of the WireGuard interface
    SenderFilter(Netlink netfilter) throws IOException {
        table = new SetTable(netfilter, TABLE, SenderFilter::addRules);
    }

    private static void addRules(Nftables table) {
        table.set("senders4", Nftables.Type.ADDRESS4, Nftables.Type.MARK);
        table.set("senders6", Nftables.Type.ADDRESS6, Nftables.Type.MARK);
        table.chain("arriving", "filter", Nftables.Hook.INPUT, 0);
        table.rule("arriving", acceptSender(Expression.FAMILY_IPV4, 12, 4, "senders4"));
        table.rule("arriving", acceptSender(Expression.FAMILY_IPV6, 8, 16, "senders6"));
        table.rule("arriving", Expression.drop());
    }

    /// Accepts UDP packets whose source address and VXLAN ID are in a set.
    ///
    /// @param offset the byte offset of the source address in the IP header
    private static Expression[] acceptSender(int family, int offset, int bytes, String set) {
        return all(
                isFamily(family),
                Expression.isProtocol(Protocol.UDP),
                group(
                        Expression.load(Expression.Base.NETWORK, offset, bytes, FIRST),
                        Expression.load(Expression.Base.TRANSPORT, VNI_OFFSET, 4, FIRST + bytes / 4),
                        Expression.isInSet(set, FIRST),
                        Expression.accept()));
    }

    /// Admits to each overlay the nodes of its remote endpoints.
    void reconcile(List<OverlayNetwork> overlays, Deviations findings) throws IOException {
        Map<Integer, Set<String>> next = overlays.stream()
                .collect(Collectors.groupingBy(
                        OverlayNetwork::vni,
                        Collectors.flatMapping(
                                overlay -> overlay.peers().stream().map(OverlayNetwork.Peer::host),
                                Collectors.toSet())));
        if (!next.equals(senders)) {
            senders = next;
            members = next.entrySet().stream()
                    .flatMap(overlay -> overlay.getValue().stream()
                            .map(host -> member(InetAddress.ofLiteral(host), overlay.getKey())))
                    .collect(Collectors.toSet());
        }
        table.reconcile(members, WireGuardNamespace.WHERE, findings);
    }

    private static SetTable.Member member(InetAddress host, int vni) {
        return SetTable.Member.of(
                host instanceof Inet6Address ? "senders6" : "senders4",
                host.getAddress(),
                ByteBuffer.allocate(4).putInt(vni << 8).array());
    }

    /// Returns whether another program has changed the namespace's tables.
    boolean hasChanged() throws IOException {
        return table.hasChanged();
    }
}
