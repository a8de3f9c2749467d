package io.panal.kernel.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Models a firewall's base chain at the input or forward hook, in nf_tables or `iptables-legacy`, to find out
/// where the firewall drops packets by default.
///
/// @param dropsByPolicy whether the chain's policy is to drop
/// @param chains the rules of all chains in the same table, by chain name
public record FilterChain(Name name, Nftables.Hook hook, boolean dropsByPolicy, Map<String, List<Rule>> chains) {
    /// The name of Docker's chain for the administrator's rules. A drop in this chain always counts as deliberate,
    /// never as the firewall's default.
    public static final String DOCKER_USER = "DOCKER-USER";

    public FilterChain {
        chains = Map.copyOf(chains);
    }

    /// Identifies a chain by address family, table and name.
    ///
    /// @param isLegacy whether the chain belongs to `iptables-legacy` instead of nf_tables
    public record Name(Nftables.Family family, String table, String chain, boolean isLegacy) {
        /// Returns the name of another chain in the same table.
        public Name withChain(String other) {
            return new Name(family, table, other, isLegacy);
        }

        /// Returns the chain's description for messages, such as "chain INPUT of table ip filter".
        public String displayName() {
            return isLegacy
                    ? "chain %s of %s".formatted(chain, LegacyIptables.program(family))
                    : "chain %s of table %s %s".formatted(chain, family.nftName(), table);
        }
    }

    /// Classifies how specific a firewall rule is, from matching all packets to matching only certain addresses or
    /// ports.
    public enum Reach {
        /// The firewall rule has no condition, and matches every packet.
        ALL,
        /// The rule tests only whether a packet is IPv4.
        IPV4,
        /// The rule tests only the protocol or a rate limit, like the rules that choose how to reject all
        /// remaining packets.
        BROAD,
        /// The rule has specific conditions, such as addresses or ports.
        SOME;

        /// Returns the narrower of two classes of matched packets, for a firewall rule with both conditions.
        Reach and(Reach other) {
            return compareTo(other) > 0 ? this : other;
        }
    }

    /// Classifies the action that a firewall rule takes on matching packets.
    public enum Verdict {
        /// The rule only counts, logs or modifies packets.
        NONE,
        /// The firewall rule silently discards the packet.
        DROP,
        /// The firewall rule discards the packet, and sends an error to the sender.
        REJECT,
        /// The firewall rule continues in another chain, by jump or goto.
        JUMP,
        /// The firewall rule returns to the calling chain.
        RETURN,
        /// The firewall rule has any other verdict, such as accept or queue.
        OTHER
    }

    /// A summary of one firewall rule.
    ///
    /// @param handle the rule's handle in nf_tables; with `iptables-legacy`, the rule's number in the chain
    /// @param target the chain that the rule jumps to; otherwise empty
    /// @param text a searchable string that contains the rule's comment and the names of interfaces and chains
    public record Rule(long handle, Reach reach, Verdict verdict, String target, String text) {
        /// Returns whether the rule drops all IPv4 packets, with the IP version as the only condition.
        public boolean dropsIpv4() {
            return reach == Reach.IPV4 && verdict == Verdict.DROP;
        }
    }

    /// Returns the rules of a chain in this chain's table; empty for an unknown chain.
    public List<Rule> rules(String chain) {
        return chains.getOrDefault(chain, List.of());
    }

    /// Returns the names of this chain and of all chains that any rule of the table jumps to.
    public List<Name> selfAndJumpTargets() {
        Stream<String> targets = jumps().map(Rule::target).distinct().sorted();
        return Stream.concat(Stream.of(name), targets.map(name::withChain)).toList();
    }

    /// Returns all rules of the table that jump to another chain.
    private Stream<Rule> jumps() {
        return chains.values().stream().flatMap(List::stream).filter(rule -> rule.verdict() == Verdict.JUMP);
    }

    /// Returns whether the chain drops or rejects the packets that no rule accepts, by policy or by a catch-all
    /// rule.
    public boolean dropsByDefault() {
        return dropsByPolicy || indexOfCatchAllDrop(rules(name.chain())).isPresent();
    }

