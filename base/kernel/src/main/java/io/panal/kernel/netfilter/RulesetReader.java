package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.NetlinkReply;
import io.panal.kernel.netlink.NetlinkReply.Attributes;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Reads the rules and set elements of one nf_tables table on demand, so that a large blocklist costs nothing.
///
/// Source: `linux/netfilter/nf_tables.h`.
record RulesetReader(Netlink netlink, Nftables.Family family, String table) {
    /// The netlink message type that reads an nf_tables table's flags.
    private static final int GET_TABLE = 1;
    /// The netlink message type that lists nf_tables rules.
    private static final int GET_RULE = 7;
    /// The netlink message type that reads an nf_tables set's definition.
    private static final int GET_SET = 10;
    /// The netlink message type that looks up an element in an nf_tables set.
    private static final int GET_ELEMENT = 13;
    /// The flag of a disabled nf_tables table (`NFT_TABLE_F_DORMANT`).
    private static final int DORMANT = 1;
    /// The flag of a set's wildcard element `*` (`NFT_SET_ELEM_CATCHALL`).
    private static final int CATCH_ALL = 2;

    /// Returns whether the table exists and is not dormant.
    boolean isActive() throws IOException {
        return queryFirst(request(GET_TABLE))
                .flatMap(found -> found.big32(2))
                .filter(flags -> (flags & DORMANT) == 0)
                .isPresent();
    }

    /// Returns the expressions of each rule of a chain.
    List<List<Attributes>> rules(String chain) throws IOException {
        return netlink.dump(request(GET_RULE).text(2, chain)).stream()
                .map(reply ->
                        reply.attributes(4).list(4).stream().map(Attributes::of).toList())
                .toList();
    }

    /// Returns the length of a set's keys; empty if the set does not exist.
    Optional<Integer> keyBytes(String set) throws IOException {
        return queryFirst(request(GET_SET).text(2, set)).flatMap(found -> found.big32(5));
    }

    /// Returns the element of a set that matches a key: an equal key, an interval that contains the key, or the
    /// catch-all element `*`.
    Optional<Attributes> findElement(String set, byte[] key) throws IOException {
        Optional<Attributes> found =
                queryFirst(elementRequest(set, element -> element.nest(1, data -> data.bytes(1, key))));
        if (found.isEmpty()) {
            // Kernels before 5.13 do not know the flag.
            found = queryFirst(elementRequest(set, element -> element.big32(3, CATCH_ALL))
                    .ignoreErrors(KernelException.ENOENT, KernelException.EINVAL));
        }
        return found.flatMap(reply -> reply.children(3)).flatMap(list -> list.children(1));
    }

    /// Builds the netlink request that looks up an element in an nf_tables set.
    private NetlinkMessage elementRequest(String set, NetlinkMessage.Part element) {
        return request(GET_ELEMENT).text(2, set).nest(3, list -> list.nest(1, element));
    }

    /// Begins a netlink read request for this nf_tables table. A missing object is no error.
    private NetlinkMessage request(int type) {
        return new NetlinkMessage("read table " + table, Nftables.SUBSYSTEM | type, 0)
                .fixed8(family.number())
                .fixed8(0)
                .fixed16(0)
                .text(1, table)
                .ignoreErrors(KernelException.ENOENT);
    }

    /// Sends a netlink request, and returns the first reply's attributes; empty if the object is missing.
    private Optional<Attributes> queryFirst(NetlinkMessage request) throws IOException {
        List<NetlinkReply> replies = netlink.query(request);
        return replies.stream().findFirst().map(reply -> reply.attributes(4));
    }
}
