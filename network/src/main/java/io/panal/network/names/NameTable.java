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

/// The names in the cluster's networks and in this host's own ones. It does not change; [#next] creates the next
/// version.
public final class NameTable {
    private static final String IPV4_REVERSE_SUFFIX = ".in-addr.arpa";
    private static final String IPV6_REVERSE_SUFFIX = ".ip6.arpa";

    /// Neither the full name of a stack's service nor a name outside the swarm looks like this.
    private static final Pattern SHORT_NAME = Pattern.compile("((all-)?tasks\\.)?[^._]+");

    public static final NameTable EMPTY = new NameTable();

    private final Map<String, LazyZone> zones = new HashMap<>();
    private final Set<String> networks = new HashSet<>();
    private final Map<String, List<OverlayNetwork.Subnet>> subnets = new HashMap<>();

    /// @param services names of an overlay's services
    /// @param addresses the addresses by name, of endpoints on this node
    /// @param names the names, by address, of endpoints on this node
    private record Zone(
            String name,
            ServiceNames services,
            Map<String, Set<InetAddress>> addresses,
            Map<InetAddress, String> names) {
        Zone(String name, ServiceNames services) {
            this(name, services, new HashMap<>(), new HashMap<>());
        }

        void add(String name, InetAddress address) {
            addresses
                    .computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new LinkedHashSet<>())
                    .add(address);
        }

        Set<InetAddress> find(String name, Predicate<NameScope> isVisible) {
            Set<InetAddress> found =
                    services.addresses(name, isVisible).collect(Collectors.toCollection(LinkedHashSet::new));
            found.addAll(addresses.getOrDefault(name, Set.of()));
            return found;
        }

        /// The name without that of this network at its end.
        String stripNetworkSuffix(String full) {
            String suffix = "." + name.toLowerCase(Locale.ROOT);
            return full.endsWith(suffix) ? full.substring(0, full.length() - suffix.length()) : full;
        }

