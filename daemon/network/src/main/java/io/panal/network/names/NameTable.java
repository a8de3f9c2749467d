package io.panal.network.names;

import io.panal.core.agent.NameScope;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostNetwork;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An immutable table of the DNS names in this node's overlay and host-local networks. [#next] creates the next
/// version.
public final class NameTable {
    private static final String IPV4_REVERSE_SUFFIX = ".in-addr.arpa";
    private static final String IPV6_REVERSE_SUFFIX = ".ip6.arpa";

    /// Matches a short service name such as `db` or `tasks.db`. Neither a full name such as `shop_db` nor an
    /// external domain name matches.
    private static final Pattern SHORT_NAME = Pattern.compile("((all-)?tasks\\.)?[^._]+");

    /// The table without networks or DNS names, used at startup.
    public static final NameTable EMPTY = new NameTable();

    /// The DNS records of each network, by network ID.
    private final Map<String, LazyZone> zones = new HashMap<>();
    /// The IDs of the networks for which this table has all DNS records.
    private final Set<String> networks = new HashSet<>();
    /// The overlays' subnets by network ID. Reverse queries for these addresses are never forwarded.
    private final Map<String, List<OverlayNetwork.Subnet>> subnets = new HashMap<>();

    /// The DNS names of a single network.
    ///
    /// @param services the names of the overlay's services
    /// @param addresses the addresses of local endpoints, by name
    /// @param names the names of local endpoints, by address
    private record Zone(
            String name,
            ServiceNames services,
            Map<String, Set<InetAddress>> addresses,
            Map<InetAddress, String> names) {
        Zone(String name, ServiceNames services) {
            this(name, services, new HashMap<>(), new HashMap<>());
        }

        /// Registers an address under a local container's case-insensitive DNS name.
        void add(String name, InetAddress address) {
            addresses
                    .computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new LinkedHashSet<>())
                    .add(address);
        }

        /// Resolves a DNS name to the addresses of visible services and local containers in this network.
        Set<InetAddress> find(String name, Predicate<NameScope> isVisible) {
            Set<InetAddress> found =
                    services.addresses(name, isVisible).collect(Collectors.toCollection(LinkedHashSet::new));
            found.addAll(addresses.getOrDefault(name, Set.of()));
            return found;
        }

        /// Removes a trailing `.NETWORK` from a queried name, if present.
        String stripNetworkSuffix(String full) {
            String suffix = "." + name.toLowerCase(Locale.ROOT);
            return full.endsWith(suffix) ? full.substring(0, full.length() - suffix.length()) : full;
        }

