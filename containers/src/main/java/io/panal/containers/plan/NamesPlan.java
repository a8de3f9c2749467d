package io.panal.containers.plan;

import java.util.List;

/// A container's host name, and how it resolves other names.
///
/// @param domain empty for none
/// @param hosts lines that are added to `/etc/hosts`, `address name...`
/// @param nameservers addresses for `/etc/resolv.conf`; if empty, those of the host
/// @param searches search domains, in order; if empty, those of the host; `.` disables them
/// @param options the options of the resolver, such as `ndots:0`; if empty, those of the host
public record NamesPlan(
        String hostname,
        String domain,
        List<String> hosts,
        List<String> nameservers,
        List<String> searches,
        List<String> options) {
    public NamesPlan {
        hosts = List.copyOf(hosts);
        nameservers = List.copyOf(nameservers);
        searches = List.copyOf(searches);
        options = List.copyOf(options);
    }

    /// A host name, and the host's settings for everything else.
    public static NamesPlan of(String hostname) {
        return new NamesPlan(hostname, "", List.of(), List.of(), List.of(), List.of());
    }

    /// The host name with its domain, if it has one.
    public String fullyQualifiedName() {
        return domain.isEmpty() ? hostname : hostname + "." + domain;
    }

    /// The same names with other lines for `/etc/hosts`.
    public NamesPlan withHosts(List<String> otherHosts) {
        return new NamesPlan(hostname, domain, otherHosts, nameservers, searches, options);
    }

    /// The same names with another configuration of the resolver.
    public NamesPlan withDns(List<String> otherServers, List<String> otherSearches, List<String> otherOptions) {
        return new NamesPlan(hostname, domain, hosts, otherServers, otherSearches, otherOptions);
    }
}
