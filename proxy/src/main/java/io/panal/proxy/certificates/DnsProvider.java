package io.panal.proxy.certificates;

import io.panal.core.model.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.xbill.DNS.Name;

/// Changes the TXT records of a zone. A name and its wildcard share a record's name, so no method touches other
/// values. Both are safe to repeat.
sealed interface DnsProvider permits Rfc2136, Cloudflare {
    int TTL_SECONDS = 60;

    void add(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    void remove(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    /// A name server that knows the zone, and is asked before the host's resolvers.
    Optional<InetSocketAddress> server();

    /// Sends nothing yet.
    static DnsProvider of(ProviderCredentials credentials) throws IOException {
        try {
            if (credentials.find(Rfc2136.NAMESERVER_KEY).isPresent()) {
                return new Rfc2136(credentials);
            }
            if (credentials.find(Cloudflare.TOKEN_KEY).isPresent()) {
                return new Cloudflare(credentials);
            }
        } catch (IllegalArgumentException mayQuoteTheKey) {
            throw credentials.invalidSecretError("has an address, a key or an algorithm that is not valid");
        }
        throw credentials.invalidSecretError("needs a line %s=... or %s=...".formatted(Rfc2136.NAMESERVER_KEY, Cloudflare.TOKEN_KEY));
    }
}
