package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.NetlinkReply.Attributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Simulates the chains of one nf_tables table for an [IncomingSyn], and computes all possible outcomes.
///
/// Follows both branches of a condition that cannot be decided. Source: `linux/netfilter/nf_tables.h`.
final class ChainEvaluator {
    /// The nf_tables register that receives a rule's verdict (`NFT_REG_VERDICT`).
    private static final int VERDICT_REGISTER = 0;
    /// The netfilter verdict that discards the packet (`NF_DROP`).
    private static final int DROP = 0;
    /// The nf_tables verdict that proceeds to the next rule (`NFT_CONTINUE`).
    private static final int CONTINUE = -1;
    /// The nf_tables verdict that calls another chain, and resumes afterwards (`NFT_JUMP`).
    private static final int JUMP = -3;
    /// The nf_tables verdict that switches to another chain without returning (`NFT_GOTO`).
    private static final int GO_TO = -4;
    /// The nf_tables verdict that leaves the current chain (`NFT_RETURN`).
    private static final int RETURN = -5;
    /// The nf_tables comparison operator `NFT_CMP_EQ`.
    private static final int EQUAL = 0;
    /// The nf_tables comparison operator `NFT_CMP_NEQ`.
    private static final int NOT_EQUAL = 1;
    /// The nf_tables comparison operator `NFT_CMP_LT`.
    private static final int LESS = 2;
    /// The nf_tables comparison operator `NFT_CMP_LTE`.
    private static final int AT_MOST = 3;
    /// The nf_tables comparison operator `NFT_CMP_GT`.
    private static final int GREATER = 4;
    /// The key with which a `ct` expression loads the connection's state (`NFT_CT_STATE`).
    private static final int CONNTRACK_STATE = 0;
    /// The result kind with which a `fib` route lookup yields the address type (`NFT_FIB_RESULT_ADDRTYPE`).
    private static final int FIB_ADDRESS_TYPE = 3;
    /// The flag with which a `fib` expression looks up the destination address (`NFTA_FIB_F_DADDR`).
    private static final int FIB_OF_DESTINATION = 2;
    /// The kernel's address type for an address of this host (`RTN_LOCAL`).
    private static final int LOCAL_ADDRESS = 2;

    /// The possible results of evaluating a rule or a chain for a packet.
    enum Outcome {
        /// The firewall rule gives no verdict, so evaluation continues with the next rule.
        NEXT_RULE,
        /// The packet leaves the firewall chain without a verdict, by `return` or at the chain's end.
        RETURNED,
        /// The firewall chain accepts the packet.
        ACCEPTED,
        /// The firewall chain drops or rejects the packet.
        DROPPED,
        /// The packet is rewritten or redirected, so later chains see a different packet or none.
        DIVERTED
    }

    /// Reads the rules and sets of the nf_tables table from the kernel.
    private final RulesetReader reader;
    /// The hypothetical TCP SYN packet that is run through the firewall rules.
    private final IncomingSyn packet;
    /// The conntrack state bits assumed for the simulated packet.
    private final int conntrackState;
    /// Caches the packet's possible verdicts by chain name, and stops loops of jumps.
    private final Map<String, Set<Outcome>> outcomesByChain = new HashMap<>();

    ChainEvaluator(RulesetReader reader, IncomingSyn packet, int conntrackState) {
        this.reader = reader;
        this.packet = packet;
        this.conntrackState = conntrackState;
    }

    /// Returns the possible outcomes of a chain for the packet. Reaching the end of the chain counts as
    /// [Outcome#RETURNED].
    Set<Outcome> evaluateChain(String chain) throws IOException {
        // The placeholder breaks a loop of jumps, which can appear if the ruleset changes during reading.
        Set<Outcome> known = outcomesByChain.putIfAbsent(chain, Set.of(Outcome.DIVERTED));
        if (known != null) {
            return known;
        }
        Set<Outcome> outcomes = EnumSet.of(Outcome.NEXT_RULE);
        for (List<Attributes> rule : reader.rules(chain)) {
            if (!outcomes.remove(Outcome.NEXT_RULE)) {
                break;
            }
            outcomes.addAll(evaluateRule(rule));
        }
        Set<Outcome> result = replace(outcomes, Outcome.NEXT_RULE, Outcome.RETURNED);
        outcomesByChain.put(chain, result);
        return result;
    }

