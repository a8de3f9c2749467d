package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Certificate;
import io.panal.api.text.Printable;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.proxy.certificates.DnsLookups.Presence;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.xbill.DNS.Name;

/// Publishes and removes the TXT records of ACME DNS-01 challenges (RFC 8555, 8.4).
///
/// @param providers the DNS providers, by configured zone
record DnsChallenges(Map<String, DnsProvider> providers) {
    private static final System.Logger LOG = System.getLogger(DnsChallenges.class.getName());
    /// The longest wait for a challenge's TXT record to reach all name servers.
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The wait after all name servers have confirmed a record. With anycast, the CA's vantage points reach other
    /// servers at the same addresses, which may be behind (letsencrypt.org/docs/challenge-types).
    private static final Duration CONFIRMED_DELAY = Duration.ofSeconds(20);
    /// The wait if a name server could not be asked for the record.
    private static final Duration UNCONFIRMED_DELAY = Duration.ofMinutes(2);

    /// The place of a host's challenge record.
    ///
    /// @param record the record, without a value
    /// @param hidesNames whether the record keeps a wildcard record from giving the host its address
    record Placement(Certificate.TxtRecord record, boolean hidesNames) {}

    /// Creates a DNS provider for each zone in the swarm's HTTPS settings.
    static DnsChallenges of(View view) throws IOException {
        Map<String, DnsProvider> providers = new TreeMap<>();
        for (var zone : view.httpsSettings().dnsSecrets().entrySet()) {
            providers.put(zone.getKey(), DnsProvider.of(ProviderCredentials.of(zone.getValue(), view)));
        }
        return new DnsChallenges(providers);
    }

    /// Determines the name and zone of a host's challenge record. A CNAME may lead from a zone at any provider
    /// into a configured zone.
    ///
    /// @return empty if the host must use HTTP-01
    Optional<Placement> locateRecord(String host) throws IOException {
        if (providers.isEmpty()) {
            return Optional.empty();
        }
        Name name = Name.fromString("_acme-challenge." + host.replace("*.", ""), Name.root);
        DnsProvider provider = zoneOf(name)
                .map(providers::get)
                .orElse(providers.values().iterator().next());
        Name target = new DnsLookups(provider.server()).followCnames(name);
        // A wildcard CNAME, as to a dynamic address, gives way to a record of the name itself.
        Name recordName = zoneOf(target).isPresent() ? target : name;
        if (zoneOf(recordName).isEmpty() && host.startsWith("*.")) {
            throw new IOException("a wildcard needs its zone: panal route settings --dns ZONE=SECRET");
        }
        Optional<String> zone = zoneOf(recordName);
        return zone.isEmpty()
                ? Optional.empty()
                : Optional.of(avoidHiding(new Certificate.TxtRecord(recordName.toString(), "", zone.get())));
    }

    /// Moves a record to the wildcard from which its name gets its address, if there is one.
    ///
    /// A record at `_acme-challenge.shop` makes `shop` exist, so that `*` no longer applies to it or below it (RFC
    /// 4592, 2.2.2), and resolvers remember that for the zone's negative TTL. A record at `*` creates no name, and
    /// the CA gets it all the same. Cloudflare's standard name servers keep applying the wildcard.
    private Placement avoidHiding(Certificate.TxtRecord record) throws IOException {
        if (!(provider(record) instanceof Rfc2136 server)) {
            return new Placement(record, false);
        }
        var lookups = new DnsLookups(server.server());
        Name name = Name.fromString(record.name());
        Name zone = findZoneApex(record, lookups);
        Optional<Name> wildcard = lookups.findSourceWildcard(name, zone);
        if (wildcard.isEmpty() || wildcard.get().labels() == name.labels()) {
            return new Placement(record, false);
        }
        var moved = new Certificate.TxtRecord(wildcard.get().toString(), "", record.zone());
        // A CNAME allows no other record beside it.
        if (!lookups.followCnames(wildcard.get()).equals(wildcard.get())) {
            return new Placement(record, true);
        }
        try {
            // Removing a value that does not exist tests the key's rights, and changes nothing.
            server.remove(zone, new Certificate.TxtRecord(moved.name(), Certificate.Order.TEST_TOKEN, record.zone()));
            return new Placement(moved, false);
        } catch (DnsProvider.RefusedException _) {
            server.remove(zone, new Certificate.TxtRecord(record.name(), Certificate.Order.TEST_TOKEN, record.zone()));
            return new Placement(record, true);
        }
    }

