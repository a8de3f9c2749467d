package io.panal.proxy.certificates;

import io.panal.core.model.Certificate;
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

    /// Returns the configured name server [#first], and one address of each name server of a zone.
    List<InetSocketAddress> serversOf(Name zone) throws IOException {
        List<InetSocketAddress> servers = new ArrayList<>();
        if (first.isPresent()) {
            servers.add(resolveAddress(first.get()));
        }
        for (NSRecord server : records(query(zone, Type.NS), NSRecord.class)) {
            Stream.concat(
                            records(query(server.getTarget(), Type.A), ARecord.class).stream()
                                    .map(ARecord::getAddress),
                            records(query(server.getTarget(), Type.AAAA), AAAARecord.class).stream()
                                    .map(AAAARecord::getAddress))
                    .findFirst()
                    .filter(address -> servers.stream().noneMatch(known -> address.equals(known.getAddress())))
                    .ifPresent(address -> servers.add(new InetSocketAddress(address, SimpleResolver.DEFAULT_PORT)));
        }
        return servers;
    }

    /// Returns whether a name server responds authoritatively without this TXT record. False for an unresponsive
    /// server, which the CA skips too.
    static boolean lacksRecord(InetSocketAddress server, Certificate.TxtRecord record) throws IOException {
        Optional<Message> response = query(resolver(server), Name.fromString(record.name()), Type.TXT)
                .filter(message -> message.getHeader().getFlag(Flags.AA));
        return response.isPresent()
                && records(response, TXTRecord.class).stream()
                        .noneMatch(txt -> txt.getStrings().contains(record.value()));
    }
}
