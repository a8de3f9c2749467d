package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.SECOND;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.isProtocol;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.port;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Field;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.names.Resolver;
import io.panal.network.plan.ServiceBackends;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// The nf_tables table `inet panal_services` in a task's namespace: it redirects the first packet of each
/// connection from a virtual address (VIP) to one of the service's tasks.
///
/// Replies come directly from that task, because only this namespace knows the translation. The rules are fixed;
/// services are elements of maps. Start at [#reconcile].
public final class ServiceTable {
    private static final byte ICMP = 1;
    private static final byte ICMP_UNREACHABLE = 3;
    private static final byte RST_ACK = 0x14;

    private static final String TABLE = "panal_services";
    /// From this number of tasks on, a chain has unused slots.
    private static final int LARGE_SERVICE_BACKENDS_MIN = 65;

    public static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.INET, TABLE);
    static final TableCheck.Table DNS_TABLE = new TableCheck.Table(Nftables.Family.IPV4, "panal_names");

    private final Netlink netlink;
    private final long seed;
    /// The existing chains, with the number of addresses that use each.
    private final Map<String, Integer> chainReferenceCounts = new HashMap<>();
    /// The tasks behind each address, in the order in which they get connections. The order survives a
    /// rewrite of the table.
    private final Map<InetAddress, List<InetAddress>> backendOrderByVip = new HashMap<>();
    private List<ServiceBackends> writtenBackends = List.of();
    private boolean isWritten;
    private boolean mayExist;

    /// @param seed different for each task, so that new tasks begin with different backends
    /// @param mayExist whether the kernel may have a table of an earlier daemon
    public ServiceTable(Netlink netlink, long seed, boolean mayExist) {
        this.mayExist = mayExist;
        this.netlink = netlink;
        this.seed = seed;
    }

    /// The differences between IPv4 and IPv6.
    private record IpFamily(String digit, int number, int offset, int bytes, Nftables.Type type, Field field) {
        static final IpFamily IPV4 =
                new IpFamily("4", Expression.FAMILY_IPV4, 16, 4, Nftables.Type.ADDRESS4, Field.DESTINATION4);
        static final IpFamily IPV6 =
                new IpFamily("6", Expression.FAMILY_IPV6, 24, 16, Nftables.Type.ADDRESS6, Field.DESTINATION6);

        static IpFamily of(InetAddress address) {
            return address instanceof Inet4Address ? IPV4 : IPV6;
        }

        /// Loads the destination address. The next part of a key goes to the register [#nextRegister].
        Expression loadDestination() {
            return Expression.load(Expression.Base.NETWORK, offset, bytes, FIRST);
        }

        int nextRegister() {
            return FIRST + bytes / 4;
        }
    }

    /// Makes the table match in one transaction.
    ///
    /// @param desired versions for the networks of the task; an address without tasks rejects connections
    /// @param differences shared by all tasks of this node
    /// @return the addresses that lead to a task now and did not before
    public Set<InetAddress> reconcile(List<ServiceBackends> desired, BackendChains.DifferenceCache differences)
            throws IOException {
        if (!isWritten
                && !mayExist
                && desired.stream().allMatch(backends -> backends.tasks().isEmpty())) {
            return Set.of();
        }
        boolean isFirst = !isWritten && !mayExist;
        Set<InetAddress> opened = new HashSet<>();
        Nftables change = new Nftables(Nftables.Family.INET, TABLE);
        if (!isWritten) {
            addRules(change.recreateTable());
            chainReferenceCounts.clear();
        }
        for (InetAddress address : ServiceBackends.changedVips(writtenBackends, desired)) {
            Optional<List<InetAddress>> old = ServiceBackends.backendsOf(writtenBackends, address);
            Optional<List<InetAddress>> now = ServiceBackends.backendsOf(desired, address);
            if (hasSameBackends(old, now, differences)) {
                continue;
            }
            List<InetAddress> previous = backendOrderByVip.getOrDefault(address, List.of());
            List<InetAddress> before = old.isEmpty() ? List.of() : previous;
            BackendChains.Order after = now.isEmpty()
                    ? new BackendChains.Order(List.of(), Set.of())
                    : BackendChains.updateOrder(previous, differences.between(old.orElse(previous), now.get()), seed);
            boolean wasEmpty = old.filter(List::isEmpty).isPresent();
            updateEmpty(change, address, wasEmpty, now.filter(List::isEmpty).isPresent());
            updateBackends(change, address, before, after);
            if (now.isEmpty()) {
                backendOrderByVip.remove(address);
            } else {
                backendOrderByVip.put(address, after.slots());
            }
            if (before.isEmpty() && !after.slots().isEmpty()) {
                opened.add(address);
            }
        }
        chainReferenceCounts.entrySet().removeIf(chain -> {
            if (chain.getValue() == 0) {
                change.removeChain(chain.getKey());
            }
            return chain.getValue() == 0;
        });
        boolean isCommitted = false;
        try {
            change.commit(netlink);
            isCommitted = true;
        } finally {
            // After a failure, the next match writes the whole table.
            isWritten = isCommitted;
            mayExist = true;
            writtenBackends = isCommitted ? desired : List.of();
        }
        // A new task has no earlier connections.
        return isFirst ? Set.of() : opened;
    }

    private static boolean hasSameBackends(
            Optional<List<InetAddress>> old, Optional<List<InetAddress>> now, BackendChains.DifferenceCache differences) {
        if (old.isEmpty() || now.isEmpty()) {
            return old.equals(now);
        }
        return differences.between(old.get(), now.get()).isEmpty();
    }

    /// The difference between the kernel's table and what this object wrote last.
    public Optional<String> difference(TableCheck check) throws IOException {
        List<ServiceBackends> services = writtenBackends;
        return isWritten
                ? check.difference(netlink, TABLE_ID, other -> {
                    ServiceTable copy = new ServiceTable(other, seed, true);
                    copy.backendOrderByVip.putAll(backendOrderByVip);
                    copy.reconcile(services, new BackendChains.DifferenceCache());
                })
                : Optional.empty();
    }
    /// Makes the next match write the whole table.
    public void invalidate() {
        isWritten = false;
        mayExist = true;
        writtenBackends = List.of();
    }

    /// Updates the set of addresses without tasks, which reject connections.
    private static void updateEmpty(Nftables change, InetAddress address, boolean before, boolean now) {
        String set = "empty" + IpFamily.of(address).digit();
        if (before && !now) {
            change.remove(set, List.of(address.getAddress()));
        } else if (now && !before) {
            change.add(set, List.of(Nftables.Element.of(address.getAddress())));
        }
    }

    /// Updates an address's slots. One task more or less of a thousand changes only one or two elements.
    private void updateBackends(
            Nftables change, InetAddress address, List<InetAddress> before, BackendChains.Order next) {
        IpFamily kind = IpFamily.of(address);
        List<InetAddress> after = next.slots();
        List<byte[]> removed = new ArrayList<>();
        List<Nftables.Element> added = new ArrayList<>();
        for (int slot :
                before.isEmpty() || after.isEmpty() ? slotIndexes(Math.max(before.size(), after.size())) : next.changed()) {
            byte[] key = Nftables.concatenate(address.getAddress(), host32(slot));
            if (slot < before.size()) {
                removed.add(key);
            }
            if (slot < after.size()) {
                added.add(new Nftables.Element(key, after.get(slot).getAddress()));
            }
        }
        updateService(change, address, before.size(), after.size());
        change.remove("backend" + kind.digit(), removed);
        change.add("backend" + kind.digit(), added);
    }

    /// Maps an address to the chain for its number of tasks.
    private void updateService(Nftables change, InetAddress address, int before, int after) {
        IpFamily kind = IpFamily.of(address);
        Optional<String> previous = chainName(address, before);
        Optional<String> next = chainName(address, after);
        if (previous.equals(next)) {
            return;
        }
        if (previous.isPresent()) {
            change.remove("service" + kind.digit(), List.of(address.getAddress()));
            chainReferenceCounts.merge(previous.get(), -1, Integer::sum);
        }
        if (next.isPresent()) {
            String chain = next.get();
            if (!chainReferenceCounts.containsKey(chain)) {
                change.chain(chain);
                // The kernel walks through the whole map for each added
                // rule that uses it, so chains are kept and shared.
                for (int choices : slotCountsPerRule(after)) {
                    change.rule(chain, balance(kind, choices));
                }
                // During a commit a packet may find its slot missing.
                // Slot 0 always exists.
                change.rule(chain, Expression.goTo(fallbackChainName(kind)));
            }
            chainReferenceCounts.merge(chain, 1, Integer::sum);
            change.goTo("service" + kind.digit(), address.getAddress(), chain);
        }
    }

    /// The number of slots that each rule of a chain chooses from.
    ///
    /// With few tasks, each has a slot, and they get connections in turn. Many tasks share the chain for
    /// the next power of two, so that one more task needs no new rules. If a rule chooses an unused slot,
    /// the next rule chooses again; the last rule chooses only from slots that are always used.
    private static List<Integer> slotCountsPerRule(int backends) {
        int slots = slotCount(backends);
        return backends < LARGE_SERVICE_BACKENDS_MIN ? List.of(slots) : List.of(slots, slots, slots, slots / 2 + 1);
    }

    private static int slotCount(int backends) {
        return backends < LARGE_SERVICE_BACKENDS_MIN ? backends : Integer.highestOneBit(backends - 1) << 1;
    }

    private static List<Integer> slotIndexes(int slots) {
        return IntStream.range(0, slots).boxed().toList();
    }

    private static Optional<String> chainName(InetAddress address, int backends) {
        return backends == 0
                ? Optional.empty()
                : Optional.of(
                        BackendChains.chainName("of" + IpFamily.of(address).digit(), slotCount(backends), address.hashCode()));
    }

    /// The chain that always chooses slot 0.
    private static String fallbackChainName(IpFamily kind) {
        return "first" + kind.digit();
    }

    private static Expression[] balance(IpFamily kind, int backends) {
        // The family is known by then, but without it `nft` does not list the destination as an address.
        return all(
                isFamily(kind.number()),
                group(
                        kind.loadDestination(),
                        Expression.nextNumber(backends, kind.nextRegister()),
                        Expression.lookUp("backend" + kind.digit(), FIRST, FIRST),
                        Expression.newDestination(kind.number(), FIRST)));
    }

    private static void addRules(Nftables table) {
        table.chain("connecting", "nat", Nftables.Hook.OUTPUT, -100);
        for (IpFamily kind : List.of(IpFamily.IPV4, IpFamily.IPV6)) {
            String digit = kind.digit();
            table.set("empty" + digit, kind.type());
            table.verdictMap("service" + digit, kind.type());
            table.map("backend" + digit, List.of(kind.field(), Field.SLOT), List.of(kind.field()));
            table.chain(fallbackChainName(kind));
            table.rule(fallbackChainName(kind), balance(kind, 1));
            Expression[] destination = all(isFamily(kind.number()), group(kind.loadDestination()));
            table.rule("connecting", all(destination, group(Expression.dispatch("service" + digit, FIRST))));
            Expression[] empty = all(destination, group(Expression.isInSet("empty" + digit, FIRST)));
            table.rule("connecting", all(empty, isProtocol(Protocol.TCP), group(Expression.resetConnection())));
            table.rule("connecting", all(empty, group(Expression.hostUnreachable())));
        }
    }

    /// Redirects DNS queries to 127.0.0.11 to the resolver's sockets.
    static void redirectDns(Netlink netlink, Resolver.Sockets sockets) throws IOException {
        Nftables table = new Nftables(DNS_TABLE.family(), DNS_TABLE.name()).recreateTable();
        table.chain("querying", "nat", Nftables.Hook.OUTPUT, -101);
        byte[] resolver = {127, 0, 0, 11};
        for (Protocol protocol : Protocol.values()) {
            int to = switch (protocol) {
                case TCP -> sockets.tcpPort();
                case UDP -> sockets.udpPort();
            };
            table.rule(
                    "querying",
                    all(
                            group(
                                    Expression.load(Expression.Base.NETWORK, 16, 4, FIRST),
                                    Expression.equal(FIRST, resolver)),
                            isProtocol(protocol),
                            group(
                                    Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST),
                                    Expression.equal(FIRST, port(53)),
                                    Expression.load(resolver, FIRST),
                                    Expression.load(port(to), SECOND),
                                    Expression.newDestination(Expression.FAMILY_IPV4, FIRST, SECOND))));
        }
        dropRefusals(table, resolver);
        table.commit(netlink);
    }

    /// While the daemon restarts, the kernel refuses queries, and a lookup would fail at once. A client that gets
    /// no answer asks again.
    private static void dropRefusals(Nftables table, byte[] resolver) {
        table.chain("refusing", "filter", Nftables.Hook.OUTPUT, 0);
        Expression[] fromResolver =
                group(Expression.load(Expression.Base.NETWORK, 12, 4, FIRST), Expression.equal(FIRST, resolver));
        Expression[] isUnreachable = group(
                Expression.load(Expression.Meta.PROTOCOL, FIRST),
                Expression.equal(FIRST, new byte[] {ICMP}),
                Expression.load(Expression.Base.TRANSPORT, 0, 1, FIRST),
                Expression.equal(FIRST, new byte[] {ICMP_UNREACHABLE}));
        // Only the reset that answers a SYN has the sequence number 0 (RFC 9293, 3.10.7.1).
        Expression[] isReset = group(
                Expression.load(Expression.Base.TRANSPORT, 13, 1, FIRST),
                Expression.equal(FIRST, new byte[] {RST_ACK}),
                Expression.load(Expression.Base.TRANSPORT, 4, 4, FIRST),
                Expression.equal(FIRST, new byte[4]));
        table.rule("refusing", all(fromResolver, isUnreachable, group(Expression.drop())));
        table.rule("refusing", all(fromResolver, isProtocol(Protocol.TCP), isReset, group(Expression.drop())));
    }
}
