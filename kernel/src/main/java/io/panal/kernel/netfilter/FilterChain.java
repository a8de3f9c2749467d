package io.panal.kernel.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A firewall's base chain at the input or forward hook, of nf_tables or of `iptables-legacy`.
///
/// @param chains the rules of all chains of its table, by name
public record FilterChain(Name name, Nftables.Hook hook, boolean dropsByPolicy, Map<String, List<Rule>> chains) {
    /// Docker's chain for the administrator's rules. A drop in it is never a default.
    public static final String DOCKER_USER = "DOCKER-USER";

    public FilterChain {
        chains = Map.copyOf(chains);
    }

    /// Identifies a chain.
    public record Name(Nftables.Family family, String table, String chain, boolean isLegacy) {
        /// Another chain of the same table.
        public Name withChain(String other) {
            return new Name(family, table, other, isLegacy);
        }

        /// The chain's name for users.
        public String displayName() {
            return isLegacy
                    ? "chain %s of %s".formatted(chain, LegacyIptables.program(family))
                    : "chain %s of table %s %s".formatted(chain, family.nftName(), table);
        }
    }

    /// Which packets a rule applies to; each includes fewer than the one before.
    public enum Reach {
        ALL,
        /// It asks only whether a packet is IPv4.
        IPV4,
        /// It asks only for the protocol or a rate, like the rules that choose how to reject the rest.
        BROAD,
        SOME;

        Reach and(Reach other) {
            return compareTo(other) > 0 ? this : other;
        }
    }

    /// What a rule does with its packets.
    public enum Verdict {
        /// It only counts, logs or changes them.
        NONE,
        DROP,
        REJECT,
        JUMP,
        RETURN,
        OTHER
    }

    /// @param handle the handle of nf_tables; with `iptables-legacy`, the rule's number in its chain
    /// @param target the chain that it jumps to; otherwise empty
    /// @param text contains the rule's comment, and the names of its interfaces and chains
    public record Rule(long handle, Reach reach, Verdict verdict, String target, String text) {
        public boolean dropsIpv4() {
            return reach == Reach.IPV4 && verdict == Verdict.DROP;
        }
    }

    /// The rules of a chain of its table.
    public List<Rule> rules(String chain) {
        return chains.getOrDefault(chain, List.of());
    }

    /// This chain and those that rules of its table jump to.
    public List<Name> selfAndJumpTargets() {
        Stream<String> targets = jumps().map(Rule::target).distinct().sorted();
        return Stream.concat(Stream.of(name), targets.map(name::withChain)).toList();
    }

    private Stream<Rule> jumps() {
        return chains.values().stream().flatMap(List::stream).filter(rule -> rule.verdict() == Verdict.JUMP);
    }

    /// Whether it drops or rejects the packets that no rule accepts.
    public boolean dropsByDefault() {
        return dropsByPolicy || indexOfCatchAllDrop(rules(name.chain())).isPresent();
    }

    /// Whether a rule of its table contains a name, such as an interface or chain.
    public boolean mentions(String word) {
        return chains.values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> rule.text().contains(word));
    }

    /// The chains that a packet passes if no rule decides it, from this one to the one in which the default begins.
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

    /// Whether the end of the [#defaultPath] also drops packets that an administrator has chosen to send there.
    public boolean endsInExplicitDrop() {
        List<String> path = defaultPath();
        return path.contains(DOCKER_USER)
                || jumps().anyMatch(jump -> jump.reach() != Reach.ALL && path.contains(jump.target()));
    }

    /// The rules that a packet passes before the default drops it.
    public List<Rule> rulesBeforeDefaultDrop() {
        return defaultPath().stream()
                .map(this::rules)
                .flatMap(rules -> rules.stream().limit(indexOfCatchAllDrop(rules).orElse(rules.size())))
                .toList();
    }

    /// The chain on the [#defaultPath] with a rule that drops all of IPv4.
    public Optional<String> findChainDroppingIpv4() {
        return defaultPath().stream()
                .filter(chain -> rules(chain).stream().anyMatch(Rule::dropsIpv4))
                .findFirst();
    }

    /// Where the default begins: from this index on, rules only log and drop what no other rule has decided.
    ///
    /// @param rules the rules of the last chain of the [#defaultPath], or some of them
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

    private OptionalInt indexOfCatchAllDrop(List<Rule> rules) {
        return IntStream.range(0, rules.size())
                .filter(at -> dropsAll(rules.get(at)))
                .findFirst();
    }

    /// The kernel refuses loops of jumps, so this ends.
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

    /// A broad reject only chooses how the default answers. A drop with any condition is somebody's decision.
    ///
    /// @param arriving the packets that reach the rule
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
