package io.panal.kernel.netfilter;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// A firewall's base chain at the input or forward hook, of nf_tables or of `iptables-legacy`.
///
/// @param chains the rules of all chains of its table, by name
public record FilterChain(Name name, Nftables.Hook hook, boolean dropsByPolicy, Map<String, List<Rule>> chains) {
    public FilterChain {
        chains = Map.copyOf(chains);
    }

    /// Identifies a chain.
    public record Name(Nftables.Family family, String table, String chain, boolean isLegacy) {
        /// The chain's name for users.
        public String shown() {
            return isLegacy
                    ? "chain %s of %s".formatted(chain, LegacyIptables.program(family))
                    : "chain %s of table %s %s".formatted(chain, family.word(), table);
        }
    }

    /// Which packets a rule applies to; each includes fewer than the one before.
    public enum Reach {
        ALL,
        /// It asks only for the protocol or a rate, like the rules that choose how to reject the rest.
        BROAD,
        SOME
    }

    /// What a rule does with its packets.
    public enum Verdict {
        /// It only counts, logs or changes them.
        NONE,
        /// Also rejecting.
        DROP,
        JUMP,
        RETURN,
        OTHER
    }

    /// @param handle of nf_tables; with `iptables-legacy`, the rule's number in its chain
    /// @param target the chain that it jumps to; otherwise empty
    /// @param text contains the rule's comment, and the names of its interfaces and chains
    public record Rule(long handle, Reach reach, Verdict verdict, String target, String text) {}

    /// What a rule does, together with the chains that it jumps to.
    private enum Effect {
        NOTHING,
        DROPS_BROADLY,
        DROPS_ALL,
        DECIDES
    }

    public List<Rule> rules() {
        return chains.getOrDefault(name.chain(), List.of());
    }

    /// Whether it drops or rejects the packets that no rule accepts.
    public boolean drops() {
        return dropsByPolicy || firstDrop(rules()).isPresent();
    }

    /// Whether a rule of its table contains a name, such as an interface or chain.
    public boolean mentions(String word) {
        return chains.values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> rule.text().contains(word));
    }

    /// The number of rules that packets can reach.
    public int reachable() {
        return firstDrop(rules()).orElse(rules().size());
    }

    /// Where the default begins: from this index on, rules only log and drop what no other rule has decided.
    ///
    /// @param rules of this chain, or some of them
    public int beginOfDefault(List<Rule> rules) {
        int begin = firstDrop(rules).orElse(rules.size());
        while (begin > 0 && effect(rules.get(begin - 1)) != Effect.DECIDES) {
            begin--;
        }
        return begin;
    }

    private OptionalInt firstDrop(List<Rule> rules) {
        return IntStream.range(0, rules.size())
                .filter(at -> rules.get(at).reach() == Reach.ALL && effect(rules.get(at)) == Effect.DROPS_ALL)
                .findFirst();
    }

    private Effect effect(Rule rule) {
        Effect effect = switch (rule.verdict()) {
            case NONE -> Effect.NOTHING;
            case DROP -> Effect.DROPS_ALL;
            case JUMP -> effect(chains.getOrDefault(rule.target(), List.of()));
            case RETURN, OTHER -> Effect.DECIDES;
        };
        if (effect == Effect.NOTHING || effect == Effect.DECIDES) {
            return effect;
        }
        return switch (rule.reach()) {
            case ALL -> effect;
            case BROAD -> Effect.DROPS_BROADLY;
            case SOME -> Effect.DECIDES;
        };
    }

    /// The kernel refuses loops of jumps, so this ends.
    private Effect effect(List<Rule> chain) {
        Effect all = Effect.NOTHING;
        for (Rule rule : chain) {
            Effect effect = effect(rule);
            if (rule.verdict() == Verdict.RETURN) {
                return Effect.DECIDES;
            }
            if (effect == Effect.DROPS_ALL) {
                return effect;
            }
            all = effect.compareTo(all) > 0 ? effect : all;
        }
        return all;
    }
}