        /// Returns the name of the container or service with an IP address, for a reverse DNS query.
        Optional<String> nameOf(InetAddress address) {
            return Optional.ofNullable(names.get(address))
                    .or(() -> Optional.ofNullable(services.names().get(address)));
        }
    }

    /// Builds a network's zone at the first query, because networks change more often than names are queried.
    private static final class LazyZone {
        /// The service DNS records of the zone's previous version, reused for unchanged services.
        private final ServiceNames previousNames;
        /// Builds the network's DNS zone on first use. The argument is the service records of the previous
        /// version of the name table.
        private final Function<ServiceNames, Zone> factory;
        /// The network's DNS records; null until the first query.
        private @Nullable Zone zone;
        /// Creates a zone that the factory builds on demand.
        ///
        /// @param previousNames the service names of the zone's previous version, for incremental updates
        LazyZone(ServiceNames previousNames, Function<ServiceNames, Zone> factory) {
            this.previousNames = previousNames;
            this.factory = factory;
        }

        /// Returns the network's DNS records, built on the first call.
        synchronized Zone zone() {
            Zone known = zone == null ? factory.apply(previousNames) : zone;
            zone = known;
            return known;
        }

        /// Returns the network's last built index of service DNS names, which may belong to the previous
        /// version. Does not trigger the lazy build of the current DNS records.
        synchronized ServiceNames services() {
            return zone == null ? previousNames : zone.services();
        }
    }

    /// Returns a network's DNS records; empty for an unknown network or the ingress network.
    private Optional<Zone> zone(String networkId) {
        return Optional.ofNullable(zones.get(networkId)).map(LazyZone::zone);
    }

    private NameTable() {}

    /// Returns a new table for the given networks and tasks, reusing the names of unchanged services.
    ///
    /// @param overlays the overlays, whose services get names except in the ingress network
    /// @param local the tasks on this node
    public NameTable next(
            List<OverlayNetwork> overlays, List<? extends HostNetwork> hostNetworks, List<TaskPlan> local) {
        NameTable next = new NameTable();
        for (OverlayNetwork overlay : overlays) {
            next.networks.add(overlay.id());
            next.subnets.put(overlay.id(), overlay.subnets());
            if (!overlay.ingress()) {
                ServiceNames before = Optional.ofNullable(zones.get(overlay.id()))
                        .map(LazyZone::services)
                        .orElse(ServiceNames.NONE);
                next.zones.put(overlay.id(), new LazyZone(before, known -> buildZone(overlay, known, local)));
            }
        }
        for (HostNetwork network : hostNetworks) {
            next.networks.add(network.id());
            next.zones.put(network.id(), new LazyZone(ServiceNames.NONE, _ -> buildZone(network, local)));
        }
        return next;
    }

    /// Returns a copy that also serves the DNS names saved by the previous daemon, for networks that this table
    /// lacks. The saved names may be incomplete, so [#hasAll] does not count these networks as known.
    public NameTable withSavedNames(SavedDnsNames earlier) {
        NameTable next = new NameTable();
        for (SavedDnsNames.Zone old : earlier.zones()) {
            next.zones.put(
                    old.networkId(),
                    new LazyZone(ServiceNames.NONE, none -> new Zone(old.name(), none.next(old.services()))));
        }
        next.zones.putAll(zones);
        next.networks.addAll(networks);
        next.subnets.putAll(subnets);
        return next;
    }

    /// Returns whether the table has the names of all given networks. Otherwise an unresolved name may still exist
    /// in a missing network.
    public boolean hasAll(List<String> networkIds) {
        return networks.containsAll(networkIds);
    }

    /// Builds the DNS records of a host-local network from the aliases of the attached containers.
    private static Zone buildZone(HostNetwork network, List<TaskPlan> local) {
        Zone zone = new Zone(network.name(), ServiceNames.NONE);
        for (TaskPlan plan : local) {
            Optional<TaskEndpoint> endpoint = plan.endpointOn(network.id());
            for (TaskNetwork.Attachment attachment : plan.task().attachments()) {
                if (endpoint.isPresent() && attachment.networkId().equals(network.id())) {
                    add(zone, attachment.aliases(), endpoint.get());
                }
            }
        }
        return zone;
    }

    /// Adds DNS records for a container's aliases. The first alias also serves reverse queries.
    private static void add(Zone zone, List<String> aliases, TaskEndpoint endpoint) {
        for (Cidr address : endpoint.addresses()) {
            if (!address.address().isLinkLocalAddress()) {
                aliases.forEach(alias -> zone.add(alias, address.address()));
                aliases.stream().findFirst().ifPresent(first -> zone.names().put(address.address(), first));
            }
        }
    }

    /// Builds an overlay's DNS records from the services and the local tasks' aliases, and reuses unchanged
    /// records of `before`.
    private static Zone buildZone(OverlayNetwork overlay, ServiceNames before, List<TaskPlan> local) {
        Zone zone = new Zone(overlay.name(), before.next(overlay.services()));
        for (TaskPlan plan : local) {
            plan.endpointOn(overlay.id())
                    .ifPresent(endpoint -> plan.task().attachments().stream()
                            .filter(attachment -> attachment.networkId().equals(overlay.id()))
                            .flatMap(attachment -> attachment.aliases().stream())
                            .forEach(alias ->
                                    endpoint.addresses().forEach(address -> zone.add(alias, address.address()))));
        }
        return zone;
    }

    /// Resolves a name for a task on the given networks, and returns the addresses in random order.
    ///
    /// @param name the name in lower case; `name.network` selects a single network
    /// @param stack the querying task's stack, as in [TaskNetwork.Names]
    /// @return empty if no network has the name
    public Optional<List<InetAddress>> addresses(String name, List<String> networkIds, Optional<String> stack) {
        // A service's full name takes precedence over aliases, even within a deployer's own stack.
        Optional<List<InetAddress>> ofFullName = name.contains("_")
                ? resolveInFirstZone(name, networkIds, (zone, bare) -> zone.find(bare, _ -> false))
                : Optional.empty();
        return ofFullName
                .or(() -> resolveInFirstZone(name, networkIds, (zone, bare) -> zone.find(bare, visibleToStack(stack))))
                .or(() -> resolveInForeignNetwork(name, networkIds));
    }

    /// Returns a filter that lets a task resolve the stack-private DNS names of only the task's own stack. If
    /// `stack` is empty, the filter accepts all names.
    private static Predicate<NameScope> visibleToStack(Optional<String> stack) {
        return scope -> stack.map(scope.stack()::equals).orElse(true);
    }

    /// Resolves a short DNS name in a network that belongs to another stack, run by a deployer. The query must
    /// name the network, unless that network is the task's only network with DNS records.
    private Optional<List<InetAddress>> resolveInForeignNetwork(String name, List<String> networkIds) {
        long withNames = countWithNames(networkIds);
        return resolveInFirstZone(name, networkIds, (zone, bare) -> {
            boolean isMeant = (withNames == 1 || !bare.equals(name))
                    && SHORT_NAME.matcher(bare).matches();
            return isMeant ? zone.find(bare, NameScope::ownsNetwork) : Set.of();
        });
    }

    /// Returns the shuffled addresses from the first network in which the lookup succeeds.
    ///
    /// @param lookup the search within a zone, called with the full name and then without the network suffix
    private Optional<List<InetAddress>> resolveInFirstZone(
            String name, List<String> networkIds, BiFunction<Zone, String, Set<InetAddress>> lookup) {
        for (String networkId : networkIds) {
            Optional<Zone> known = zone(networkId);
            if (known.isPresent()) {
                Zone zone = known.get();
                Set<InetAddress> found = lookup.apply(zone, name);
                if (found.isEmpty() && !zone.stripNetworkSuffix(name).equals(name)) {
                    found = lookup.apply(zone, zone.stripNetworkSuffix(name));
                }
                if (!found.isEmpty()) {
                    List<InetAddress> shuffled = new ArrayList<>(found);
                    Collections.shuffle(shuffled);
                    return Optional.of(shuffled);
                }
            }
        }
        return Optional.empty();
    }

    /// Returns whether a DNS name is internal to the given networks, so that queries must not be forwarded
    /// upstream even while the name has no address. An alias with a dot is not internal, because such an alias may
    /// also be a public name.
    public boolean isReserved(String name, List<String> networkIds, Optional<String> stack) {
        Optional<InetAddress> address = parseReverseName(name);
        if (address.isPresent()) {
            return networkIds.stream()
                    .flatMap(id -> subnets.getOrDefault(id, List.of()).stream())
                    .anyMatch(subnet -> Cidr.of(subnet.cidr()).contains(address.get()));
        }
        Predicate<NameScope> isSeen =
                visibleToStack(stack).or(scope -> scope.ownsNetwork() && countWithNames(networkIds) == 1);
        return ServiceNames.TASKS_OF_SERVICE.matcher(name).matches()
                || isTaskName(name, networkIds, stack)
                || (!name.contains(".")
                        && zones(networkIds)
                                .anyMatch(zone -> zone.services()
                                        .visibleRecordSets(name, isSeen)
                                        .findAny()
                                        .isPresent()));
    }

    /// Returns whether a name denotes a slot, a task or all tasks of a service in the given networks. See
    /// [ServiceNames#isTaskName].
    boolean isTaskName(String name, List<String> networkIds, Optional<String> stack) {
        return zones(networkIds)
                .anyMatch(zone -> Stream.of(name, zone.stripNetworkSuffix(name))
                        .anyMatch(form -> zone.services().isTaskName(form, visibleToStack(stack))));
    }

    /// Returns the DNS zones of the given networks, and skips networks without a zone.
    private Stream<Zone> zones(List<String> networkIds) {
        return networkIds.stream().flatMap(id -> zone(id).stream());
    }

    /// Counts the given networks in which a DNS name could resolve. All networks count, including unknown
    /// networks, except the ingress network.
    private long countWithNames(List<String> networkIds) {
        return networkIds.stream()
                .filter(id -> zones.containsKey(id) || !networks.contains(id))
                .count();
    }

    /// Returns whether the named service has no ready task in a network. False if the network is unknown.
    ///
    /// @param name the name in lower case
    boolean lacksReadyTask(String name, String networkId, Optional<String> stack) {
        return zone(networkId)
                .filter(zone ->
                        zone.find("tasks." + name, visibleToStack(stack)).isEmpty())
                .isPresent();
    }

    /// Resolves a reverse (PTR) query to `name.network`.
    ///
    /// @param reverse a name such as `4.3.2.1.in-addr.arpa`, or 32 digits under `ip6.arpa`
    public Optional<String> nameOf(String reverse, List<String> networkIds) {
        return parseReverseName(reverse)
                .flatMap(address -> zones(networkIds)
                        .flatMap(zone -> zone.nameOf(address).map(name -> name + "." + zone.name()).stream())
                        .findFirst());
    }

    /// Extracts the IP address from an `in-addr.arpa` or `ip6.arpa` name; empty for any other name.
    private static Optional<InetAddress> parseReverseName(String reverse) {
        if (reverse.endsWith(IPV4_REVERSE_SUFFIX)) {
            List<String> digits = reverseLabels(reverse, IPV4_REVERSE_SUFFIX);
            return digits.size() == 4 ? parseAddress(String.join(".", digits)) : Optional.empty();
        }
        if (reverse.endsWith(IPV6_REVERSE_SUFFIX)) {
            String digits = String.join("", reverseLabels(reverse, IPV6_REVERSE_SUFFIX));
            return digits.length() == 32
                    ? parseAddress(String.join(":", digits.split("(?<=\\G.{4})")))
                    : Optional.empty();
        }
        return Optional.empty();
    }

    /// Returns the DNS labels that precede the suffix, in reverse order.
    private static List<String> reverseLabels(String reverse, String suffix) {
        return List.of(reverse.substring(0, reverse.length() - suffix.length()).split("\\.", -1))
                .reversed();
    }

    private static Optional<InetAddress> parseAddress(String address) {
        try {
            return Optional.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }
}
