package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Certificate;
import io.panal.core.route.CertificatePlan;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Executes the ACME jobs of a [CertificatePlan], and stores each step in the cluster state.
///
/// @param view the state from which the plan was made, which must have an `Issuer`
record AcmeJobs(View view, CertificateIssuer.Log log) {
    private static final System.Logger LOG = System.getLogger(AcmeJobs.class.getName());
    /// The delay after a failed query for the CA's suggested renewal time.
    private static final Duration ARI_RETRY_DELAY = Duration.ofHours(1);

    /// The minimum age of a certificate at renewal. Prevents a loop of orders if a CA suggests renewing each new
    /// certificate immediately.
    private static final Duration RENEWAL_AGE_MIN = Duration.ofMinutes(10);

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
        try (AcmeClient client = client()) {
            DnsChallenges dns = DnsChallenges.of(view);
            Optional<Certificate.TxtRecord> txtRecord = dns.locateRecord(host);
            if (present.order()
                    .filter(order -> order.source().equals(job.source().key()))
                    .filter(order -> order.record().isEmpty()
                            || order.record()
                                    .map(Certificate.TxtRecord::zone)
                                    .equals(txtRecord.map(Certificate.TxtRecord::zone)))
                    .isEmpty()) {
                removeRecord(present);
                if (txtRecord.isEmpty() && view.httpsSettings().checksNames()) {
                    new Http01Precheck(host, view).verify();
                }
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
            storeFailure(
                    new CertificatePlan.Job(
                            refused.endsOrder ? present.withOrder(Optional.empty()) : present, job.source()),
                    refused,
                    true,
                    refused.retryAt);
        } catch (IOException unreached) {
            storeFailure(new CertificatePlan.Job(present, job.source()), unreached, false, Optional.empty());
        }
    }

    /// Publishes an order's challenge, completes the order, and removes the TXT record. After an interrupt the
    /// record stays, because the next leader continues the order.
    private Certificate.Issued complete(Certificate ordered, AcmeClient client, DnsChallenges dns)
            throws IOException, InterruptedException {
        Certificate.Order order = ordered.order().orElseThrow();
        try {
            if (order.record().isPresent()) {
                dns.publish(order.record().get());
            } else if (!order.token().isEmpty()) {
                new Http01Precheck(ordered.host(), view).awaitNodes(order.token());
            }
            Certificate.Issued issued = client.complete(ordered.host(), order);
            removeRecord(ordered);
            return issued;
        } catch (IOException failed) {
            if (!Thread.currentThread().isInterrupted()) {
                removeRecord(ordered);
            }
            throw failed;
        }
    }

    /// Deletes the DNS-01 TXT record of a certificate's order, if any.
    private void removeRecord(Certificate ordered) throws IOException, InterruptedException {
        Optional<Certificate.TxtRecord> record = ordered.order().flatMap(Certificate.Order::record);
        if (record.isPresent()) {
            DnsChallenges.of(view).remove(record.get());
        }
    }

    /// Cancels the ACME order of a hostname that no longer has a route, and removes the TXT record.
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
