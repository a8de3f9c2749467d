package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Update;

/// Adds and removes the TXT records of DNS-01 challenges with dynamic DNS updates (RFC 2136), signed with TSIG.
final class Rfc2136 implements DnsProvider {
    /// The name of the secret's entry with the server for dynamic DNS updates.
    static final String NAMESERVER_KEY = "RFC2136_NAMESERVER";

    /// The name server that receives the dynamic updates.
    private final InetSocketAddress server;
    /// The shared key that signs the DNS updates.
    private final TSIG key;
    /// The configured wait before the validation.
    private final Optional<Duration> propagationDelay;

    Rfc2136(ProviderCredentials credentials) throws IOException {
        server = credentials.requireNameServer(NAMESERVER_KEY);
        propagationDelay = credentials.findPropagationDelay();
        key = new TSIG(
                Name.fromString(credentials.find("RFC2136_TSIG_ALGORITHM").orElse("hmac-sha256"), Name.root),
                credentials.require("RFC2136_TSIG_KEY", "[\\w.-]+", "the key's name"),
                credentials.require("RFC2136_TSIG_SECRET", "[A-Za-z0-9+/]+=*", "the key in base 64"));
    }

    @Override
    public Optional<InetSocketAddress> server() {
        return Optional.of(server);
    }

    @Override
    public Optional<Duration> propagationDelay() {
        return propagationDelay;
    }

    @Override
    public void add(Name zone, Certificate.TxtRecord record) throws IOException {
        var update = new Update(zone);
        update.add(txt(record));
        send(update);
    }

    @Override
    public void remove(Name zone, Certificate.TxtRecord record) throws IOException {
        var update = new Update(zone);
        update.delete(txt(record));
        send(update);
    }

    /// Converts an ACME challenge record to dnsjava's format.
    private static TXTRecord txt(Certificate.TxtRecord record) throws IOException {
        return new TXTRecord(Name.fromString(record.name()), DClass.IN, TTL_SECONDS, record.value());
    }

    /// Sends a signed dynamic DNS update, and fails unless the server accepts the update.
    private void send(Update update) throws IOException {
        Resolver resolver = DnsLookups.resolver(server);
        resolver.setTSIGKey(key);
        Message response = DnsLookups.send(resolver, update)
                .orElseThrow(
                        () -> new IOException("the name server %s does not respond".formatted(server.getHostString())));
        if (response.getRcode() != Rcode.NOERROR) {
            throw new RefusedException(
                    "%s refuses to change %s (%s): check the key's name, algorithm and rights, and the clocks"
                            .formatted(
                                    server.getHostString(),
                                    update.getQuestion().getName(),
                                    Rcode.string(response.getRcode())),
                    Optional.empty());
        }
    }
}
