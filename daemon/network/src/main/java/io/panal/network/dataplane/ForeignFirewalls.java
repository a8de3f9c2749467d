package io.panal.network.dataplane;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.FilterChains;
import io.panal.kernel.netfilter.LegacyIptables;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.task.Deviations;
import io.panal.network.task.NamespaceCommand;
import io.panal.network.task.TableWatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds other programs' firewall chains that drop by default, and keeps a single accept rule for Panal in each
/// chain.
///
/// An accept in Panal's table cannot override a drop in another table. The rule accepts the packets that
/// [FirewallTable] has marked. The rule is placed just before the chain's default handling, in a jump target if
/// necessary, so that all of the administrator's rules take precedence.
final class ForeignFirewalls {
    /// The rule comment that identifies Panal's accept rule, even after another program has saved and restored the
    /// rules.
    static final String COMMENT = "panal: marked packets";

    /// The network namespace whose firewalls are inspected and changed.
    private final NetworkNamespace host;
    /// The netlink socket for the host's nftables.
    private final Netlink netfilter;
    /// Detects changes that other programs make to nftables.
    private final TableWatch tables;
    /// The last seen summary of the iptables-legacy tables, which are polled because the kernel sends no change
    /// notifications for these tables.
    private List<LegacyIptables.TableFingerprint> legacyTableShapes = List.of();

    /// A firewall chain of another program that drops Panal's packets.
    ///
    /// @param remedy the advice for the operator, or the error message
    /// @param hasFailed whether a change to the chain failed and should be retried
    record BlockingChain(FilterChain.Name name, Nftables.Hook hook, String remedy, boolean hasFailed) {
        /// Describes another firewall's chain that blocks Panal's traffic until the user permits an accept
        /// rule with `panal doctor --fix`.
        static BlockingChain untilPermitted(FilterChain chain) {
            return new BlockingChain(chain.name(), chain.hook(), "run `panal doctor --fix` on this node", false);
        }
    }

    /// Starts watching the host's nf_tables for changes by other programs.
    ///
    /// @param netfilter a socket for the host's nf_tables
    ForeignFirewalls(NetworkNamespace host, Netlink netfilter) throws IOException {
        this.host = host;
        this.netfilter = netfilter;
        tables = new TableWatch(netfilter, true);
    }

    /// Returns whether another program has changed an nf_tables or iptables-legacy table since the last [#reset].
    boolean hasChanged() throws IOException {
        return tables.hasChanged() || !legacyTableShapes.equals(host.enter(LegacyIptables::readFingerprints));
    }

    /// Takes the current firewall tables as the baseline against which [#hasChanged] detects changes. Called just
    /// before the tables are compared.
    void reset() throws IOException {
        boolean _ = tables.hasChanged();
        tables.reset();
        legacyTableShapes = host.enter(LegacyIptables::readFingerprints);
    }

    /// Reads all base chains at the input and forward hooks, from nf_tables and iptables-legacy.
    List<FilterChain> readChains() throws IOException {
        List<FilterChain> chains = new ArrayList<>(FilterChains.read(netfilter));
        for (LegacyIptables.TableFingerprint table : host.enter(LegacyIptables::readFingerprints)) {
            chains.addAll(LegacyIptables.chains(table.family(), runLegacyIptables(table.family(), List.of("-S"))));
        }
        return chains;
    }

    /// Returns the blocking chain with a remedy if a base chain currently drops Panal's packets, or empty
    /// otherwise.
    static Optional<BlockingChain> findBlocking(FilterChain chain) {
        boolean lacksRule = chain.dropsByDefault()
                && mayHaveRule(chain)
                && chain.rulesBeforeDefaultDrop().stream().noneMatch(ForeignFirewalls::isPanalRule);
        return findDeliberateDrop(chain)
                .or(() -> lacksRule ? Optional.of(BlockingChain.untilPermitted(chain)) : Optional.empty());
    }

