package io.panal.api.model;

import java.time.Instant;
import java.util.Optional;

/// The TLS certificate for a host name of a [Route], with the state of the leader's attempts to issue or renew the
/// certificate.
///
/// A `source` names the origin of a certificate: `swarm`, `secret ID`, or the URL of an ACME directory.
///
/// @param id the host name
/// @param order the order in progress at a CA, which the next leader continues
/// @param failure the failure of the last attempt; empty after a success
public record Certificate(
        Id<Certificate> id, Meta meta, Optional<Issued> issued, Optional<Order> order, Optional<Failure> failure)
        implements Stored<Certificate> {

    /// An issued TLS certificate with private key, expiry time and renewal schedule.
    ///
    /// @param pem the chain, then the key; never shown by the API
    /// @param issuer the display name of the CA
    public record Issued(String source, String pem, String issuer, Instant end, Renewal renewal) {
        /// Returns whether an ACME CA has issued the certificate.
        public boolean isOfAcme() {
            return source.startsWith("https:");
        }

        /// Returns a copy of the issued certificate with another renewal schedule.
        public Issued withRenewal(Renewal next) {
            return new Issued(source, pem, issuer, end, next);
        }

        @Override
        public String toString() {
            return "certificate of %s until %s".formatted(issuer, end);
        }
    }

    /// The renewal schedule of a certificate.
    ///
    /// @param at the time to renew; empty if the user supplies the certificate
    /// @param askAt the time to query the CA again for renewal information (RFC 9773); empty if the CA offers none
    public record Renewal(Optional<Instant> at, Optional<Instant> askAt) {
        /// The schedule of a certificate that the swarm does not renew, such as a user-supplied certificate.
        public static final Renewal NEVER = new Renewal(Optional.empty(), Optional.empty());
    }

    /// An ACME order in progress, with the data of the challenge.
    ///
    /// @param keys the PEM of the public and the private key that the certificate will have
    /// @param token the HTTP-01 token that nodes respond to; empty if not needed
    /// @param record the record for DNS-01, stored before publication so that any leader can remove the record
    public record Order(String source, String url, String keys, String token, Optional<TxtRecord> record) {
        /// An HTTP-01 token that nodes always respond to, so that the leader can test whether a host name
        /// reaches the swarm.
        public static final String TEST_TOKEN = "panal-test";

        /// Returns the source of an order that was given up at a CA. It equals no host's source, so every leader
        /// removes the order's record and creates a new order.
        public static String abandonedAt(String directory) {
            return "abandoned " + directory;
        }

        @Override
        public String toString() {
            return url;
        }
    }

    /// The DNS TXT record for an ACME DNS-01 challenge.
    ///
    /// @param name the record's name after following all CNAME records, with a trailing dot
    /// @param zone the DNS zone as named in the settings
    public record TxtRecord(String name, String value, String zone) {}

    /// The last failed attempt to obtain a certificate, with the time of the retry.
    ///
    /// @param count the number of consecutive failures
    /// @param isCounted whether the failures count against the CA's rate limits
    public record Failure(String source, String why, int count, boolean isCounted, Instant retryAt) {}

    /// Creates the entry for a host name that has no certificate or order yet.
    public static Certificate forHost(String host) {
        return new Certificate(new Id<>(host), Meta.UNSTAMPED, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Returns the host name that the certificate is for, which is also the id.
    public String host() {
        return id.value();
    }

    /// Returns a copy with another pending ACME order.
    ///
    /// @param next the new order; empty to abandon the current order
    public Certificate withOrder(Optional<Order> next) {
        return new Certificate(id, meta, issued, next, failure);
    }

    /// Returns a copy whose pending order, if any, is given up. The order stays stored until the leader has removed
    /// its TXT record.
    public Certificate withAbandonedOrder() {
        return withOrder(order.map(current -> current.source().startsWith(Order.abandonedAt(""))
                ? current
                : new Order(Order.abandonedAt(current.source()), current.url(), current.keys(), "", current.record())));
    }

    /// Returns a copy with a newly issued certificate, and without the pending order and the last failure.
    public Certificate withIssued(Issued next) {
        return new Certificate(id, meta, Optional.of(next), Optional.empty(), Optional.empty());
    }

    /// Returns a copy without the issued certificate and its key, so that the leader obtains new ones.
    public Certificate withoutIssued() {
        return new Certificate(id, meta, Optional.empty(), order, failure);
    }

    /// Returns a copy with another renewal schedule. Changes nothing if no certificate is issued yet.
    public Certificate withRenewal(Renewal next) {
        return new Certificate(id, meta, issued.map(current -> current.withRenewal(next)), order, failure);
    }

    /// Returns a copy that records a failed attempt to obtain a certificate. Nodes keep serving the previous
    /// certificate.
    public Certificate withFailure(Failure next) {
        return new Certificate(id, meta, issued, order, Optional.of(next));
    }

    /// Returns a copy that is due for renewal now, without the backoff after a failure. Used when a user requests
    /// a new certificate.
    ///
    /// After a failure the pending order is given up. Without one it continues, because it is about to finish, and
    /// a duplicate would count against the CA's limits.
    public Certificate withImmediateRenewal() {
        Optional<Order> next = failure.isPresent() ? withAbandonedOrder().order() : order;
        return new Certificate(id, meta, issued, next, Optional.empty())
                .withRenewal(new Renewal(Optional.of(Instant.EPOCH), Optional.empty()));
    }

    @Override
    public Certificate withMeta(Meta stamp) {
        return new Certificate(id, stamp, issued, order, failure);
    }
}
