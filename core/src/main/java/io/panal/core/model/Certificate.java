package io.panal.core.model;

import java.time.Instant;
import java.util.Optional;

/// The certificate of one host name of a [Route], and the leader's attempts to get the next one.
///
/// A `source` says where a certificate comes from: `swarm`, `secret ID`, or the address of an ACME directory.
///
/// @param id the host name
/// @param order under way at an authority; the next leader continues it
/// @param failure the failure of the last attempt; empty after a success
public record Certificate(
        Id<Certificate> id, Meta meta, Optional<Issued> issued, Optional<Order> order, Optional<Failure> failure)
        implements Stored<Certificate> {

    /// @param pem the chain, then the key; never shown by the API
    /// @param issuer the authority's name, for people
    public record Issued(String source, String pem, String issuer, Instant end, Renewal renewal) {
        public Issued withRenewal(Renewal next) {
            return new Issued(source, pem, issuer, end, next);
        }

        @Override
        public String toString() {
            return "certificate of %s until %s".formatted(issuer, end);
        }
    }

    /// @param at when to get the next certificate; empty if the user brings it
    /// @param askAt when to ask the authority again for that time (RFC 9773); empty if it does not tell
    public record Renewal(Optional<Instant> at, Optional<Instant> askAt) {
        public static final Renewal NEVER = new Renewal(Optional.empty(), Optional.empty());
    }

    /// @param keys PEM of the public and the private key that the certificate will have
    /// @param token that nodes answer for HTTP-01; empty if they need not
    /// @param record the record for DNS-01; it is stored before it is published, so that any leader can remove it
    public record Order(String source, String url, String keys, String token, Optional<TxtRecord> record) {
        /// Nodes always answer this one, so that the leader can try a name.
        public static final String TEST_TOKEN = "panal-test";

        @Override
        public String toString() {
            return url;
        }
    }

    /// @param name after all CNAME records, with a dot at its end
    /// @param zone the zone as the settings name it
    public record TxtRecord(String name, String value, String zone) {}

    /// @param count failures in a row
    /// @param isCounted whether the authority counts them against its limits
    public record Failure(String source, String why, int count, boolean isCounted, Instant retryAt) {}

    public static Certificate forHost(String host) {
        return new Certificate(new Id<>(host), Meta.UNSTAMPED, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public String host() {
        return id.value();
    }

    /// @param next empty gives an order up
    public Certificate withOrder(Optional<Order> next) {
        return new Certificate(id, meta, issued, next, failure);
    }

    public Certificate withIssued(Issued next) {
        return new Certificate(id, meta, Optional.of(next), Optional.empty(), Optional.empty());
    }

    public Certificate withRenewal(Renewal next) {
        return new Certificate(id, meta, issued.map(current -> current.withRenewal(next)), order, failure);
    }

    /// Nodes keep serving the former certificate.
    public Certificate withFailure(Failure next) {
        return new Certificate(id, meta, issued, order, Optional.of(next));
    }

    /// A user asks for a new certificate now, without the wait after a failure.
    public Certificate withImmediateRenewal() {
        return new Certificate(id, meta, issued, order, Optional.empty())
                .withRenewal(new Renewal(Optional.of(Instant.EPOCH), Optional.empty()));
    }

    @Override
    public Certificate withMeta(Meta stamp) {
        return new Certificate(id, stamp, issued, order, failure);
    }
}
