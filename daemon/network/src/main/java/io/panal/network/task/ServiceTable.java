package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.SECOND;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.isProtocol;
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

/// Load-balances a task's connections to services, through the nf_tables table `inet panal_services` in the task's
/// namespace. The first packet of each connection is redirected from the virtual IP (VIP) to a backend task.
///
/// Replies come directly from the backend, because the translation exists only in this namespace. The rules are
/// fixed, and services are map elements. Start at [#reconcile].
public final class ServiceTable {
    /// The IP protocol number of ICMP.
    private static final byte ICMP = 1;
    /// The ICMP message type "destination unreachable".
    private static final byte ICMP_UNREACHABLE = 3;
    /// The TCP flag byte with which the kernel refuses a connection.
    private static final byte RST_ACK = 0x14;

    /// The name of the nftables table that load-balances a task's connections to services.
    private static final String TABLE = "panal_services";
    /// The minimum number of backends of a large service. The size of a large service's load-balancing map is
    /// rounded up to a power of two, so that adding a task rarely needs new rules.
    private static final int LARGE_SERVICE_BACKENDS_MIN = 65;

    /// Identifies the nftables table that load-balances a task's connections to services.
    public static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.INET, TABLE);
    /// The nftables table that redirects a task's DNS queries to the embedded resolver.
    static final TableCheck.Table DNS_TABLE = new TableCheck.Table(Nftables.Family.IPV4, "panal_names");

    /// The netfilter socket in the task's network namespace.
    private final Netlink netlink;
    /// The per-task seed for shuffling backends, so that tasks do not all start with the same backend.
    private final long seed;
    /// The number of VIPs that use each existing load-balancing chain, by chain name.
    private final Map<String, Integer> chainReferenceCounts = new HashMap<>();
    /// The backends of each VIP in round-robin order. The order survives a rewrite of the table.
    private final Map<InetAddress, List<InetAddress>> backendOrderByVip = new HashMap<>();
    /// The service VIPs and backends last written to nftables, with one snapshot for each network.
    private List<ServiceBackends> writtenBackends = List.of();
    /// Indicates that the kernel's table matches the cached state, so that incremental updates are possible.
    private boolean isWritten;
    /// Records whether the kernel may already have a version of this table.
    private boolean mayExist;

    /// Creates a handle for a task's table, without changing the kernel.
    ///
    /// @param seed a value that differs per task, so that new tasks start with different backends
    /// @param mayExist whether the kernel may have a previous daemon's table
    public ServiceTable(Netlink netlink, long seed, boolean mayExist) {
        this.mayExist = mayExist;
        this.netlink = netlink;
        this.seed = seed;
    }

    /// The nf_tables parameters that differ between IPv4 and IPv6.
    ///
    /// @param digit the suffix of set and map names
    /// @param number the netfilter family constant
    /// @param offset the offset of the destination address in the IP header
    /// @param bytes the length of an address
    private record IpFamily(String digit, int number, int offset, int bytes, Nftables.Type type, Field field) {
        /// The header offsets and nftables types for IPv4 rules.
        static final IpFamily IPV4 =
                new IpFamily("4", Expression.FAMILY_IPV4, 16, 4, Nftables.Type.ADDRESS4, Field.DESTINATION4);
        /// The header offsets and nftables types for IPv6 rules.
        static final IpFamily IPV6 =
                new IpFamily("6", Expression.FAMILY_IPV6, 24, 16, Nftables.Type.ADDRESS6, Field.DESTINATION6);

        static IpFamily of(InetAddress address) {
            return address instanceof Inet4Address ? IPV4 : IPV6;
        }

        /// Returns the expression that loads a packet's destination address. The next part of a key belongs in
        /// the register [#nextRegister].
        Expression loadDestination() {
            return Expression.load(Expression.Base.NETWORK, offset, bytes, FIRST);
        }

        /// Returns the first free nftables register after a loaded IP address.
        int nextRegister() {
            return FIRST + bytes / 4;
        }
    }

    /// Updates the VIPs and backends in the task's table in a single transaction.
    ///
    /// @param desired a snapshot for each of the task's networks; a VIP without backends rejects connections
    /// @param differences the cache shared by all tasks of this node
    /// @return the VIPs that now have a backend and previously had none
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
            // After a failure, the next call rewrites the whole table.
            isWritten = isCommitted;
            mayExist = true;
            writtenBackends = isCommitted ? desired : List.of();
        }
        // A new task has no earlier connections.
        return isFirst ? Set.of() : opened;
    }

    /// Returns whether a VIP has the same task addresses as before, in any order. An empty optional means that the
    /// VIP does not exist.
    private static boolean hasSameBackends(
            Optional<List<InetAddress>> old,
            Optional<List<InetAddress>> now,
            BackendChains.DifferenceCache differences) {
        if (old.isEmpty() || now.isEmpty()) {
            return old.equals(now);
        }
        return differences.between(old.get(), now.get()).isEmpty();
    }

    /// Describes how the kernel's table differs from the last written content, or returns empty if there is no
    /// difference.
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
    /// Discards the cached table state, so that the next [#reconcile] rewrites the whole table.
    public void invalidate() {
        isWritten = false;
        mayExist = true;
        writtenBackends = List.of();
    }

    /// Adds a VIP to, or removes a VIP from, the set of VIPs that have no backends and reject connections.
    private static void updateEmpty(Nftables change, InetAddress address, boolean before, boolean now) {
        String set = "empty" + IpFamily.of(address).digit();
        if (before && !now) {
            change.remove(set, List.of(address.getAddress()));
        } else if (now && !before) {
            change.add(set, List.of(Nftables.Element.of(address.getAddress())));
        }
    }

    /// Updates the nftables map that load-balances a virtual IP across backend tasks. Adding or removing a task
    /// changes at most two map elements, even among a thousand tasks.
    private void updateBackends(
            Nftables change, InetAddress address, List<InetAddress> before, BackendChains.Order next) {
        IpFamily kind = IpFamily.of(address);
        List<InetAddress> after = next.slots();
        List<byte[]> removed = new ArrayList<>();
        List<Nftables.Element> added = new ArrayList<>();
        for (int slot : before.isEmpty() || after.isEmpty()
                ? slotIndexes(Math.max(before.size(), after.size()))
                : next.changed()) {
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

    /// Points a VIP to the load-balancing chain for the new number of backends, creating the chain if needed.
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

    /// Returns the number of backend positions (slots) among which each rule of a load-balancing chain chooses.
    ///
    /// A small service has one rule, which chooses round-robin among one slot per task. For large services, the
    /// slot count is rounded up to a power of two and the chain is shared, so that an additional task needs no new
    /// rules. If a rule chooses an unused slot, the next rule chooses again. The last rule chooses only among
    /// slots that are always used.
    private static List<Integer> slotCountsPerRule(int backends) {
        int slots = slotCount(backends);
        return backends < LARGE_SERVICE_BACKENDS_MIN ? List.of(slots) : List.of(slots, slots, slots, slots / 2 + 1);
    }

    /// Returns the modulus of the round-robin counter that picks a service's backend. The modulus is the number of
    /// backends. With more than 64 backends, that number is rounded up to a power of two.
    private static int slotCount(int backends) {
        return backends < LARGE_SERVICE_BACKENDS_MIN ? backends : Integer.highestOneBit(backends - 1) << 1;
    }

    /// Returns the round-robin positions from 0 to `slots - 1`.
    private static List<Integer> slotIndexes(int slots) {
        return IntStream.range(0, slots).boxed().toList();
    }

    /// Returns the name of the nftables chain that load-balances a VIP; empty without backends.
    private static Optional<String> chainName(InetAddress address, int backends) {
        return backends == 0
                ? Optional.empty()
                : Optional.of(BackendChains.chainName(
                        "of" + IpFamily.of(address).digit(), slotCount(backends), address.hashCode()));
    }

    /// Returns the name of the load balancer's fallback nftables chain, which always sends a connection to the
    /// service's first backend.
    private static String fallbackChainName(IpFamily kind) {
        return "first" + kind.digit();
    }

    /// Returns the DNAT rule that distributes connections to a service's virtual IP round-robin over the backend
    /// tasks.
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

    /// Adds the fixed maps and rules that redirect connections from service VIPs to tasks, and reject VIPs without
    /// tasks.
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

    /// Writes the table that redirects a task's DNS queries from 127.0.0.11:53 to the resolver's sockets.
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

    /// Adds rules that drop the ICMP errors and TCP resets with which the kernel rejects DNS queries during a
    /// daemon restart. A rejected lookup would fail immediately, whereas a client without a response retries.
    private static void dropRefusals(Nftables table, byte[] resolver) {
        table.chain("refusing", "filter", Nftables.Hook.OUTPUT, 0);
        Expression[] fromResolver =
                group(Expression.load(Expression.Base.NETWORK, 12, 4, FIRST), Expression.equal(FIRST, resolver));
        Expression[] isUnreachable = group(
                Expression.load(Expression.Meta.PROTOCOL, FIRST),
                Expression.equal(FIRST, new byte[] {ICMP}),
                Expression.load(Expression.Base.TRANSPORT, 0, 1, FIRST),
                Expression.equal(FIRST, new byte[] {ICMP_UNREACHABLE}));
        // Only a reset sent in response to a SYN has the sequence number 0 (RFC 9293, 3.10.7.1).
        Expression[] isReset = group(
                Expression.load(Expression.Base.TRANSPORT, 13, 1, FIRST),
                Expression.equal(FIRST, new byte[] {RST_ACK}),
                Expression.load(Expression.Base.TRANSPORT, 4, 4, FIRST),
                Expression.equal(FIRST, new byte[4]));
        table.rule("refusing", all(fromResolver, isUnreachable, group(Expression.drop())));
        table.rule("refusing", all(fromResolver, isProtocol(Protocol.TCP), isReset, group(Expression.drop())));
    }
}
