package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Certificate;
import io.panal.api.reason.RouteText;
import io.panal.api.text.Printable;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.store.View;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Executes the ACME jobs of a [CertificatePlan], and stores each step in the cluster state.
///
/// @param view the state from which the plan was made, which must have an `Issuer`
/// @param resolver the lookup of addresses for the leader's test of a name
record AcmeJobs(View view, CertificateIssuer.Log log, TokenFetcher.Resolver resolver) {
    private static final System.Logger LOG = System.getLogger(AcmeJobs.class.getName());
    /// The delay after a failed query for the CA's suggested renewal time.
    private static final Duration ARI_RETRY_DELAY = Duration.ofHours(1);

    /// The minimum age of a certificate at renewal. Prevents a loop of orders if a CA suggests renewing each new
    /// certificate immediately.
    private static final Duration RENEWAL_AGE_MIN = Duration.ofMinutes(10);

    /// The number of failed attempts after which an order is given up, which takes a little more than a day.
    /// ZeroSSL can need a day to issue, but keeps an order that will never finish for months.
    private static final int ORDER_ATTEMPTS_MAX = 100;

    /// The time before a certificate's expiry in which the CA is asked even if the leader's own test fails. A CDN
    /// or a router may refuse only the leader.
    private static final Duration LAST_RESORT_PERIOD = Duration.ofDays(7);

    /// Creates an ACME client with the swarm's account and settings.
    private AcmeClient client() throws IOException {
        return new AcmeClient(
                view.httpsSettings(),
                view.issuer().orElseThrow(),
                AcmeClient.ExternalAccountBinding.of(view.httpsSettings(), view));
    }

    /// Creates or continues the ACME order for a host, and stores the certificate. A failed attempt is stored
    /// instead of thrown.
    ///
    /// @throws IOException if a step could not be stored in the Raft log
    void obtain(CertificatePlan.Job job) throws IOException, InterruptedException {
        Certificate present = job.present();
        String host = present.host();
        Optional<DnsChallenges.Placement> placement = Optional.empty();
        try (AcmeClient client = client()) {
            DnsChallenges dns = DnsChallenges.of(view);
            placement = dns.locateRecord(host);
            if (!canContinueOrder(job, placement)) {
                discardOrder(job, client);
                Optional<Certificate.TxtRecord> txtRecord = chooseChallenge(job, placement);
                present = store(present.withOrder(
                        Optional.of(client.createOrder(host, job.certificateFromSource(), txtRecord))));
            }
            Certificate.Issued issued = complete(present, client, dns);
            Certificate.Renewal renewal = renewal(client, issued);
            Instant earliest = Instant.now().plus(RENEWAL_AGE_MIN);
            boolean isEarly = renewal.at().filter(earliest::isAfter).isPresent()
                    && issued.renewal().at().filter(earliest::isBefore).isPresent();
            var _ = store(present.withIssued(issued.withRenewal(
                    isEarly ? new Certificate.Renewal(Optional.of(earliest), renewal.askAt()) : renewal)));
            LOG.log(
                    INFO,
                    () -> "certificate received host=%s issuer=%s end=%s"
                            .formatted(host, issued.issuer(), issued.end()));
        } catch (NotStoredException lost) {
            throw lost;
        } catch (AcmeClient.RefusedException refused) {
            if (refused.endsOrder) {
                removeRecord(present);
            }
            boolean hasAvoidedDns = placement
                            .filter(DnsChallenges.Placement::hidesNames)
                            .isPresent()
                    && present.order().filter(order -> order.record().isEmpty()).isPresent();
            storeFailure(
                    new CertificatePlan.Job(
                            refused.endsOrder ? present.withOrder(Optional.empty()) : present, job.source()),
                    hasAvoidedDns
                            ? new IOException(RouteText.RECORD_WOULD_HIDE_AFTER_HTTP.format(host, refused.getMessage()))
                            : refused,
                    true,
                    refused.retryAt);
        } catch (IOException unfinished) {
            boolean isHopeless = job.lastFailure()
                    .filter(last -> last.count() % ORDER_ATTEMPTS_MAX == 0)
                    .isPresent();
            storeFailure(
                    new CertificatePlan.Job(isHopeless ? present.withAbandonedOrder() : present, job.source()),
                    unfinished,
                    false,
                    unfinished instanceof DnsProvider.RefusedException refused ? refused.retryAt : Optional.empty());
        }
    }

    /// Returns whether a host has an order at the job's CA, whose record, if any, is in the host's current zone.
    private static boolean canContinueOrder(CertificatePlan.Job job, Optional<DnsChallenges.Placement> placement) {
        Optional<String> zone = placement.map(place -> place.record().zone());
        return job.present()
                .order()
                .filter(order -> order.source().equals(job.source().key()))
                .filter(order -> order.record().isEmpty()
                        || order.record().map(Certificate.TxtRecord::zone).equals(zone))
                .isPresent();
    }

    /// Removes the TXT record of an order that cannot be continued, and tells the CA if the order was given up.
    private void discardOrder(CertificatePlan.Job job, AcmeClient client) throws IOException, InterruptedException {
        removeRecord(job.present());
        Optional<Certificate.Order> abandoned = job.present()
                .order()
                .filter(order -> order.source()
                        .equals(Certificate.Order.abandonedAt(job.source().key())));
        try {
            if (abandoned.isPresent()) {
                client.deactivate(abandoned.get());
            }
        } catch (IOException failed) {
            LOG.log(
                    INFO,
                    () -> "could not cancel an order at the CA host=%s reason=%s"
                            .formatted(job.present().host(), Printable.line(String.valueOf(failed.getMessage()))));
        }
    }

