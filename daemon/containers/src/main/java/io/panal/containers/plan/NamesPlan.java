package io.panal.containers.plan;

import java.util.List;

/// A container's host name, `/etc/hosts` entries and DNS settings.
///
/// @param domain the domain name; empty for none
/// @param hosts the lines to add to `/etc/hosts`, as `address name...`
/// @param nameservers the addresses for `/etc/resolv.conf`; empty for the host's servers
/// @param searches the search domains in order; empty for the host's domains, `.` for none
/// @param options the resolver options, such as `ndots:0`; empty for the host's options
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

    /// Creates settings with the given host name and the host's DNS configuration.
    public static NamesPlan of(String hostname) {
        return new NamesPlan(hostname, "", List.of(), List.of(), List.of(), List.of());
    }

    /// Returns the host name followed by the domain, if any.
    public String fullyQualifiedName() {
        return domain.isEmpty() ? hostname : hostname + "." + domain;
    }

    /// Returns a copy with other lines for `/etc/hosts`.
    public NamesPlan withHosts(List<String> otherHosts) {
        return new NamesPlan(hostname, domain, otherHosts, nameservers, searches, options);
    }

    /// Returns a copy with other name servers, search domains and resolver options.
    public NamesPlan withDns(List<String> otherServers, List<String> otherSearches, List<String> otherOptions) {
        return new NamesPlan(hostname, domain, hosts, otherServers, otherSearches, otherOptions);
    }
}
