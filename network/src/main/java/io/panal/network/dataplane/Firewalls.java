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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The chains of other programs that drop by default, and Panal's one rule in each of them.
///
/// An accept in Panal's table cannot override a drop in another one. The rule accepts what [FirewallTable] has marked.
/// It stands where the chain's default begins, so every rule that an administrator wrote comes first.
final class Firewalls {
    /// Identifies the rule, also after another program has saved and loaded it.
    static final String COMMENT = "panal: marked packets";

    private final NetworkNamespace host;
    private final Netlink netfilter;
    private final TableWatch tables;
    /// The kernel does not notify of changes to the tables of iptables-legacy.
    private List<LegacyIptables.Shape> legacy = List.of();

    /// A chain that drops Panal's packets.
    ///
    /// @param failure why the rule could not be added; empty if that is not permitted
    record Closed(FilterChain.Name name, Nftables.Hook hook, Optional<String> failure) {}

    /// @param netfilter a socket for the host's nf_tables
    Firewalls(NetworkNamespace host, Netlink netfilter) throws IOException {
        this.host = host;
        this.netfilter = netfilter;
        tables = new TableWatch(netfilter, true);
    }

    /// Whether another program has changed a table since the last [#reset].
    boolean hasChanged() throws IOException {
        return tables.hasChanged() || !legacy.equals(host.enter(LegacyIptables::shapesHere));
    }

    /// Notes that the tables are about to be compared.
    void reset() throws IOException {
        boolean _ = tables.hasChanged();
        tables.reset();
        legacy = host.enter(LegacyIptables::shapesHere);
    }

    /// The chains that drop what no rule accepts.
    List<FilterChain> dropping() throws IOException {
        List<FilterChain> chains = new ArrayList<>(FilterChains.read(netfilter));
        for (LegacyIptables.Shape table : host.enter(LegacyIptables::shapesHere)) {
            chains.addAll(LegacyIptables.chains(table.family(), legacy(table.family(), List.of("-S"))));
        }
        return chains.stream().filter(FilterChain::drops).toList();
    }

    /// Whether marked packets reach the rule, whoever has added it.
    static boolean isOpen(FilterChain chain) {
        return chain.rules().stream().limit(chain.reachable()).anyMatch(Firewalls::isOwn);
    }

    private static boolean isOwn(FilterChain.Rule rule) {
        return rule.text().contains(COMMENT);
    }

    /// Makes a chain have the rule once, at its place.
    void open(FilterChain chain, Deviations findings) throws IOException {
        List<FilterChain.Rule> own =
                chain.rules().stream().filter(Firewalls::isOwn).toList();
        List<FilterChain.Rule> others =
                chain.rules().stream().filter(rule -> !isOwn(rule)).toList();
        int place = chain.beginOfDefault(others);
        boolean isRight = own.size() == 1 && chain.rules().indexOf(own.getFirst()) == place;
        String what = "Panal's rule in " + chain.name().shown();
        String found = own.isEmpty() ? "missing" : "at another place";
        if (!findings.mendsUnless(isRight, "node", what, found, "before the default")) {
            return;
        }
        FilterChain.Name name = chain.name();
        if (name.isLegacy()) {
            putLegacy(name, own, place);
            return;
        }
        Nftables change = new Nftables(name.family(), name.table());
        own.forEach(rule -> change.removeRule(name.chain(), rule.handle()));
        Optional<Long> next = others.stream().skip(place).findFirst().map(FilterChain.Rule::handle);
        Expression[] accept = Expression.all(FirewallTable.isMarked(), Expression.one(Expression.accept()));
        change.insertRule(name.chain(), next, COMMENT, accept).commit(netfilter);
    }

    private void putLegacy(FilterChain.Name name, List<FilterChain.Rule> own, int place) throws IOException {
        String mark = "0x%1$x/0x%1$x".formatted(FirewallTable.MARK);
        List<String> rule =
                List.of("-m", "mark", "--mark", mark, "-m", "comment", "--comment", COMMENT, "-j", "ACCEPT");
        // By its text, because a number means another rule if a program has inserted one meanwhile.
        for (int i = 0; i < own.size(); i++) {
            String _ = legacy(name.family(), joined(List.of("-D", name.chain()), rule));
        }
        String _ = legacy(name.family(), joined(List.of("-I", name.chain(), Integer.toString(place + 1)), rule));
    }

    private String legacy(Nftables.Family family, List<String> arguments) throws IOException {
        return FirewallCommand.run(host, joined(List.of(LegacyIptables.program(family), "-w", "5"), arguments));
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
