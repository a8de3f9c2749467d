package io.panal.network.dataplane;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.FilterChains;
import io.panal.kernel.netfilter.LegacyIptables;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.task.Deviations;
import io.panal.network.task.TableWatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The chains of other programs that drop by default, and Panal's one rule in each of them.
///
/// An accept in Panal's table cannot override a drop in another one. The rule accepts what [FirewallTable] has marked.
/// It stands where the chain's default begins, if need be in a chain that it jumps to, so every rule that an
/// administrator wrote comes first.
final class ForeignFirewalls {
    /// Identifies the rule, also after another program has saved and loaded it.
    static final String COMMENT = "panal: marked packets";

    private final NetworkNamespace host;
    private final Netlink netfilter;
    private final TableWatch tables;
    /// The kernel does not notify of changes to the tables of iptables-legacy.
    private List<LegacyIptables.TableFingerprint> legacyTableShapes = List.of();

    /// A chain that drops Panal's packets.
    ///
    /// @param remedy what to do, or what has failed
    /// @param hasFailed whether to try again
    record BlockingChain(FilterChain.Name name, Nftables.Hook hook, String remedy, boolean hasFailed) {
        static BlockingChain untilPermitted(FilterChain chain) {
            return new BlockingChain(chain.name(), chain.hook(), "run `panal doctor --fix` on this node", false);
        }
    }

    /// @param netfilter a socket for the host's nf_tables
    ForeignFirewalls(NetworkNamespace host, Netlink netfilter) throws IOException {
        this.host = host;
        this.netfilter = netfilter;
        tables = new TableWatch(netfilter, true);
    }

    /// Whether another program has changed a table since the last [#reset].
    boolean hasChanged() throws IOException {
        return tables.hasChanged() || !legacyTableShapes.equals(host.enter(LegacyIptables::readFingerprints));
    }

    /// Notes that the tables are about to be compared.
    void reset() throws IOException {
        boolean _ = tables.hasChanged();
        tables.reset();
        legacyTableShapes = host.enter(LegacyIptables::readFingerprints);
    }

    /// All base chains at the input and forward hooks.
    List<FilterChain> readChains() throws IOException {
        List<FilterChain> chains = new ArrayList<>(FilterChains.read(netfilter));
        for (LegacyIptables.TableFingerprint table : host.enter(LegacyIptables::readFingerprints)) {
            chains.addAll(LegacyIptables.chains(table.family(), runLegacyIptables(table.family(), List.of("-S"))));
        }
        return chains;
    }

    /// Whether a chain drops Panal's packets as it is.
    static Optional<BlockingChain> findBlocking(FilterChain chain) {
        boolean lacksRule =
                chain.dropsByDefault() && mayHaveRule(chain) && chain.rulesBeforeDefaultDrop().stream().noneMatch(ForeignFirewalls::isPanalRule);
        return findDeliberateDrop(chain)
                .or(() -> lacksRule ? Optional.of(BlockingChain.untilPermitted(chain)) : Optional.empty());
    }

    /// A drop of everything that Panal does not override. An administrator whose rule names Panal before it
    /// knows that.
    private static Optional<BlockingChain> findDeliberateDrop(FilterChain chain) {
        boolean isAcknowledged = chain.rulesBeforeDefaultDrop().stream()
                .takeWhile(rule -> !rule.dropsIpv4())
                .anyMatch(rule -> rule.text().contains("panal"));
        String remedy = "Panal does not override its drop; before that, accept what shall pass in a rule with `panal`"
                + " in its comment (see \"Your own drops\" in the manual)";
        if (isAcknowledged) {
            return Optional.empty();
        }
        return chain.findChainDroppingIpv4()
                .or(() -> mayHaveRule(chain)
                        ? Optional.empty()
                        : Optional.of(chain.defaultPath().getLast()))
                .map(name -> new BlockingChain(chain.name().withChain(name), chain.hook(), remedy, false));
    }

    /// Of iptables-legacy, a purge of the package cleans only the base chains.
    private static boolean mayHaveRule(FilterChain chain) {
        return !chain.endsInExplicitDrop()
                && !(chain.name().isLegacy() && chain.defaultPath().size() > 1);
    }

    private static boolean isPanalRule(FilterChain.Rule rule) {
        return rule.text().contains(COMMENT);
    }