    /// Chooses between DNS-01 and HTTP-01, and tests the name for the latter. A record that would hide the host's
    /// address is used only to keep a certificate from expiring.
    ///
    /// @return the record for DNS-01; empty for HTTP-01
    private Optional<Certificate.TxtRecord> chooseChallenge(
            CertificatePlan.Job job, Optional<DnsChallenges.Placement> placement)
            throws IOException, InterruptedException {
        String host = job.present().host();
        if (placement.isEmpty()) {
            if (view.httpsSettings().checksNames() && !isLastResort(job)) {
                new Http01Precheck(host, view, resolver).verify();
            }
            return Optional.empty();
        }
        if (placement.get().hidesNames()) {
            boolean wasRefused =
                    job.lastFailure().filter(Certificate.Failure::isCounted).isPresent();
            if (!host.startsWith("*.") && !(wasRefused && isLastResort(job)) && passesPrecheck(host)) {
                return Optional.empty();
            }
            if (!isLastResort(job)) {
                throw new IOException(RouteText.RECORD_WOULD_HIDE.format(host.replace("*.", "")));
            }
            LOG.log(
                    WARNING,
                    () ->
                            "the TXT record hides the host's address until it is removed; give the host its own DNS record host="
                                    + host);
        }
        return Optional.of(placement.get().record());
    }

    /// Returns whether a renewal has failed, and the certificate is about to expire.
    private static boolean isLastResort(CertificatePlan.Job job) {
        Instant now = Instant.now();
        return job.lastFailure().isPresent()
                && job.certificateFromSource()
                        .filter(issued ->
                                issued.end().isAfter(now) && issued.end().isBefore(now.plus(LAST_RESORT_PERIOD)))
                        .isPresent();
    }

    private boolean passesPrecheck(String host) throws InterruptedException {
        try {
            new Http01Precheck(host, view, resolver).verify();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Publishes an order's challenge, completes the order, and removes the TXT record. After a failure the record
    /// stays as long as the order, because the CA may still be validating.
    private Certificate.Issued complete(Certificate ordered, AcmeClient client, DnsChallenges dns)
            throws IOException, InterruptedException {
        Certificate.Order order = ordered.order().orElseThrow();
        if (order.record().isPresent()) {
            dns.publish(order.record().get());
        } else if (!order.token().isEmpty()) {
            new Http01Precheck(ordered.host(), view, resolver).awaitNodes(order.token());
        }
        Certificate.Issued issued = client.complete(ordered.host(), order);
        removeRecord(ordered);
        return issued;
    }

    /// Deletes the DNS-01 TXT record of a certificate's order, if any.
    private void removeRecord(Certificate ordered) throws IOException, InterruptedException {
        Optional<Certificate.TxtRecord> record = ordered.order().flatMap(Certificate.Order::record);
        if (record.isPresent()) {
            DnsChallenges.of(view).remove(record.get());
        }
    }

    /// Cancels the ACME order of a hostname that needs it no longer, and removes the TXT record.
    void abandon(CertificatePlan.Job job) throws IOException, InterruptedException {
        removeRecord(job.present());
        var _ = store(job.present().withOrder(Optional.empty()));
    }

    /// Logs a failed certificate request, and records the failure in the cluster state.
    ///
    /// @param isCounted whether the CA has rejected the attempt, as opposed to being unreachable
    /// @param earliest the CA's earliest time for a retry, if any
    private void storeFailure(
            CertificatePlan.Job job, IOException failure, boolean isCounted, Optional<Instant> earliest)
            throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        LOG.log(
                WARNING,
                () -> "no certificate host=%s reason=%s"
                        .formatted(job.present().host(), Printable.line(String.valueOf(failure.getMessage()))));
        var _ = store(job.recordFailure(String.valueOf(failure.getMessage()), isCounted, Instant.now(), earliest));
    }

    /// Queries the CA for a certificate's renewal time (ARI), and stores the result.
    void refreshRenewalTime(CertificatePlan.Job job) throws IOException, InterruptedException {
        try (AcmeClient client = client()) {
            var _ = store(job.present()
                    .withRenewal(renewal(client, job.certificateFromSource().orElseThrow())));
        }
    }

    /// Queries the CA for a certificate's renewal time. On failure, keeps the current time and schedules another
    /// query.
    private static Certificate.Renewal renewal(AcmeClient client, Certificate.Issued issued)
            throws InterruptedException {
        try {
            return client.fetchRenewalPlan(
                    issued, Instant.now(), ThreadLocalRandom.current().nextDouble());
        } catch (IOException failed) {
            LOG.log(
                    INFO,
                    () -> "the CA did not say when to renew reason="
                            + Printable.line(String.valueOf(failed.getMessage())));
            return new Certificate.Renewal(
                    issued.renewal().at(), Optional.of(Instant.now().plus(ARI_RETRY_DELAY)));
        }
    }

    /// Signals that a certificate's new state could not be committed to the Raft log.
    private static final class NotStoredException extends IOException {
        private static final long serialVersionUID = 1;

        NotStoredException(String reason) {
            super(reason);
        }
    }

    /// Commits a certificate's record to the cluster state.
    ///
    /// @return the stored record, with the new version
    private Certificate store(Certificate next) throws NotStoredException, InterruptedException {
        Response response = log.submit(new Command.StoreCertificates(List.of(next), List.of()));
        return log.view()
                .certificates()
                .find(next.id())
                .filter(stored ->
                        response instanceof Response.Done && stored.order().equals(next.order()))
                .orElseThrow(() -> new NotStoredException(response.toString()));
    }
}
