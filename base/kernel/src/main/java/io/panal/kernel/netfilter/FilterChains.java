package io.panal.kernel.netfilter;

import io.panal.kernel.netfilter.FilterChain.Reach;
import io.panal.kernel.netfilter.FilterChain.Rule;
import io.panal.kernel.netfilter.FilterChain.Verdict;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.NetlinkReply;
import io.panal.kernel.netlink.NetlinkReply.Attributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the nf_tables chains that filter incoming and forwarded packets, including the chains that `iptables`
/// writes.
///
/// Source: `linux/netfilter/nf_tables.h`, `nf_tables_compat.h`.
public final class FilterChains {
    /// The netlink message type that lists nf_tables chains.
    private static final int GET_CHAIN = 4;
    /// The netlink message type that lists nf_tables rules.
    private static final int GET_RULE = 7;
    /// The netfilter verdict or chain policy that discards a packet (`NF_DROP`).
    private static final int DROP = 0;
    /// The nf_tables verdict that calls another chain (`NFT_JUMP`).
    private static final int JUMP = -3;
    /// The nf_tables verdict that switches to another chain without returning (`NFT_GOTO`).
    private static final int GO_TO = -4;
    /// The nf_tables verdict that leaves the current chain (`NFT_RETURN`).
    private static final int RETURN = -5;
    /// Estimates how broadly a firewall rule matches traffic, by the nf_tables meta key that the rule tests:
    /// `nfproto` (15), `l4proto` (16) or `pkttype` (19).
    private static final Map<Integer, Reach> REACH_BY_META_KEY =
            Map.of(15, Reach.IPV4, 16, Reach.BROAD, 19, Reach.BROAD);

    private FilterChains() {}

    /// Reads the base chains of type `filter` at the input and forward hooks, from all IP tables of the namespace.
    public static List<FilterChain> read(Netlink netlink) throws IOException {
        List<FilterChain> found = new ArrayList<>();
        NetlinkMessage request = new NetlinkMessage("list chains", Nftables.SUBSYSTEM | GET_CHAIN, 0);
        for (NetlinkReply reply : netlink.dump(request.fixed8(0).fixed8(0).fixed16(0))) {
            Attributes chain = reply.attributes(4);
            Optional<Nftables.Family> family = Arrays.stream(Nftables.Family.values())
                    .filter(candidate -> candidate != Nftables.Family.NETDEV
                            && candidate != Nftables.Family.BRIDGE
                            && candidate.number() == reply.body().get(0))
                    .findFirst();
            Optional<Integer> number = chain.children(4).flatMap(hook -> hook.big32(1));
            Optional<Nftables.Hook> hook = Stream.of(Nftables.Hook.INPUT, Nftables.Hook.FORWARD)
                    .filter(candidate -> number.equals(Optional.of(candidate.number())))
                    .findFirst();
            if (family.isPresent() && hook.isPresent() && chain.text(7).equals(Optional.of("filter"))) {
                var name = new FilterChain.Name(
                        family.get(), chain.text(1).orElse(""), chain.text(3).orElse(""), false);
                boolean drops = chain.big32(5).equals(Optional.of(DROP));
                found.add(new FilterChain(name, hook.get(), drops, readTableRules(netlink, name)));
            }
        }
        return found;
    }

    /// Reads all rules of the nf_tables table that contains `baseChain`, grouped by chain name.
    private static Map<String, List<Rule>> readTableRules(Netlink netlink, FilterChain.Name baseChain)
            throws IOException {
        NetlinkMessage request = new NetlinkMessage("list rules", Nftables.SUBSYSTEM | GET_RULE, 0);
        request.fixed8(baseChain.family().number()).fixed8(0).fixed16(0).text(1, baseChain.table());
        Map<String, List<Rule>> chains = new HashMap<>();
        for (NetlinkReply reply : netlink.dump(request)) {
            Attributes rule = reply.attributes(4);
            chains.computeIfAbsent(rule.text(2).orElse(""), _ -> new ArrayList<>())
                    .add(parseRule(rule));
        }
        return chains;
    }