    /// Returns the most specific configured DNS zone that contains the name.
    private Optional<String> zoneOf(Name name) {
        return providers.keySet().stream()
                .filter(zone -> name.subdomain(Name.fromConstantString(zone + ".")))
                .max(Comparator.comparingInt(String::length));
    }

    /// Adds a TXT record, and waits until all name servers of the zone serve the record, because the CA may query
    /// any server.
    void publish(Certificate.TxtRecord record) throws IOException, InterruptedException {
        DnsProvider provider = provider(record);
        var lookups = new DnsLookups(provider.server());
        Name zone = findZoneApex(record, lookups);
        provider.add(zone, record);
        boolean isConfirmed = awaitServers(record, lookups.serversOf(zone));
        Thread.sleep(provider.propagationDelay().orElse(isConfirmed ? CONFIRMED_DELAY : UNCONFIRMED_DELAY));
    }

    /// Waits until no address of any name server says that it lacks a record.
    ///
    /// @param servers the addresses of each name server
    /// @return whether each server has confirmed the record at one of its addresses
    static boolean awaitServers(Certificate.TxtRecord record, List<List<InetSocketAddress>> servers)
            throws IOException, InterruptedException {
        Deadline end = Deadline.after(PROPAGATION_TIMEOUT);
        boolean areAllConfirmed = !servers.isEmpty();
        for (List<InetSocketAddress> addresses : servers) {
            boolean isConfirmed = false;
            for (InetSocketAddress address : addresses) {
                isConfirmed |= awaitServer(record, address, end) == Presence.PRESENT;
            }
            areAllConfirmed &= isConfirmed;
        }
        return areAllConfirmed;
    }

    private static Presence awaitServer(Certificate.TxtRecord record, InetSocketAddress server, Deadline end)
            throws IOException, InterruptedException {
        Presence presence = DnsLookups.findRecord(server, record);
        while (presence == Presence.ABSENT) {
            if (end.isOver()) {
                throw new IOException("the name server %s still lacks the record %s after %d minutes"
                        .formatted(server.getHostString(), record.name(), PROPAGATION_TIMEOUT.toMinutes()));
            }
            Thread.sleep(POLL_INTERVAL);
            presence = DnsLookups.findRecord(server, record);
        }
        return presence;
    }

    /// Removes a TXT record, and only logs a failure. A leftover record is harmless, and must not cost the
    /// certificate.
    void remove(Certificate.TxtRecord record) throws InterruptedException {
        try {
            DnsProvider provider = provider(record);
            provider.remove(findZoneApex(record, new DnsLookups(provider.server())), record);
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not remove a TXT record name=%s reason=%s"
                            .formatted(record.name(), Printable.line(String.valueOf(failed.getMessage()))));
        }
    }

    /// Looks up the DNS zone that contains a record, because the settings may name only a subdomain of a zone.
    private static Name findZoneApex(Certificate.TxtRecord record, DnsLookups lookups) throws IOException {
        return lookups.zoneOf(Name.fromString(record.zone(), Name.root));
    }

    /// Returns the DNS provider for a record's zone, or fails if the zone is no longer configured.
    private DnsProvider provider(Certificate.TxtRecord record) throws IOException {
        return Optional.ofNullable(providers.get(record.zone()))
                .orElseThrow(() -> new IOException("the settings no longer have the zone " + record.zone()));
    }
}
