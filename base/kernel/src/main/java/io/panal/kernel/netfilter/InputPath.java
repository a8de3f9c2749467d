package io.panal.kernel.netfilter;

import io.panal.kernel.netfilter.ChainEvaluator.Outcome;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.NetlinkReply;
import io.panal.kernel.netlink.NetlinkReply.Attributes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the nf_tables chain that blocks a local TCP port for all other hosts. Only reads rules, and sends no
/// packet.
///
/// Source: `linux/netfilter/nf_tables.h`.
public final class InputPath {
    /// The netlink message type that lists nf_tables chains.
    private static final int GET_CHAIN = 4;
    /// The number of the ingress hook in the nf_tables family `netdev`.
    private static final int NETDEV_INGRESS = 0;
    /// The number of the ingress hook in the nf_tables family `inet`.
    private static final int INET_INGRESS = 5;
    /// The priority at which conntrack runs in the prerouting hook; earlier chains see untracked packets.
    private static final int CONNTRACK_PRIORITY = -200;

    /// Lists the netfilter hooks that an incoming packet traverses, in order.
    private enum Stage {
        /// The first netfilter hook, at the receiving interface.
        INGRESS,
        /// The netfilter hook before the routing decision.
        PREROUTING,
        /// The netfilter hook for packets delivered to this host.
        INPUT
    }

    /// An nf_tables chain on an incoming packet's path, with the hook, the priority and the default policy.
    private record BaseChain(FilterChain.Name name, Stage stage, int priority, Outcome policy) {
        /// Returns the conntrack state that this chain sees for a SYN: new after conntrack has run, and
        /// invalid before.
        int conntrackState() {
            boolean isTracked = stage == Stage.INPUT || (stage == Stage.PREROUTING && priority >= CONNTRACK_PRIORITY);
            return isTracked ? Expression.STATE_NEW : Expression.STATE_INVALID;
        }
    }

    private InputPath() {}

    /// Returns the first base chain that drops or rejects the packet regardless of the sender.
    ///
    /// @param isIgnored a predicate for the names of tables to skip
    /// @return empty if some client may pass, possibly through a rule that cannot be evaluated
    public static Optional<FilterChain.Name> findBlockingChain(
            Netlink netlink, IncomingSyn packet, Predicate<String> isIgnored) throws IOException {
        var request = new NetlinkMessage("list chains", Nftables.SUBSYSTEM | GET_CHAIN, 0);
        List<BaseChain> chains = netlink.dump(request.fixed8(0).fixed8(0).fixed16(0)).stream()
                .flatMap(reply -> parseChain(reply, packet).stream())
                .sorted(Comparator.comparing(BaseChain::stage).thenComparingInt(BaseChain::priority))
                .toList();
        for (BaseChain chain : chains) {
            var reader = new RulesetReader(
                    netlink, chain.name().family(), chain.name().table());
            if (isIgnored.test(reader.table()) || !reader.isActive()) {
                continue;
            }
            Set<Outcome> outcomes = new ChainEvaluator(reader, packet, chain.conntrackState())
                    .evaluateChain(chain.name().chain());
            if (outcomes.contains(Outcome.DIVERTED)) {
                break;
            }
            if (ChainEvaluator.replace(outcomes, Outcome.RETURNED, chain.policy())
                    .equals(Set.of(Outcome.DROPPED))) {
                return Optional.of(chain.name());
            }
        }
        return Optional.empty();
    }

    /// Parses a chain from a netlink dump; returns empty unless the chain is attached to a hook that the packet
    /// traverses.
    private static Optional<BaseChain> parseChain(NetlinkReply reply, IncomingSyn packet) {
        Attributes chain = reply.attributes(4);
        Optional<Attributes> hook = chain.children(4);
        Optional<Nftables.Family> family = Stream.of(Nftables.Family.INET, Nftables.Family.NETDEV, packet.family())
                .filter(candidate -> candidate.number() == reply.body().get(0))
                .findFirst();
        if (hook.isEmpty() || family.isEmpty()) {
            return Optional.empty();
        }
        var name = new FilterChain.Name(
                family.get(), chain.text(1).orElse(""), chain.text(3).orElse(""), false);
        int priority = hook.get().big32(2).orElse(0);
        Outcome policy = chain.big32(5).equals(Optional.of(0)) ? Outcome.DROPPED : Outcome.ACCEPTED;
        return parseStage(family.get(), hook.get(), packet.device().name())
                .map(stage -> new BaseChain(name, stage, priority, policy));
    }

    /// Returns the hook at which a chain sees local packets arriving on `device`; empty if the chain is not on
    /// that path.
    private static Optional<Stage> parseStage(Nftables.Family family, Attributes hook, String device) {
        int number = hook.big32(1).orElse(-1);
        if (family == Nftables.Family.NETDEV || number == INET_INGRESS) {
            boolean isIngress = number == NETDEV_INGRESS || number == INET_INGRESS;
            boolean isOnDevice = hook.list(4).contains(StandardCharsets.UTF_8.encode(device + "\0"));
            return isIngress && isOnDevice ? Optional.of(Stage.INGRESS) : Optional.empty();
        }
        if (number == Nftables.Hook.PREROUTING.number()) {
            return Optional.of(Stage.PREROUTING);
        }
        return number == Nftables.Hook.INPUT.number() ? Optional.of(Stage.INPUT) : Optional.empty();
    }
}
