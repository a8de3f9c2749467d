package io.panal.compose.stack;

import io.panal.api.reason.PlanText;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the additional DNS names of a stack's services, from `links` and `container_name`.
///
/// In Compose, a link resolves only in the container that declares the link. In a swarm, all services on the
/// network resolve the name.
final class DnsAliases {
    /// The additional DNS names of each service.
    private final Map<String, Set<String>> aliasesByService = new TreeMap<>();

    /// The service that owns each DNS name, for detecting conflicts.
    private final Map<String, String> serviceByDnsName = new TreeMap<>();

    /// Collects the aliases of all services, and warns about conflicting names and links to unknown services.
    ///
    /// @param services the services, by name
    static DnsAliases of(SequencedMap<String, ProjectPart> services) {
        var links = new DnsAliases();
        services.keySet().forEach(name -> links.serviceByDnsName.put(name, name));
        services.forEach((name, part) -> {
            part.text("container_name").ifPresent(alias -> links.add(name, alias, part, "container_name"));
            for (String text : part.texts("links")) {
                String[] pair = text.split(":", 2);
                if (services.containsKey(pair[0])) {
                    links.add(pair[0], pair[pair.length - 1], part, "links");
                } else {
                    part.warn("links", PlanText.LINK_IGNORED.format(pair[0]));
                }
            }
        });
        return links;
    }

    /// Registers a DNS alias for a service. Warns at `key` instead if another service has that name.
    private void add(String service, String alias, ProjectPart part, String key) {
        String owner = serviceByDnsName.putIfAbsent(alias, service);
        if (owner != null && !owner.equals(service)) {
            part.warn(key, PlanText.ALIAS_TAKEN.format(owner, alias));
        } else if (!alias.equals(service)) {
            aliasesByService.computeIfAbsent(service, _ -> new TreeSet<>()).add(alias);
        }
    }

    /// Returns the service's additional DNS names, from `links` and `container_name`.
    Set<String> aliasesOf(String service) {
        return aliasesByService.getOrDefault(service, Set.of());
    }
}
