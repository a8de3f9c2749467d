package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Issuer;
import io.panal.consensus.identity.SigningRequest;
import io.panal.core.store.View;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/// An ACME client (RFC 8555) for the swarm's account at one CA, based on acme4j. Not thread-safe.
final class AcmeClient implements AutoCloseable {
    /// The timeout of a single HTTP request to the ACME CA.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// The longest wait for validation and issuance in one attempt. The next attempt continues the order.
    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(45);
    /// The interval between queries of a status if the CA sends no `Retry-After`.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    /// The shortest interval between queries of a status, whatever the CA says.
    private static final Duration POLL_INTERVAL_MIN = Duration.ofMillis(250);

    /// The timeout for all requests of one call together, because acme4j has no timeout for reading a response
    /// body.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /// The default interval between queries for renewal information (ARI). RFC 9773, 4.3.2 has a client poll at
    /// most once a minute, at least once a day, and after 6 hours by default.
    private static final Duration DEFAULT_ARI_INTERVAL = Duration.ofHours(6);

    /// The shortest time between queries for ACME renewal information (RFC 9773).
    private static final Duration ARI_INTERVAL_MIN = Duration.ofMinutes(1);
    /// The longest time between queries for ACME renewal information (RFC 9773).
    private static final Duration ARI_INTERVAL_MAX = Duration.ofDays(1);

    /// The swarm's ACME directory URL, contact email and related settings.
    private final HttpsSettings settings;
    /// The key pair of the swarm's ACME account.
    private final KeyPair account;
    /// The credentials of an existing account at the CA, if configured.
    private final Optional<ExternalAccountBinding> binding;
    /// Creates the HTTP client with the daemon's outbound connection settings.
    private final WebClient web = new WebClient(OutboundSettings.ofProcess(), TIMEOUT);
    /// The client for the ACME CA, which is shut down to abort an overdue call.
    private final HttpClient http;
    /// The acme4j session with the CA's directory.
    private final Session session;
    /// The cached ACME account login; empty before the first use.
    private Optional<Login> login = Optional.empty();
    /// Indicates that a call has timed out, and the HTTP client was shut down.
    private volatile boolean isAborted;

    /// Signals that the ACME CA has rejected a request or failed a validation, as opposed to being unreachable.
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        /// Marks a failure after which the ACME order can never succeed.
        final boolean endsOrder;

        /// The earliest time for a retry, if the CA has specified a time.
        final transient Optional<Instant> retryAt;