    /// Returns a copy of `outcomes` in which `previous`, if present, is replaced by `next`.
    static Set<Outcome> replace(Set<Outcome> outcomes, Outcome previous, Outcome next) {
        Set<Outcome> result = EnumSet.copyOf(outcomes);
        if (result.remove(previous)) {
            result.add(next);
        }
        return result;
    }

    /// Simulates an nf_tables rule for the packet. Returns both the verdict and "next rule" if the match cannot be
    /// decided.
    private Set<Outcome> evaluateRule(List<Attributes> expressions) throws IOException {
        var registers = new Registers();
        Match match = Match.ALWAYS;
        for (Attributes expression : expressions) {
            String name = expression.text(1).orElse("");
            Attributes data = expression.children(2).orElse(Attributes.of(ByteBuffer.allocate(0)));
            Set<Outcome> verdicts = evaluateVerdict(name, data, registers);
            if (!verdicts.isEmpty()) {
                Set<Outcome> outcomes = EnumSet.copyOf(verdicts);
                if (match == Match.MAYBE) {
                    outcomes.add(Outcome.NEXT_RULE);
                }
                return outcomes;
            }
            match = match.and(evaluateCondition(name, data, registers));
            if (match == Match.NEVER) {
                break;
            }
        }
        return Set.of(Outcome.NEXT_RULE);
    }

    /// Returns the possible outcomes of an expression that ends a rule, such as a verdict; an empty set for any
    /// other expression.
    private Set<Outcome> evaluateVerdict(String name, Attributes data, Registers registers) throws IOException {
        return switch (name) {
            case "reject" -> Set.of(Outcome.DROPPED);
            case "nat", "redir", "tproxy", "synproxy", "queue", "fwd", "notrack" -> Set.of(Outcome.DIVERTED);
            case "payload" -> data.big32(1).isEmpty() ? Set.of(Outcome.DIVERTED) : Set.of();
            case "immediate" -> intAttribute(data, 1) == VERDICT_REGISTER ? followVerdict(data) : Set.of();
            case "lookup" -> intAttribute(data, 3) == VERDICT_REGISTER ? followVerdictMap(data, registers) : Set.of();
            case "target" ->
                switch (data.text(1).orElse("")) {
                    case "REJECT" -> Set.of(Outcome.DROPPED);
                    case "LOG", "NFLOG", "MARK", "CONNMARK", "TCPMSS", "TRACE" -> Set.of(Outcome.NEXT_RULE);
                    default -> Set.of(Outcome.DIVERTED);
                };
            default -> Set.of();
        };
    }

    /// Returns the possible outcomes of a verdict, and evaluates the target chain of a jump or goto.
    ///
    /// @param holder an `immediate` expression, or an element of a verdict map
    private Set<Outcome> followVerdict(Attributes holder) throws IOException {
        Optional<Attributes> verdict = holder.children(2).flatMap(data -> data.children(2));
        String chain = verdict.flatMap(found -> found.text(2)).orElse("");
        return switch (verdict.flatMap(found -> found.big32(1)).orElse(CONTINUE)) {
            case DROP -> Set.of(Outcome.DROPPED);
            case CONTINUE -> Set.of(Outcome.NEXT_RULE);
            case RETURN -> Set.of(Outcome.RETURNED);
            case JUMP -> replace(evaluateChain(chain), Outcome.RETURNED, Outcome.NEXT_RULE);
            case GO_TO -> evaluateChain(chain);
            default -> Set.of(Outcome.ACCEPTED);
        };
    }

    /// Returns the possible outcomes of an nf_tables verdict map lookup for the simulated packet. If the lookup
    /// key cannot be determined, the outcomes are acceptance and continuing with the next rule.
    private Set<Outcome> followVerdictMap(Attributes lookup, Registers registers) throws IOException {
        Optional<byte[]> key = readKey(lookup, registers);
        if (key.isEmpty()) {
            return Set.of(Outcome.ACCEPTED, Outcome.NEXT_RULE);
        }
        Optional<Attributes> element = reader.findElement(lookup.text(1).orElse(""), key.get());
        return element.isEmpty() ? Set.of(Outcome.NEXT_RULE) : followVerdict(element.get());
    }