    /// Summarizes an nf_tables rule from netlink attributes: how broadly the rule matches, the verdict and any
    /// jump target.
    private static Rule parseRule(Attributes rule) {
        Reach reach = Reach.ALL;
        Verdict verdict = Verdict.NONE;
        String target = "";
        for (ByteBuffer element : rule.list(4)) {
            Attributes expression = Attributes.of(element);
            String name = expression.text(1).orElse("");
            Attributes data = expression.children(2).orElse(Attributes.of(ByteBuffer.allocate(0)));
            reach = reach.and(reach(name, data));
            if (verdict == Verdict.NONE) {
                verdict = verdict(name, data);
                target = verdict == Verdict.JUMP
                        ? verdictAttributes(data).flatMap(code -> code.text(2)).orElse("")
                        : "";
            }
        }
        long handle =
                rule.bytes(3).map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(0L);
        return new Rule(handle, reach, verdict, target, text(rule, 4) + text(rule, 7));
    }

    /// Decodes a netlink attribute's raw bytes as a string, for searching a rule for names and comments.
    private static String text(Attributes rule, int attribute) {
        return new String(rule.bytes(attribute).orElse(new byte[0]), StandardCharsets.UTF_8);
    }

    /// Classifies how broadly an nf_tables expression matches: all packets, IPv4 packets, another broad class, or
    /// only specific packets.
    private static Reach reach(String expression, Attributes data) {
        return switch (expression) {
            case "counter", "log", "reject", "immediate", "target" -> Reach.ALL;
            case "limit" -> Reach.BROAD;
            case "cmp" -> equalsIpv4(data) ? Reach.IPV4 : Reach.BROAD;
            case "meta" -> REACH_BY_META_KEY.getOrDefault(data.big32(2).orElse(0), Reach.SOME);
            case "match" -> data.text(1).equals(Optional.of("comment")) ? Reach.ALL : Reach.SOME;
            default -> Reach.SOME;
        };
    }

    /// Returns whether a `cmp` expression tests for equality with the IPv4 family number.
    private static boolean equalsIpv4(Attributes comparison) {
        byte[] value = comparison.children(3).flatMap(right -> right.bytes(1)).orElse(new byte[0]);
        return comparison.big32(2).equals(Optional.of(0)) && Arrays.equals(value, new byte[] {Expression.FAMILY_IPV4});
    }

    /// Classifies the action of an nf_tables expression; `NONE` if the expression gives no verdict.
    private static Verdict verdict(String expression, Attributes data) {
        return switch (expression) {
            case "reject" -> Verdict.REJECT;
            case "queue" -> Verdict.OTHER;
            case "target" -> LegacyIptables.verdictOf(data.text(1).orElse(""));
            // A map of verdicts writes to register 0.
            case "lookup" -> data.big32(3).equals(Optional.of(0)) ? Verdict.OTHER : Verdict.NONE;
            case "immediate" ->
                verdictAttributes(data)
                        .flatMap(code -> code.big32(1))
                        .map(FilterChains::verdict)
                        .orElse(Verdict.NONE);
            default -> Verdict.NONE;
        };
    }

    /// Classifies a numeric netfilter verdict. A goto counts as a jump.
    private static Verdict verdict(int code) {
        return switch (code) {
            case DROP -> Verdict.DROP;
            case JUMP, GO_TO -> Verdict.JUMP;
            case RETURN -> Verdict.RETURN;
            default -> Verdict.OTHER;
        };
    }

    /// Returns the verdict code and target chain nested in an `immediate` expression; empty for plain data.
    private static Optional<Attributes> verdictAttributes(Attributes immediate) {
        return immediate.children(2).flatMap(value -> value.children(2));
    }
}
