package io.panal.proxy.certificates;

import io.panal.core.model.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.xbill.DNS.Name;

/// Adds and removes the TXT records of DNS-01 challenges in a zone.
///
/// A hostname and the matching wildcard share one record name, so no method touches other values under that name.
sealed interface DnsProvider permits Rfc2136, Cloudflare {
    /// The TTL of the TXT records for ACME DNS-01 challenges.
    int TTL_SECONDS = 60;

    /// Adds a TXT value to a zone. Idempotent.
    void add(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    /// Removes a TXT value from a zone. Idempotent.
    void remove(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    /// Returns a name server for the zone that is queried before the host's resolvers; empty if not configured.
    Optional<InetSocketAddress> server();

    /// Creates the RFC 2136 or Cloudflare provider that a secret configures, without sending a request.
    ///
    /// @throws IOException if the secret is incomplete or invalid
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
        throw credentials.invalidSecretError(
                "needs a line %s=... or %s=...".formatted(Rfc2136.NAMESERVER_KEY, Cloudflare.TOKEN_KEY));
    }
}
