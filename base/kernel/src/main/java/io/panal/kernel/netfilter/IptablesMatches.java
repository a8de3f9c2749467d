package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.NetlinkReply.Attributes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Evaluates the match extensions that `iptables` and ufw put into nf_tables rules, for an [IncomingSyn].
///
/// Source: `linux/netfilter/xt_tcpudp.h`, `xt_multiport.h`, `xt_conntrack.h`.
final class IptablesMatches {
    /// The mode in which iptables' `multiport` match tests destination ports.
    private static final int DESTINATION_PORTS = 1;
    /// The flag of iptables' `conntrack` match for a test of the state (`--ctstate`).
    private static final int MATCH_STATE_FLAG = 1;
    /// The flag that marks a `conntrack` match written as `-m state`; has no effect on matching.
    private static final int STATE_ALIAS = 1 << 13;

    private IptablesMatches() {}

    /// Evaluates an iptables match extension for a SYN to `port`. An unsupported extension yields [Match#MAYBE].
    ///
    /// @param state the bit of the packet's conntrack state
    static Match evaluate(Attributes match, int port, int state) {
        ByteBuffer options = ByteBuffer.wrap(match.bytes(3).orElse(new byte[0])).order(ByteOrder.nativeOrder());
        String nameAndRevision = match.text(1).orElse("") + " " + match.big32(2).orElse(0);
        return switch (nameAndRevision) {
            case "comment 0" -> Match.ALWAYS;
            case "tcp 0" -> matchTcp(options, port);
            case "multiport 1" -> options.get(0) == DESTINATION_PORTS ? matchPorts(options, port) : Match.MAYBE;
            case "conntrack 2", "conntrack 3" -> matchConntrack(options, state);
            default -> Match.MAYBE;
        };
    }

    /// Evaluates the binary options of an iptables `tcp` match for a SYN to `port`.
    private static Match matchTcp(ByteBuffer options, int port) {
        int inverted = options.get(11);
        boolean ignoresClient = options.getChar(0) == 0 && options.getChar(2) == 0xffff && options.get(8) == 0;
        Match client = (ignoresClient ? Match.ALWAYS : Match.MAYBE).invertIf((inverted & 1) != 0);
        Match destination = Match.of(options.getChar(4) <= port && port <= options.getChar(6))
                .invertIf((inverted & 2) != 0);
        Match flags = Match.of((IncomingSyn.SYN_FLAG & options.get(9)) == options.get(10))
                .invertIf((inverted & 4) != 0);
        return client.and(destination).and(flags);
    }

    /// Returns whether the port list of an iptables `multiport` match selects `port`.
    private static Match matchPorts(ByteBuffer options, int port) {
        int count = options.get(1);
        boolean isListed = false;
        for (int index = 0; index < count; index++) {
            boolean beginsRange = options.get(32 + index) != 0;
            int first = options.getChar(2 + 2 * index);
            int last = beginsRange ? options.getChar(4 + 2 * index) : first;
            isListed |= first <= port && port <= last;
        }
        return Match.of(isListed).invertIf(options.get(47) != 0);
    }

    /// Evaluates an iptables `conntrack` match for a packet in `state`. Any criterion besides the state yields
    /// "maybe".
    private static Match matchConntrack(ByteBuffer options, int state) {
        int criteria = options.getChar(146) & ~STATE_ALIAS;
        boolean isInverted = (options.getChar(148) & MATCH_STATE_FLAG) != 0;
        int states = options.getChar(150);
        return criteria == MATCH_STATE_FLAG ? Match.of((states & state) != 0).invertIf(isInverted) : Match.MAYBE;
    }
}
