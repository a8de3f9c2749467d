package io.panal.network.task;

import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.TableContent;
import io.panal.kernel.netlink.Netlink;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Maintains an nf_tables table with fixed rules and changing set elements. A restarted daemon replaces the table
/// in a single transaction.
public final class SetTable {
    /// The netlink socket in the namespace of the nftables table.
    private final Netlink netfilter;
    /// The family and name of the maintained nftables table.
    private final TableCheck.Table table;
    /// Adds the fixed sets, chains and rules whenever the nftables table is recreated.
    private final Consumer<Nftables> rules;
    /// Detects changes that other programs make to nftables.
    private final TableWatch watch;
    /// The elements last written to the kernel; empty if the whole table must be rewritten.
    private Optional<Set<Member>> written = Optional.empty();

    /// An element of a named nf_tables set.
    ///
    /// @param key the element's key in hexadecimal
    public record Member(String set, String key) {
        /// Creates a set element whose key is the concatenation of the given fields.
        public static Member of(String set, byte[]... parts) {
            return new Member(set, HexFormat.of().formatHex(Nftables.concatenate(parts)));
        }
    }

    /// Creates a handle for a table, without changing the kernel.
    ///
    /// @param rules the callback that adds the sets, chains and rules to an empty table
    public SetTable(Netlink netfilter, TableCheck.Table table, Consumer<Nftables> rules) throws IOException {
        this.netfilter = netfilter;
        this.table = table;
        this.rules = rules;
        watch = new TableWatch(netfilter, false);
    }

    /// Returns whether another program has changed any table of the namespace since the last comparison.
    public boolean hasChanged() throws IOException {
        return written.isPresent() && watch.hasChanged();
    }

    /// Updates the sets to the desired elements, and rewrites the whole table if another program has changed the
    /// table.
    ///
    /// @param where the table's owner, for deviation reports
    public void reconcile(Set<Member> desired, String where, Deviations findings) throws IOException {
        if (written.isPresent() && findings.isDeep() && (hasChanged() || findings.isThorough())) {
            Set<Member> last = written.get();
            Optional<String> difference =
                    findings.tables().difference(netfilter, table, other -> write(other, Optional.empty(), last));
            if (difference.isPresent()
                    && findings.report(where, table.displayName(), difference.get(), TableCheck.AS_WRITTEN)) {
                written = Optional.empty();
            }
            if (findings.shouldRepair()) {
                watch.reset();
            }
        }
        if (findings.shouldRepair() && !written.equals(Optional.of(desired))) {
            Optional<Set<Member>> before = written;
            written = Optional.empty();
            try {
                write(netfilter, before, desired);
            } catch (IOException _) {
                // Another program may have removed the table or an element.
                write(netfilter, Optional.empty(), desired);
            }
            written = Optional.of(desired);
        }
    }

    /// Commits the changed set elements to nftables, or recreates the whole table if `before` is absent.
    private void write(Netlink into, Optional<Set<Member>> before, Set<Member> desired) throws IOException {
        Nftables change = new Nftables(table.family(), table.name());
        if (before.isEmpty()) {
            rules.accept(change.recreateTable());
        }
        keys(before.orElse(Set.of()), desired).forEach(change::remove);
        keys(desired, before.orElse(Set.of()))
                .forEach((set, keys) ->
                        change.add(set, keys.stream().map(Nftables.Element::of).toList()));
        change.commit(into);
    }

    /// Returns the keys of the elements that are in `all` but not in `except`, by set name.
    private static Map<String, List<byte[]>> keys(Set<Member> all, Set<Member> except) {
        return all.stream()
                .filter(member -> !except.contains(member))
                .collect(Collectors.groupingBy(
                        Member::set,
                        Collectors.mapping(member -> HexFormat.of().parseHex(member.key()), Collectors.toList())));
    }

    /// Deletes the table from the kernel, even if this daemon did not write the table.
    public void remove() throws IOException {
        written = Optional.empty();
        if (TableContent.read(netfilter, table.family(), table.name()).isPresent()) {
            new Nftables(table.family(), table.name()).removeTable().commit(netfilter);
        }
    }
}
