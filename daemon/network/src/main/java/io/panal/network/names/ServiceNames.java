package io.panal.network.names;

import io.panal.core.agent.NameScope;
import io.panal.core.agent.NetworkOrders;
import io.panal.network.plan.OverlayNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// An immutable index of the DNS names of an overlay's services and tasks. [#next] creates the next version from
/// the changed services only, because there may be thousands.
///
/// @param services all services of this version
/// @param recordSets the addresses of each service that has a name, by lower-case name
/// @param names the name for reverse queries, by address
record ServiceNames(
        List<OverlayNetwork.Service> services,
        PMap<String, List<RecordSet>> recordSets,
        PMap<InetAddress, String> names) {
    /// The DNS index of a network without services.
    static final ServiceNames NONE = new ServiceNames(List.of(), HashTreePMap.empty(), HashTreePMap.empty());
    /// Matches `tasks.NAME` and `all-tasks.NAME`, which always belong to the cluster. Does not match
    /// `tasks.example.org`, which may exist externally.
    static final Pattern TASKS_OF_SERVICE = Pattern.compile("(all-)?tasks\\.[^.]+");
    /// Matches a task name, `SERVICE.SLOT.ID` or for a global service `SERVICE.NODE.ID`. The ID is optional.
    private static final Pattern TASK = Pattern.compile("([^.]+)\\.([0-9]+|[0-9a-z]{25})(\\.[0-9a-z]{25})?");

    /// The addresses that a service contributes to a DNS name; none while no task has the name.
    ///
    /// @param scope the visibility restriction, present if the name is a deployer's alias or host name
    record RecordSet(OverlayNetwork.Service service, Set<InetAddress> addresses, Optional<NameScope> scope) {}

    /// Returns the index for a new list of services, processing only the services that changed.
    ServiceNames next(List<OverlayNetwork.Service> next) {
        ListChange<OverlayNetwork.Service> change = ListChange.between(services, next);
        PMap<String, List<RecordSet>> nextRecordSets = recordSets;
        PMap<InetAddress, String> nextNames = names;
        for (OverlayNetwork.Service removed : change.removed()) {
            for (String name : addressesByName(removed).keySet()) {
                List<RecordSet> others = nextRecordSets.getOrDefault(name, List.of()).stream()
                        .filter(recordSet -> !recordSet.service().equals(removed))
                        .toList();
                nextRecordSets = others.isEmpty() ? nextRecordSets.minus(name) : nextRecordSets.plus(name, others);
            }
            nextNames = nextNames.minusAll(nameByAddress(removed).keySet());
        }
        for (OverlayNetwork.Service added : change.added()) {
            Set<String> unique = added.scope().isEmpty() ? Set.of() : uniqueNames(added);
            for (var entry : addressesByName(added).entrySet()) {
                Optional<NameScope> scope = unique.contains(entry.getKey()) ? Optional.empty() : added.scope();
                List<RecordSet> others = nextRecordSets.getOrDefault(entry.getKey(), List.of());
                List<RecordSet> all = Stream.concat(
                                others.stream(), Stream.of(new RecordSet(added, entry.getValue(), scope)))
                        .toList();
                nextRecordSets = nextRecordSets.plus(entry.getKey(), all);
            }
            nextNames = nextNames.plusAll(nameByAddress(added));
        }
        return new ServiceNames(next, nextRecordSets, nextNames);
    }

    /// Returns the addresses of all visible services and tasks that have a name.
    ///
    /// @param name the name in lower case
    /// @param isVisible the filter for the stack-scoped aliases and host names of deployers
    Stream<InetAddress> addresses(String name, Predicate<NameScope> isVisible) {
        return visibleRecordSets(name, isVisible).flatMap(recordSet -> recordSet.addresses().stream());
    }

    /// Returns whether a DNS name refers to a service's tasks: one task, one replica slot, or all tasks. The name
    /// need not currently have an address.
    boolean isTaskName(String name, Predicate<NameScope> isVisible) {
        Matcher task = TASK.matcher(name);
        return (task.matches()
                        && visibleRecordSets(task.group(1), isVisible).findAny().isPresent())
                || visibleRecordSets(name, isVisible)
                        .anyMatch(recordSet -> TASKS_OF_SERVICE.matcher(name).matches()
                                || recordSet.service().slotNames().stream().anyMatch(name::equalsIgnoreCase));
    }

    /// Returns each service's DNS records for a name, except aliases hidden from the querying stack.
    Stream<RecordSet> visibleRecordSets(String name, Predicate<NameScope> isVisible) {
        return recordSets.getOrDefault(name, List.of()).stream()
                .filter(recordSet -> recordSet.scope().stream().allMatch(isVisible));
    }

    /// Returns the full DNS names of a service and the service's tasks. These names need no protection against
    /// clashes between stacks, because the leader has validated that the names belong to the service's stack.
    private static Set<String> uniqueNames(OverlayNetwork.Service service) {
        // A task that is not ready comes as a service with the name `SERVICE.SLOT.ID`.
        String ofService = service.name().split("\\.", 2)[0];
        return Stream.concat(
                        Stream.of(service.name(), "tasks." + service.name(), NetworkOrders.ALL_TASKS + ofService),
                        service.backends().stream()
                                .flatMap(backend -> backend.names().stream().limit(1)))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /// Builds all DNS records of a service: the name, the aliases, `tasks.NAME` and the individual tasks' names.
    private static Map<String, Set<InetAddress>> addressesByName(OverlayNetwork.Service service) {
        Map<String, Set<InetAddress>> result = new HashMap<>();
        List<InetAddress> tasks = service.backends().stream()
                .map(backend -> InetAddress.ofLiteral(backend.ip()))
                .toList();
        List<InetAddress> addresses = service.vips().isEmpty()
                ? tasks
                : service.vips().stream().map(InetAddress::ofLiteral).toList();
        List<String> names = new ArrayList<>(service.aliases());
        names.add(service.name());
        for (String name : names) {
            add(result, name, addresses);
            add(result, "tasks." + name, tasks);
            add(result, NetworkOrders.ALL_TASKS + name, tasks);
        }
        service.slotNames().forEach(name -> add(result, name, List.of()));
        for (OverlayNetwork.Backend backend : service.backends()) {
            backend.names().forEach(name -> add(result, name, List.of(InetAddress.ofLiteral(backend.ip()))));
        }
        return result;
    }

    /// Adds addresses to `result` under a DNS name in lower case.
    private static void add(Map<String, Set<InetAddress>> result, String name, List<InetAddress> addresses) {
        result.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new LinkedHashSet<>())
                .addAll(addresses);
    }

    /// Builds the reverse DNS records for a service's virtual IPs and tasks.
    private static Map<InetAddress, String> nameByAddress(OverlayNetwork.Service service) {
        Map<InetAddress, String> names = new HashMap<>();
        service.vips().forEach(vip -> names.put(InetAddress.ofLiteral(vip), service.name()));
        for (OverlayNetwork.Backend backend : service.backends()) {
            backend.names().stream()
                    .findFirst()
                    .ifPresent(name -> names.put(InetAddress.ofLiteral(backend.ip()), name));
        }
        return names;
    }
}