    /// Finds a rule in another program's firewall chain that drops all packets, and that Panal does not override.
    /// Returns empty if an earlier rule mentions `panal`, because the administrator is then aware of the drop.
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

    /// Returns whether Panal may insert an accept rule into another program's firewall chain. A chain that ends in
    /// an explicit drop is excluded. So are jump targets in iptables-legacy, because purging Panal's package
    /// cleans only the base chains.
    private static boolean mayHaveRule(FilterChain chain) {
        return !chain.endsInExplicitDrop()
                && !(chain.name().isLegacy() && chain.defaultPath().size() > 1);
    }

    private static boolean isPanalRule(FilterChain.Rule rule) {
        return rule.text().contains(COMMENT);
    }

    /// Places Panal's accept rule just before each chain's default handling, and removes the rule everywhere else.
    ///
    /// @return the chains that still drop Panal's packets
    List<BlockingChain> reconcileAcceptRules(List<FilterChain> chains, Deviations findings) {
        Map<FilterChain.Name, FilterChain> places = new HashMap<>();
        Map<FilterChain.Name, FilterChain> all = new LinkedHashMap<>();
        List<BlockingChain> closed = new ArrayList<>();
        for (FilterChain chain : chains) {
            // A chain that has stopped dropping keeps the rule, because a reload of ufw accepts all for a moment.
            if (mayHaveRule(chain)
                    && (chain.dropsByDefault()
                            || chain.rulesBeforeDefaultDrop().stream().anyMatch(ForeignFirewalls::isPanalRule))) {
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

    /// Ensures that a chain contains Panal's accept rule exactly once at the right position, or not at all if
    /// `isDesired` is false.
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
        if (!findings.reportUnless(
                isRight, "node", "Panal's rule in " + name.displayName(), found, "before the default")) {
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

    /// Returns whether the host forwards arbitrary packets of an address family, because no forward chain drops by
    /// default.
    static boolean forwardsAll(List<FilterChain> chains, Nftables.Family family) {
        return chains.stream()
                .filter(chain -> chain.hook() == Nftables.Hook.FORWARD)
                .filter(chain -> chain.name().family() == family || chain.name().family() == Nftables.Family.INET)
                .noneMatch(FilterChain::dropsByDefault);
    }

    /// Sets the policy of the iptables `FORWARD` chain to `DROP`, as Docker does. Other programs can add accept
    /// rules to that chain, but could not override a drop in Panal's table.
    void dropForwarded(Nftables.Family family, Deviations findings) throws IOException {
        String program = family == Nftables.Family.IPV6 ? "ip6tables" : "iptables";
        if (findings.report("node", "policy of chain FORWARD of " + program, "ACCEPT", "DROP")) {
            String _ = NamespaceCommand.run(host, List.of(program, "-w", "5", "-P", "FORWARD", "DROP"));
        }
    }

    /// Deletes Panal's rules from an iptables-legacy chain, and inserts the rule at the zero-based position, if
    /// given.
    private void replaceLegacyRule(FilterChain.Name name, List<FilterChain.Rule> panalRules, Optional<Integer> position)
            throws IOException {
        String mark = "0x%1$x/0x%1$x".formatted(FirewallTable.MARK);
        List<String> rule =
                List.of("-m", "mark", "--mark", mark, "-m", "comment", "--comment", COMMENT, "-j", "ACCEPT");
        // Delete by specification, because rule numbers shift if another program inserts a rule meanwhile.
        for (int i = 0; i < panalRules.size(); i++) {
            String _ = runLegacyIptables(name.family(), concat(List.of("-D", name.chain()), rule));
        }
        if (position.isPresent()) {
            String _ = runLegacyIptables(
                    name.family(), concat(List.of("-I", name.chain(), Integer.toString(position.get() + 1)), rule));
        }
    }

    private String runLegacyIptables(Nftables.Family family, List<String> arguments) throws IOException {
        return NamespaceCommand.run(host, concat(List.of(LegacyIptables.program(family), "-w", "5"), arguments));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