    /// Puts the rule where the default of each chain begins, and removes it elsewhere.
    ///
    /// @return the chains that still drop Panal's packets
    List<BlockingChain> reconcileAcceptRules(List<FilterChain> chains, Deviations findings) {
        Map<FilterChain.Name, FilterChain> places = new HashMap<>();
        Map<FilterChain.Name, FilterChain> all = new LinkedHashMap<>();
        List<BlockingChain> closed = new ArrayList<>();
        for (FilterChain chain : chains) {
            // A chain that has stopped dropping keeps the rule, because a reload of ufw accepts all for a moment.
            if (mayHaveRule(chain) && (chain.dropsByDefault() || chain.rulesBeforeDefaultDrop().stream().anyMatch(ForeignFirewalls::isPanalRule))) {
                places.put(chain.name().withChain(chain.defaultPath().getLast()), chain);
            }
            chain.selfAndJumpTargets().forEach(name -> all.put(name, chain));
            findDeliberateDrop(chain).ifPresent(closed::add);
        }
        all.keySet().removeIf(name -> name.chain().equals(FilterChain.DOCKER_USER));
        all.putAll(places);
        all.forEach((name, chain) -> {
            try {
                reconcileAcceptRule(chain, name, places.containsKey(name), findings);
            } catch (IOException failed) {
                closed.add(new BlockingChain(
                        name, chain.hook(), "could not change Panal's rule in it: " + failed.getMessage(), true));
            }
        });
        return closed;
    }

    /// Makes a chain have the rule once, at its place, or not at all.
    private void reconcileAcceptRule(FilterChain base, FilterChain.Name name, boolean isDesired, Deviations findings)
            throws IOException {
        List<FilterChain.Rule> rules = base.rules(name.chain());
        List<FilterChain.Rule> panalRules =
                rules.stream().filter(ForeignFirewalls::isPanalRule).toList();
        List<FilterChain.Rule> others =
                rules.stream().filter(rule -> !isPanalRule(rule)).toList();
        Optional<Integer> place = isDesired ? Optional.of(base.indexOfDefaultRules(others)) : Optional.empty();
        boolean isRight = panalRules.size() <= 1
                && panalRules.stream().findFirst().map(rules::indexOf).equals(place);
        String found = panalRules.isEmpty() ? "missing" : "at another place";
        if (!findings.reportUnless(isRight, "node", "Panal's rule in " + name.displayName(), found, "before the default")) {
            return;
        }
        if (name.isLegacy()) {
            replaceLegacyRule(name, panalRules, place);
            return;
        }
        Nftables change = new Nftables(name.family(), name.table());
        panalRules.forEach(rule -> change.removeRule(name.chain(), rule.handle()));
        place.ifPresent(at -> {
            Optional<Long> next = others.stream().skip(at).findFirst().map(FilterChain.Rule::handle);
            Expression[] accept = Expression.all(FirewallTable.isMarked(), Expression.group(Expression.accept()));
            change.insertRule(name.chain(), next, COMMENT, accept);
        });
        change.commit(netfilter);
    }

    /// Whether no chain drops the packets of a family that strangers ask this host to forward.
    static boolean forwardsAll(List<FilterChain> chains, Nftables.Family family) {
        return chains.stream()
                .filter(chain -> chain.hook() == Nftables.Hook.FORWARD)
                .filter(chain -> chain.name().family() == family || chain.name().family() == Nftables.Family.INET)
                .noneMatch(FilterChain::dropsByDefault);
    }

    /// Sets the policy that Docker sets. Other programs add their accepts to that chain; they could not override a
    /// drop in Panal's table.
    void dropForwarded(Nftables.Family family, Deviations findings) throws IOException {
        String program = family == Nftables.Family.IPV6 ? "ip6tables" : "iptables";
        if (findings.report("node", "policy of chain FORWARD of " + program, "ACCEPT", "DROP")) {
            String _ = FirewallCommand.run(host, List.of(program, "-w", "5", "-P", "FORWARD", "DROP"));
        }
    }

    private void replaceLegacyRule(FilterChain.Name name, List<FilterChain.Rule> panalRules, Optional<Integer> position)
            throws IOException {
        String mark = "0x%1$x/0x%1$x".formatted(FirewallTable.MARK);
        List<String> rule =
                List.of("-m", "mark", "--mark", mark, "-m", "comment", "--comment", COMMENT, "-j", "ACCEPT");
        // By its text, because a number means another rule if a program has inserted one meanwhile.
        for (int i = 0; i < panalRules.size(); i++) {
            String _ = runLegacyIptables(name.family(), concat(List.of("-D", name.chain()), rule));
        }
        if (position.isPresent()) {
            String _ =
                    runLegacyIptables(name.family(), concat(List.of("-I", name.chain(), Integer.toString(position.get() + 1)), rule));
        }
    }

    private String runLegacyIptables(Nftables.Family family, List<String> arguments) throws IOException {
        return FirewallCommand.run(host, concat(List.of(LegacyIptables.program(family), "-w", "5"), arguments));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