    /// Returns whether any rule of the table contains `word`, such as the name of an interface or a chain.
    public boolean mentions(String word) {
        return chains.values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> rule.text().contains(word));
    }

    /// Returns the chains that a packet traverses if no specific rule matches, from this base chain to the chain
    /// where the default drop begins.
    public List<String> defaultPath() {
        List<String> path = new ArrayList<>(List.of(name.chain()));
        while (true) {
            List<Rule> rules = rules(path.getLast());
            OptionalInt drop = indexOfCatchAllDrop(rules);
            if (drop.isEmpty() || isDefaultRule(rules.get(drop.getAsInt()), Reach.ALL)) {
                return path;
            }
            path.add(rules.get(drop.getAsInt()).target());
        }
    }

    /// Returns whether the firewall's final drop rule also enforces an administrator's explicit blocks, and so is
    /// more than a default policy. That is the case if `DOCKER-USER` or a conditional jump leads into
    /// [#defaultPath].
    public boolean endsInExplicitDrop() {
        List<String> path = defaultPath();
        return path.contains(DOCKER_USER)
                || jumps().anyMatch(jump -> jump.reach() != Reach.ALL && path.contains(jump.target()));
    }

    /// Returns the rules along [#defaultPath] that a packet traverses before the default drop.
    public List<Rule> rulesBeforeDefaultDrop() {
        return defaultPath().stream()
                .map(this::rules)
                .flatMap(
                        rules -> rules.stream().limit(indexOfCatchAllDrop(rules).orElse(rules.size())))
                .toList();
    }

    /// Returns the first chain of [#defaultPath] that has a rule that drops all IPv4 packets, if any.
    public Optional<String> findChainDroppingIpv4() {
        return defaultPath().stream()
                .filter(chain -> rules(chain).stream().anyMatch(Rule::dropsIpv4))
                .findFirst();
    }

    /// Returns the index at which the firewall's default rules begin. From that index on, rules only log and drop
    /// the packets that no other rule has decided.
    ///
    /// @param rules all or some rules of the last chain of [#defaultPath]
    public int indexOfDefaultRules(List<Rule> rules) {
        int begin = indexOfCatchAllDrop(rules).orElse(rules.size());
        while (begin > 0 && isDefaultRule(rules.get(begin - 1), Reach.ALL)) {
            begin--;
        }
        // An empty chain may get an administrator's drops at any moment, as when ufw is enabled.
        while (begin < rules.size()
                && rules.get(begin).verdict() == Verdict.JUMP
                && rules(rules.get(begin).target()).isEmpty()) {
            begin++;
        }
        return begin;
    }

    /// Returns the position of the first rule that drops or rejects every packet, if any.
    private OptionalInt indexOfCatchAllDrop(List<Rule> rules) {
        return IntStream.range(0, rules.size())
                .filter(at -> dropsAll(rules.get(at)))
                .findFirst();
    }

    /// Returns whether a rule unconditionally drops or rejects packets, directly or through a jump. The recursion
    /// ends because the kernel rejects loops of jumps.
    private boolean dropsAll(Rule rule) {
        return rule.reach() == Reach.ALL
                && switch (rule.verdict()) {
                    case DROP, REJECT -> true;
                    case JUMP ->
                        rules(rule.target()).stream()
                                .takeWhile(targetRule -> targetRule.verdict() != Verdict.RETURN)
                                .anyMatch(this::dropsAll);
                    case NONE, RETURN, OTHER -> false;
                };
    }

    /// Returns whether a firewall rule merely implements the default policy, rather than blocking specific traffic
    /// on purpose. Such rules log, drop everything, or reject a broad class of packets.
    ///
    /// A broad reject only selects the error response for unwanted packets. A drop with any condition counts as
    /// deliberate.
    ///
    /// @param arriving the class of packets that reach the rule
    private boolean isDefaultRule(Rule rule, Reach arriving) {
        Reach reach = arriving.and(rule.reach());
        return switch (rule.verdict()) {
            case NONE -> true;
            case DROP -> reach == Reach.ALL;
            case REJECT -> reach != Reach.SOME;
            case JUMP ->
                !rule.target().equals(DOCKER_USER)
                        && rules(rule.target()).stream().allMatch(targetRule -> isDefaultRule(targetRule, reach));
            case RETURN, OTHER -> false;
        };
    }
}