        RefusedException(String reason, boolean endsOrder, Optional<Instant> retryAt) {
            super(reason);
            this.endsOrder = endsOrder;
            this.retryAt = retryAt;
        }
    }

    /// The key ID and HMAC key of an account that the user already has at the CA: an external account binding (RFC
    /// 8555, 7.3.4).
    record ExternalAccountBinding(String id, String key) {
        /// Reads the ACME external account credentials from the configured swarm secret; empty if not
        /// configured.
        static Optional<ExternalAccountBinding> of(HttpsSettings settings, View view) throws IOException {
            Optional<String> secret = settings.eabSecret();
            if (secret.isEmpty()) {
                return Optional.empty();
            }
            ProviderCredentials lines = ProviderCredentials.of(secret.get(), view);
            return Optional.of(new ExternalAccountBinding(
                    lines.require("EAB_KID", "[^\\s\"']+", "the key's id"),
                    lines.require("EAB_HMAC", "[\\w-]{43,}=*", "a key of 32 bytes or more, in base64url")));
        }

        @Override
        public String toString() {
            return id;
        }
    }

    /// Creates a client for the configured ACME directory, without sending a request.
    AcmeClient(HttpsSettings settings, Issuer issuer, Optional<ExternalAccountBinding> binding) throws IOException {
        this.binding = binding;
        this.settings = settings;
        this.account = CertificateChains.parseKeyPair(issuer.accountKeys());
        URI directory = URI.create(settings.directory());
        HttpClient client = web.clientFor(directory, Pem.certificates(settings.directoryCa()));
        this.http = client;
        this.session = new Session(directory, new GenericAcmeProvider() {
            @Override
            public HttpClient createHttpClient(NetworkSettings network) {
                return client;
            }

            @Override
            public Connection connect(URI server, NetworkSettings network, HttpClient defaultClient) {
                return new LimitedConnection(createHttpConnector(network, defaultClient));
            }
        });
        session.networkSettings().setTimeout(TIMEOUT);
    }

    /// A sequence of acme4j requests that runs under one timeout.
    private interface AcmeOperation<T> {
        /// Sends one operation's requests to the ACME CA, and returns the result.
        T run() throws AcmeException, IOException, InterruptedException;
    }

    /// Runs acme4j requests under [#CALL_TIMEOUT], and translates failures for the user.
    ///
    /// @throws RefusedException if the CA rejects a request; any other `IOException` means that the CA is down or
    ///     slow
    private <T> T call(AcmeOperation<T> step) throws IOException, InterruptedException {
        Thread watch = Thread.ofVirtual().name("acme-watch").start(this::abortAfterTimeout);
        try {
            return step.run();
        } catch (AcmeException failed) {
            throw translateFailure(failed);
        } catch (AcmeLazyLoadingException failed) {
            throw translateFailure(Objects.requireNonNullElse(failed.getCause(), failed));
        } catch (RuntimeException failed) {
            // An untrusted response can make the library fail in any way.
            throw translateFailure(failed);
        } finally {
            watch.interrupt();
        }
    }

    /// Shuts the HTTP client down after [#CALL_TIMEOUT], unless interrupted first.
    private void abortAfterTimeout() {
        try {
            Thread.sleep(CALL_TIMEOUT);
            isAborted = true;
            http.shutdownNow();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Converts an acme4j failure to an error for the user, distinguishing rejections from outages.
    private IOException translateFailure(Throwable failure) {
        String caHost = URI.create(settings.directory()).getHost();
        if (isAborted) {
            return new IOException(
                    "%s has not finished its response within %d s".formatted(caHost, CALL_TIMEOUT.toSeconds()),
                    failure);
        }
        return AcmeErrors.translate(caHost, failure);
    }

    /// Logs in to the ACME account, which is created on first use. The CA returns the existing account for a known
    /// key, so the account's URL is not stored.
    private Login login() throws AcmeException {
        if (login.isEmpty()) {
            var builder = new AccountBuilder().useKeyPair(account).agreeToTermsOfService();
            if (!settings.email().isEmpty()) {
                builder.addEmail(settings.email());
            }
            // acme4j would choose the algorithm by the key's length, but Google's CA takes only HS256.
            binding.ifPresent(account ->
                    builder.withKeyIdentifier(account.id(), account.key()).withMacAlgorithm("HS256"));
            login = Optional.of(builder.createLogin(session));
        }
        return login.get();
    }

    /// Creates an ACME order for a host, with a new key. No certificate is issued yet.
    ///
    /// @param previous the certificate from this CA that the order replaces, which spares the CA's rate limits
    /// @param txtRecord the TXT record for DNS-01; empty for HTTP-01
    Certificate.Order createOrder(
            String host, Optional<Certificate.Issued> previous, Optional<Certificate.TxtRecord> txtRecord)
            throws IOException, InterruptedException {
        Order order = call(() -> {
            if (previous.isPresent() && hasRenewalInformation()) {
                try {
                    return login().newOrder()
                            .domain(host)
                            .replaces(leafCertificate(previous.get()))
                            .create();
                } catch (AcmeServerException refused) {
                    // An abandoned order may have replaced the certificate already, or the CA no longer has the
                    // certificate.
                    if (refused instanceof AcmeRateLimitedException) {
                        throw refused;
                    }
                }
            }
            return login().newOrder().domain(host).create();
        });
        String proof = call(() -> challengeValue(order, txtRecord.isPresent()));
        return new Certificate.Order(
                settings.directory(),
                order.getLocation().toString(),
                CertificateChains.toPem(SigningRequest.newKey()),
                txtRecord.isPresent() ? "" : proof,
                proof.isEmpty()
                        ? Optional.empty()
                        : txtRecord.map(record -> new Certificate.TxtRecord(record.name(), proof, record.zone())));
    }

    /// Returns the TXT value for DNS-01, or the token for HTTP-01; an empty string if an earlier authorization is
    /// still valid.
    private static String challengeValue(Order order, boolean isByDns) throws IOException {
        Authorization authorization = order.getAuthorizations().getFirst();
        if (authorization.getStatus() == Status.VALID) {
            return "";
        }
        Challenge challenge = challenge(authorization, isByDns);
        String proof =
                challenge instanceof Dns01Challenge dns ? dns.getDigest() : ((Http01Challenge) challenge).getToken();
        if (!proof.matches("[\\w-]{1,255}")) {
            throw new RefusedException("the CA's token is not base64url", true, Optional.empty());
        }
        return proof;
    }

    /// Returns an authorization's DNS-01 or HTTP-01 challenge, and fails if the CA does not offer that type.
    private static Challenge challenge(Authorization authorization, boolean isByDns) throws RefusedException {
        String type = isByDns ? Dns01Challenge.TYPE : Http01Challenge.TYPE;
        return authorization
                .<Challenge>findChallenge(type)
                .orElseThrow(() -> new RefusedException("the CA offers no challenge " + type, true, Optional.empty()));
    }

    /// Returns whether the CA suggests renewal times (ARI, RFC 9773).
    private boolean hasRenewalInformation() throws AcmeException {
        return session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent();
    }

    private static X509Certificate leafCertificate(Certificate.Issued issued) throws IOException {
        return Pem.certificates(issued.pem()).getFirst();
    }

    /// Drives a stored ACME order from any state through validation and finalization, and returns the certificate.
    Certificate.Issued complete(String host, Certificate.Order stored) throws IOException, InterruptedException {
        KeyPair keys = CertificateChains.parseKeyPair(stored.keys());
        List<X509Certificate> chain = call(() -> {
            Order order = login().bindOrder(URI.create(stored.url()).toURL());
            Deadline end = Deadline.after(ORDER_TIMEOUT);
            boolean isByDns = stored.record().isPresent();
            if (order.getStatus() == Status.PENDING) {
                for (Authorization authorization : order.getAuthorizations()) {
                    authorize(authorization, isByDns, end);
                }
                if (!awaitChange(order, Status.PENDING, end)) {
                    throw unfinishedOrder("validating the name");
                }
            }
            if (order.getStatus() == Status.READY) {
                order.execute(keys);
            }
            if (!awaitChange(order, Status.READY, end) || !awaitChange(order, Status.PROCESSING, end)) {
                throw unfinishedOrder("issuing the certificate");
            }
            if (order.getStatus() != Status.VALID) {
                throw AcmeErrors.validationFailure(order.getAuthorizations().stream()
                        .flatMap(authorization -> findError(authorization).stream())
                        .findFirst()
                        .or(order::getError));
            }
            return order.getCertificate().getCertificateChain();
        });
        try {
            return CertificateChains.validate(stored.source(), host, chain, keys.getPrivate())
                    .withRenewal(CertificateChains.defaultRenewal(chain.getFirst()));
        } catch (IOException useless) {
            throw new RefusedException(
                    "the CA's certificate is useless: " + useless.getMessage(), true, Optional.empty());
        }
    }

    /// Has the CA validate a DNS-01 or HTTP-01 challenge, and waits for the result, unless already authorized.
    private static void authorize(Authorization authorization, boolean isByDns, Deadline end)
            throws AcmeException, IOException, InterruptedException {
        if (authorization.getStatus() == Status.PENDING) {
            Challenge challenge = challenge(authorization, isByDns);
            if (challenge.getStatus() == Status.PENDING) {
                challenge.trigger();
            }
            // A CA that retries keeps the authorization pending, and has the last error in the challenge (RFC
            // 8555, 8.2).
            if (!awaitChange(authorization, Status.PENDING, end)) {
                throw unfinishedOrder("validating the name"
                        + findError(authorization).map(" (%s)"::formatted).orElse(""));
            }
        }
        if (authorization.getStatus() != Status.VALID) {
            throw AcmeErrors.validationFailure(findError(authorization));
        }
    }

    private static Optional<Problem> findError(Authorization authorization) {
        return authorization.getChallenges().stream()
                .flatMap(challenge -> challenge.getError().stream())
                .findFirst();
    }

    /// Polls an order or authorization while it has a status. acme4j's own waits report a timeout like an outage.
    ///
    /// @return false if the next query would come after the deadline
    private static boolean awaitChange(PollableResource resource, Status status, Deadline end)
            throws AcmeException, InterruptedException {
        Duration pause = Duration.ZERO;
        while (resource.getStatus() == status) {
            if (pause.compareTo(end.remaining()) > 0) {
                return false;
            }
            Thread.sleep(pause);
            pause = resource.fetch()
                    .map(at -> Collections.max(List.of(Duration.between(Instant.now(), at), POLL_INTERVAL_MIN)))
                    .orElse(POLL_INTERVAL);
        }
        return true;
    }

    private static IOException unfinishedOrder(String step) {
        return new IOException("the CA is still %s; `panal route renew` would start a new order".formatted(step));
    }

    /// Deactivates the pending authorizations of an order, which the CA would otherwise reuse for the next order
    /// (RFC 8555, 7.5.2).
    void deactivate(Certificate.Order abandoned) throws IOException, InterruptedException {
        var _ = call(() -> {
            Order order = login().bindOrder(URI.create(abandoned.url()).toURL());
            for (Authorization authorization : order.getAuthorizations()) {
                if (authorization.getStatus() == Status.PENDING) {
                    authorization.deactivate();
                }
            }
            return order;
        });
    }

    /// Queries the CA for the time to renew a certificate (ARI, RFC 9773).
    ///
    /// @param random a number from 0 to 1 that selects the time within the CA's window
    /// @return the current renewal time without further queries, if the CA does not support ARI
    Certificate.Renewal fetchRenewalPlan(Certificate.Issued issued, Instant now, double random)
            throws IOException, InterruptedException {
        return call(() -> {
            if (!hasRenewalInformation()) {
                return new Certificate.Renewal(issued.renewal().at(), Optional.empty());
            }
            RenewalInfo information = login().bindRenewalInfo(leafCertificate(issued));
            Duration pause =
                    information.fetch().map(at -> Duration.between(now, at)).orElse(DEFAULT_ARI_INTERVAL);
            Instant start = information.getSuggestedWindowStart();
            Instant end = information.getSuggestedWindowEnd();
            // Drawing again at each inquiry would move the time towards the window's start.
            Instant at = issued.renewal()
                    .at()
                    .filter(known ->
                            issued.renewal().askAt().isPresent() && !known.isBefore(start) && !known.isAfter(end))
                    .orElse(start.plusSeconds(
                            (long) (random * Duration.between(start, end).toSeconds())));
            long seconds = Math.clamp(pause.toSeconds(), ARI_INTERVAL_MIN.toSeconds(), ARI_INTERVAL_MAX.toSeconds());
            return new Certificate.Renewal(
                    Optional.of(
                            at.isAfter(issued.end())
                                    ? CertificateChains.defaultRenewal(leafCertificate(issued))
                                            .at()
                                            .orElseThrow()
                                    : at),
                    Optional.of(now.plusSeconds(seconds)));
        });
    }

    @Override
    public void close() {
        http.shutdownNow();
        web.close();
    }
}
