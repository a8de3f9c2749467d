package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/// Performs the DNS queries that a DNS-01 challenge needs.
///
/// @param first the name server to query before the host's resolvers, see [DnsProvider#server]
record DnsLookups(Optional<InetSocketAddress> first) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int CNAME_CHAIN_MAX = 8;

    /// What a name server says about a record.
    enum Presence {
        /// The server has the record.
        PRESENT,
        /// The server is authoritative, and lacks the record.
        ABSENT,
        /// The server is silent, or the response is not authoritative, as from a router that intercepts port 53.
        UNKNOWN
    }

    /// Creates a DNS client for a single name server, with a timeout of three seconds.
    static Resolver resolver(InetSocketAddress server) throws IOException {
        var resolver = new SimpleResolver(resolveAddress(server));
        resolver.setTimeout(TIMEOUT);
        return resolver;
    }

    private static InetSocketAddress resolveAddress(InetSocketAddress server) throws IOException {
        return server.isUnresolved()
                ? new InetSocketAddress(InetAddress.getByName(server.getHostString()), server.getPort())
                : server;
    }

    /// Sends a DNS message and returns the response; empty on a timeout or network error.
    static Optional<Message> send(Resolver resolver, Message question) {
        try {
            return Optional.of(resolver.send(question));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Queries one resolver for a record type. Returns empty if the server does not respond, fails, or only refers
    /// to another server.
    private static Optional<Message> query(Resolver resolver, Name name, int type) {
        return send(resolver, Message.newQuery(org.xbill.DNS.Record.newRecord(name, type, DClass.IN)))
                .filter(response -> response.getRcode() == Rcode.NOERROR || response.getRcode() == Rcode.NXDOMAIN)
                .filter(response -> response.getHeader().getFlag(Flags.AA)
                        || response.getHeader().getFlag(Flags.RA));
    }

    /// Sends a DNS query to the configured name server, falling back to the host's resolvers; empty without a
    /// usable response.
    private Optional<Message> query(Name name, int type) throws IOException {
        Optional<Message> response = first.isEmpty() ? Optional.empty() : query(resolver(first.get()), name, type);
        return response.or(() -> query(new ExtendedResolver(), name, type));
    }

    /// Returns the records of a type in a DNS response's answer section.
    private static <T> List<T> records(Optional<Message> response, Class<T> type) {
        return response.stream()
                .flatMap(message -> message.getSection(Section.ANSWER).stream())
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /// Returns the name at the end of a CNAME chain, or the same name if there is no CNAME.
    Name followCnames(Name name) throws IOException {
        Name last = name;
        for (int count = 0; count < CNAME_CHAIN_MAX; count++) {
            List<CNAMERecord> aliases = records(query(last, Type.CNAME), CNAMERecord.class);
            if (aliases.isEmpty()) {
                return last;
            }
            last = aliases.getFirst().getTarget();
        }
        throw new IOException("the CNAME records of %s form a circle".formatted(name));
    }

    /// Returns the zone that contains a name, from the SOA record. A negative response names the zone too (RFC
    /// 2308, 3).
    Name zoneOf(Name name) throws IOException {
        return query(name, Type.SOA).stream()
                .flatMap(response -> Stream.concat(
                        response.getSection(Section.ANSWER).stream(), response.getSection(Section.AUTHORITY).stream()))
                .filter(record -> record.getType() == Type.SOA)
                .map(record -> record.getName())
                .findFirst()
                .orElseThrow(() -> new IOException("no name server responds for " + name.toString(true)));
    }

    /// Returns the wildcard whose records a name gets because the name does not exist (RFC 4592); empty if the name
    /// exists, or has no address.
    ///
    /// A query for `*.PARENT` is also served by a wildcard further up. But only a wildcard that exists keeps
    /// `x.*.PARENT` from being served (RFC 4592, 2.2.1).
    Optional<Name> findSourceWildcard(Name name, Name zone) throws IOException {
        for (Name parent = name; parent.subdomain(zone); parent = new Name(parent, 1)) {
            Name wildcard = Name.fromString("*", parent);
            if (!hasAddress(wildcard)) {
                return Optional.empty();
            }
            if (!hasAddress(Name.fromString("x", wildcard))) {
                return parent.equals(name) ? Optional.empty() : Optional.of(wildcard);
            }
        }
        return Optional.empty();
    }

    /// Returns whether a name has an IP address or a CNAME.
    private boolean hasAddress(Name name) throws IOException {
        return !records(query(name, Type.A), org.xbill.DNS.Record.class).isEmpty()
                || !records(query(name, Type.AAAA), AAAARecord.class).isEmpty();
    }

    /// Returns the addresses of each name server of a zone. The configured server [#first] keeps its port.
    List<List<InetSocketAddress>> serversOf(Name zone) throws IOException {
        Optional<InetSocketAddress> configured =
                first.isEmpty() ? Optional.empty() : Optional.of(resolveAddress(first.get()));
        List<List<InetSocketAddress>> servers = new ArrayList<>();
        for (NSRecord server : records(query(zone, Type.NS), NSRecord.class)) {
            servers.add(Stream.concat(
                            records(query(server.getTarget(), Type.A), ARecord.class).stream()
                                    .map(ARecord::getAddress),
                            records(query(server.getTarget(), Type.AAAA), AAAARecord.class).stream()
                                    .map(AAAARecord::getAddress))
                    .map(address -> configured
                            .filter(known -> address.equals(known.getAddress()))
                            .orElseGet(() -> new InetSocketAddress(address, SimpleResolver.DEFAULT_PORT)))
                    .toList());
        }
        return servers;
    }

    /// Asks a name server whether it has a TXT record.
    static Presence findRecord(InetSocketAddress server, Certificate.TxtRecord record) throws IOException {
        Optional<Message> response = query(resolver(server), Name.fromString(record.name()), Type.TXT)
                .filter(message -> message.getHeader().getFlag(Flags.AA));
        if (response.isEmpty()) {
            return Presence.UNKNOWN;
        }
        return records(response, TXTRecord.class).stream()
                        .anyMatch(txt -> txt.getStrings().contains(record.value()))
                ? Presence.PRESENT
                : Presence.ABSENT;
    }
}