    /// Returns the key of a set lookup from the simulated registers; empty if the key is unknown.
    private Optional<byte[]> readKey(Attributes lookup, Registers registers) throws IOException {
        return reader.keyBytes(lookup.text(1).orElse(""))
                .flatMap(length -> registers.read(intAttribute(lookup, 2), length));
    }

    /// Simulates the nf_tables expression `name`, and returns whether the packet passes always, never or maybe.
    private Match evaluateCondition(String name, Attributes data, Registers registers) throws IOException {
        return switch (name) {
            case "counter", "log" -> Match.ALWAYS;
            case "cmp" -> compare(data, registers);
            case "range" ->
                registers
                        .matchAtLeast(intAttribute(data, 1), constantOperand(data, 3))
                        .and(registers.matchAtMost(intAttribute(data, 1), constantOperand(data, 4)))
                        .invertIf(intAttribute(data, 2) == NOT_EQUAL);
            case "lookup" -> matchSet(data, registers);
            case "match" -> IptablesMatches.evaluate(data, packet.port(), conntrackState);
            default -> load(name, data, registers);
        };
    }

    /// Simulates an nf_tables `cmp` expression, which compares a register with a constant.
    private static Match compare(Attributes comparison, Registers registers) {
        int register = intAttribute(comparison, 1);
        int operator = intAttribute(comparison, 2);
        byte[] operand = constantOperand(comparison, 3);
        return switch (operator) {
            case EQUAL, NOT_EQUAL -> registers.matchEqual(register, operand).invertIf(operator == NOT_EQUAL);
            case AT_MOST, GREATER -> registers.matchAtMost(register, operand).invertIf(operator == GREATER);
            default -> registers.matchAtLeast(register, operand).invertIf(operator == LESS);
        };
    }

    /// Simulates an nf_tables set membership test; the result is "maybe" if the key is unknown.
    private Match matchSet(Attributes lookup, Registers registers) throws IOException {
        Optional<byte[]> key = readKey(lookup, registers);
        lookup.big32(3).ifPresent(registers::forgetFrom);
        boolean isInverted = intAttribute(lookup, 5) == 1;
        return key.isEmpty()
                ? Match.MAYBE
                : Match.of(reader.findElement(lookup.text(1).orElse(""), key.get())
                                .isPresent())
                        .invertIf(isInverted);
    }

    /// Simulates an expression that fills a register. An unknown expression may change any register or end the
    /// rule, and therefore yields [Match#MAYBE].
    private Match load(String name, Attributes data, Registers registers) {
        Optional<int[]> content = switch (name) {
            case "payload" ->
                Optional.of(packet.payload(intAttribute(data, 2), intAttribute(data, 3), intAttribute(data, 4)));
            case "meta" -> packet.meta(intAttribute(data, 2)).map(Registers::toCells);
            case "bitwise" ->
                data.children(4)
                        .map(_ -> registers.mask(
                                intAttribute(data, 1), constantOperand(data, 4), constantOperand(data, 5)));
            case "ct" -> intAttribute(data, 2) == CONNTRACK_STATE ? registerWord(conntrackState) : Optional.empty();
            case "fib" ->
                intAttribute(data, 2) == FIB_ADDRESS_TYPE && intAttribute(data, 3) == FIB_OF_DESTINATION
                        ? registerWord(LOCAL_ADDRESS)
                        : Optional.empty();
            default -> Optional.empty();
        };
        Optional<Integer> destination = content.flatMap(_ -> data.big32(name.equals("bitwise") ? 2 : 1));
        if (content.isEmpty() || destination.isEmpty()) {
            registers.forgetFrom(Expression.FIRST);
            return Match.MAYBE;
        }
        registers.store(destination.get(), content.get());
        return Match.ALWAYS;
    }

    /// Encodes a 32-bit number in host byte order as the content of a simulated nf_tables register.
    private static Optional<int[]> registerWord(int number) {
        return Optional.of(Registers.toCells(Expression.host32(number)));
    }

    /// Returns a big-endian 32-bit netlink attribute, or -1 if the attribute is missing.
    private static int intAttribute(Attributes data, int attribute) {
        return data.big32(attribute).orElse(-1);
    }

    /// Returns the bytes of the constant nested in a netlink attribute of an nf_tables expression.
    private static byte[] constantOperand(Attributes data, int attribute) {
        return data.children(attribute).flatMap(nested -> nested.bytes(1)).orElseThrow();
    }
}