        Optional<String> nameOf(InetAddress address) {
            return Optional.ofNullable(names.get(address))
                    .or(() -> Optional.ofNullable(services.names().get(address)));
        }
    }

    /// A zone that is created when somebody asks for a name, because networks change more often than names are
    /// asked for.
    private static final class LazyZone {
        private final ServiceNames previousNames;
        private final Function<ServiceNames, Zone> factory;
        private @Nullable Zone zone;
        /// @param previousNames names of the zone's previous version
        LazyZone(ServiceNames previousNames, Function<ServiceNames, Zone> factory) {
            this.previousNames = previousNames;
            this.factory = factory;
        }

        synchronized Zone zone() {
            Zone known = zone == null ? factory.apply(previousNames) : zone;
            zone = known;
            return known;
        }

        synchronized ServiceNames services() {
            return zone == null ? previousNames : zone.services();
        }
    }

    private Optional<Zone> zone(String networkId) {
        return Optional.ofNullable(zones.get(networkId)).map(LazyZone::zone);
    }

    private NameTable() {}

    /// Creates the next version.
    ///
    /// @param overlays their services have names, except in the ingress network
    /// @param local the tasks of this node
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

    /// Adds an earlier daemon's names. They may be incomplete, so their networks do not count for [#hasAll].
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

    /// Whether the table contains all these networks. Otherwise a missing name may belong to one of them.
    public boolean hasAll(List<String> networkIds) {
        return networks.containsAll(networkIds);
    }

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

    private static void add(Zone zone, List<String> aliases, TaskEndpoint endpoint) {
        for (Cidr address : endpoint.addresses()) {
            if (!address.address().isLinkLocalAddress()) {
                aliases.forEach(alias -> zone.add(alias, address.address()));
                aliases.stream().findFirst().ifPresent(first -> zone.names().put(address.address(), first));
            }
        }
    }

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

    /// The addresses of a name for a task on these networks, in random order.
    ///
    /// @param name the name in lower case; `name.network` chooses one network
    /// @param stack the task's stack, as in [TaskNetwork.Names]
    /// @return empty if none of the networks has the name
    public Optional<List<InetAddress>> addresses(String name, List<String> networkIds, Optional<String> stack) {
        // Even within a deployer's stack, no alias takes a share of another service's full name.
        Optional<List<InetAddress>> ofFullName = name.contains("_")
                ? resolveInFirstZone(name, networkIds, (zone, bare) -> zone.find(bare, _ -> false))
                : Optional.empty();
        return ofFullName
                .or(() -> resolveInFirstZone(name, networkIds, (zone, bare) -> zone.find(bare, visibleToStack(stack))))
                .or(() -> resolveInForeignNetwork(name, networkIds));
    }

    private static Predicate<NameScope> visibleToStack(Optional<String> stack) {
        return scope -> stack.map(scope.stack()::equals).orElse(true);
    }

    /// A visitor of a deployer's network gets its short names only where it can mean no other network: it has
    /// none, or it names this one.
    private Optional<List<InetAddress>> resolveInForeignNetwork(String name, List<String> networkIds) {
        long withNames = countWithNames(networkIds);
        return resolveInFirstZone(name, networkIds, (zone, bare) -> {
            boolean isMeant = (withNames == 1 || !bare.equals(name))
                    && SHORT_NAME.matcher(bare).matches();
            return isMeant ? zone.find(bare, NameScope::ownsNetwork) : Set.of();
        });
    }

    /// @param lookup gets the name, and then the name without that of the zone's network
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

    /// Whether a name belongs to these networks even without an address, so that no other server is asked for it.
    /// An alias with a dot does not: it may be a public name too.
    public boolean isReserved(String name, List<String> networkIds, Optional<String> stack) {
        Optional<InetAddress> address = parseReverseName(name);
        if (address.isPresent()) {
            return networkIds.stream()
                    .flatMap(id -> subnets.getOrDefault(id, List.of()).stream())
                    .anyMatch(subnet -> Cidr.of(subnet.cidr()).contains(address.get()));
        }
        Predicate<NameScope> isSeen = visibleToStack(stack).or(scope -> scope.ownsNetwork() && countWithNames(networkIds) == 1);
        return ServiceNames.TASKS_OF_SERVICE.matcher(name).matches()
                || isTaskName(name, networkIds, stack)
                || (!name.contains(".")
                        && zones(networkIds)
                                .anyMatch(zone -> zone.services()
                                        .visibleRecordSets(name, isSeen)
                                        .findAny()
                                        .isPresent()));
    }

    /// See [ServiceNames#isTaskName].
    boolean isTaskName(String name, List<String> networkIds, Optional<String> stack) {
        return zones(networkIds)
                .anyMatch(zone -> Stream.of(name, zone.stripNetworkSuffix(name))
                        .anyMatch(form -> zone.services().isTaskName(form, visibleToStack(stack))));
    }

    private Stream<Zone> zones(List<String> networkIds) {
        return networkIds.stream().flatMap(id -> zone(id).stream());
    }

    /// Of the known networks, only the ingress network has no zone.
    private long countWithNames(List<String> networkIds) {
        return networkIds.stream()
                .filter(id -> zones.containsKey(id) || !networks.contains(id))
                .count();
    }

    /// Whether a network is known, and no ready task in it has this name of a service.
    ///
    /// @param name the name in lower case
    boolean lacksReadyTask(String name, String networkId, Optional<String> stack) {
        return zone(networkId)
                .filter(zone -> zone.find("tasks." + name, visibleToStack(stack)).isEmpty())
                .isPresent();
    }

    /// The name of an address, which is given as `4.3.2.1.in-addr.arpa`, or with 32 digits in `ip6.arpa`.
    public Optional<String> nameOf(String reverse, List<String> networkIds) {
        return parseReverseName(reverse)
                .flatMap(address -> zones(networkIds)
                        .flatMap(zone -> zone.nameOf(address).map(name -> name + "." + zone.name()).stream())
                        .findFirst());
    }

    private static Optional<InetAddress> parseReverseName(String reverse) {
        if (reverse.endsWith(IPV4_REVERSE_SUFFIX)) {
            List<String> digits = reverseLabels(reverse, IPV4_REVERSE_SUFFIX);
            return digits.size() == 4 ? parseAddress(String.join(".", digits)) : Optional.empty();
        }
        if (reverse.endsWith(IPV6_REVERSE_SUFFIX)) {
            String digits = String.join("", reverseLabels(reverse, IPV6_REVERSE_SUFFIX));
            return digits.length() == 32 ? parseAddress(String.join(":", digits.split("(?<=\\G.{4})"))) : Optional.empty();
        }
        return Optional.empty();
    }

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
