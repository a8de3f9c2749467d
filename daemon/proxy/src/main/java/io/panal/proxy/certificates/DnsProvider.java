package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.xbill.DNS.Name;

/// Adds and removes the TXT records of DNS-01 challenges in a zone.
///
/// A hostname and the matching wildcard share one record name, so no method touches other values under that name.
sealed interface DnsProvider permits Rfc2136, Cloudflare {
    /// The TTL of the TXT records for ACME DNS-01 challenges.
    int TTL_SECONDS = 60;

    /// Signals that the provider has refused a request, as opposed to being unreachable.
    final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        /// The earliest time for a retry, if the provider has specified a time.
        final transient Optional<Instant> retryAt;

        RefusedException(String reason, Optional<Instant> retryAt) {
            super(reason);
            this.retryAt = retryAt;
        }
    }

    /// Adds a TXT value to a zone. Idempotent.
    void add(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    /// Removes a TXT value from a zone. Idempotent.
    void remove(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException;

    /// Returns a name server for the zone that is queried before the host's resolvers; empty if not configured.
    Optional<InetSocketAddress> server();

    /// Returns the wait for the copies of a record that the leader cannot query; empty for the default.
    Optional<Duration> propagationDelay();

    /// Creates the RFC 2136 or Cloudflare provider that a secret configures, without sending a request.
    ///
    /// @throws IOException if the secret is incomplete or invalid
    static DnsProvider of(ProviderCredentials credentials) throws IOException {
        try {
            if (credentials.find(Rfc2136.NAMESERVER_KEY).isPresent()) {
                return new Rfc2136(credentials);
            }
            if (Cloudflare.hasToken(credentials)) {
                return new Cloudflare(credentials);
            }
        } catch (IllegalArgumentException mayQuoteTheKey) {
            throw credentials.invalidSecretError("has an address, a key or an algorithm that is not valid");
        }
        throw credentials.invalidSecretError(
                "needs a line %s=... or %s=...".formatted(Rfc2136.NAMESERVER_KEY, Cloudflare.TOKEN_KEY));
    }
}
