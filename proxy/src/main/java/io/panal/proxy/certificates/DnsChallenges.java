package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.model.Certificate;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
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
    /// @return a record without a value; empty if the host must use HTTP-01
    Optional<Certificate.TxtRecord> locateRecord(String host) throws IOException {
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
        return zoneOf(recordName).map(zone -> new Certificate.TxtRecord(recordName.toString(), "", zone));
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
        Deadline end = Deadline.after(PROPAGATION_TIMEOUT);
        for (InetSocketAddress server : lookups.serversOf(zone)) {
            while (DnsLookups.lacksRecord(server, record)) {
                if (end.isOver()) {
                    throw new IOException("the name server %s still lacks the record %s after %d minutes"
                            .formatted(server.getHostString(), record.name(), PROPAGATION_TIMEOUT.toMinutes()));
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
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
