package io.panal.core.route;

import io.panal.api.model.Certificate;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.route.CertificateSource;
import io.panal.api.text.Printable;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// The leader's pending work on the TLS certificates of routes.
///
/// @param obtain the hosts that need a new certificate now
/// @param inquire the certificates whose CA should be queried for the renewal time
/// @param abandon the certificates that need their order no longer, which may have left a DNS record
/// @param forget the stored certificates that can be deleted
/// @param askAgain the time at which the plan changes even if the state does not
public record CertificatePlan(
        List<Job> obtain, List<Job> inquire, List<Job> abandon, List<Certificate> forget, Optional<Instant> askAgain) {
    /// The lifetime of the certificates that the swarm's private CA issues.
    public static final Duration LOCAL_VALIDITY = Duration.ofDays(90);

    /// The time by which the private CA backdates the start of validity, for clients whose clock is behind.
    public static final Duration BACKDATING = Duration.ofHours(1);

    /// The longest credible wait before retrying a certificate order. A stored retry time further in the future is
    /// ignored: no CA requests such a wait, so the time must come from a clock that was ahead.
    private static final Duration PLAUSIBLE_RETRY_DELAY_MAX = Duration.ofDays(8);

    /// The first retry delay after a failure that does not count against the CA's rate limits, such as a name that
    /// does not reach the swarm, or a CA that is down.
    private static final Duration BACKOFF_INITIAL = Duration.ofSeconds(5);

    /// The longest retry delay after a certificate failure that does not count against the CA's rate limits.
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(15);

    /// The first retry delay after a failure that counts against the CA's rate limits. Let's Encrypt allows five
    /// failed validations of a name per hour (2026), so attempts run at 0, 2, 6, 14 and 30 minutes.
    private static final Duration RATE_LIMITED_BACKOFF_INITIAL = Duration.ofMinutes(2);

    /// The longest retry delay after a certificate failure that counts against the CA's rate limits.
    private static final Duration RATE_LIMITED_BACKOFF_MAX = Duration.ofHours(6);
    /// Limits the length of the stored error message of a failed certificate request.
    private static final int REASON_CHARACTERS_MAX = 400;

    /// A host's stored certificate state, with the source that should supply the certificate.
    ///
    /// @param present the stored record, or [Certificate#forHost] if there is none
    public record Job(Certificate present, CertificateSource source) {
        /// Returns the state and the source of the dashboard's certificate.
        public static Job of(Dashboard dashboard, View view) {
            return new Job(
                    view.certificates()
                            .find(new Id<>(dashboard.name()))
                            .orElseGet(() -> Certificate.forHost(dashboard.name())),
                    HostCertificates.findSource(dashboard, view));
        }

        /// Returns the certificate record after a failed attempt, with the retry time set by exponential
        /// backoff.
        ///
        /// @param isCounted whether the CA has rejected the attempt, which counts against the rate limits
        /// @param earliest the earliest retry time that the CA has named
        public Certificate recordFailure(String reason, boolean isCounted, Instant now, Optional<Instant> earliest) {
            Optional<Certificate.Failure> previous = lastFailure().filter(failure -> failure.isCounted() || !isCounted);
            int count = previous.map(Certificate.Failure::count).orElse(0) + 1;
            Duration wait = (isCounted ? RATE_LIMITED_BACKOFF_INITIAL : BACKOFF_INITIAL)
                    .multipliedBy(1L << Math.min(count - 1, 20));
            Instant retryAt =
                    now.plus(Collections.min(List.of(wait, isCounted ? RATE_LIMITED_BACKOFF_MAX : BACKOFF_MAX)));
            return present.withFailure(new Certificate.Failure(
                    source.key(),
                    Printable.line(reason, REASON_CHARACTERS_MAX),
                    count,
                    isCounted || previous.filter(Certificate.Failure::isCounted).isPresent(),
                    earliest.filter(retryAt::isBefore).orElse(retryAt)));
        }

        /// Returns the host's stored TLS certificate, provided that the certificate came from the source that
        /// this job uses, such as a CA or a user's secret.
        public Optional<Certificate.Issued> certificateFromSource() {
            return present.issued().filter(issued -> issued.source().equals(source.key()));
        }

        /// Returns the failure of the last attempt at this job's source.
        public Optional<Certificate.Failure> lastFailure() {
            return present.failure().filter(failure -> failure.source().equals(source.key()));
        }

        /// Returns whether a certificate of the private CA is not valid yet, because the leader's clock was
        /// ahead at issuance.
        private boolean isNotYetValid(Instant now) {
            return source instanceof CertificateSource.PrivateCa
                    && certificateFromSource()
                            .filter(issued -> issued.end()
                                    .minus(LOCAL_VALIDITY)
                                    .minus(BACKDATING)
                                    .isAfter(now))
                            .isPresent();
        }

        /// Returns when to obtain the next certificate, taking the retry backoff into account; empty if no
        /// renewal is planned.
        private Optional<Instant> obtainAt(Instant now) {
            Optional<Instant> due = certificateFromSource().isEmpty()
                            || isNotYetValid(now)
                            || present.order()
                                    .filter(order -> order.source().equals(source.key()))
                                    .isPresent()
                    ? Optional.of(Instant.EPOCH)
                    : certificateFromSource().flatMap(issued -> issued.renewal().at());
            Optional<Instant> retry = lastFailure()
                    .map(Certificate.Failure::retryAt)
                    .filter(now.plus(PLAUSIBLE_RETRY_DELAY_MAX)::isAfter);
            return due.map(at -> retry.filter(at::isBefore).orElse(at));
        }
    }

    /// Computes the certificate work that is due at `now`, from the routes and certificates in the cluster state.
    public static CertificatePlan of(View view, Instant now) {
        NavigableMap<String, Job> needed = HostCertificates.of(view).needed();
        List<Instant> times = new ArrayList<>();
        List<Job> abandon = new ArrayList<>();
        List<Certificate> forget = new ArrayList<>();
        for (Certificate stored : view.certificates().all()) {
            Optional<Job> job = Optional.ofNullable(needed.get(stored.host()));
            boolean isOrdered = job.filter(found -> found.source() instanceof CertificateSource.Acme)
                    .isPresent();
            Optional<Certificate.Order> inDns =
                    stored.order().filter(order -> order.record().isPresent());
            if (!isOrdered && inDns.isPresent()) {
                abandon.add(
                        new Job(stored, new CertificateSource.Acme(inDns.get().source())));
                // A certificate from another source would replace the order, and leave its record in the zone.
                needed.remove(stored.host());
            } else if (job.isEmpty() && isDue(Optional.of(keptUntil(stored)), now, times)) {
                forget.add(stored);
            }
        }
        List<Job> obtain = new ArrayList<>();
        List<Job> inquire = new ArrayList<>();
        for (Job job : needed.values()) {
            if (!(job.source() instanceof CertificateSource.None)) {
                Optional<Instant> askAt = job.certificateFromSource()
                        .flatMap(issued -> issued.renewal().askAt());
                if (isDue(job.obtainAt(now), now, times)) {
                    obtain.add(job);
                } else if (isDue(askAt, now, times)) {
                    inquire.add(job);
                }
            }
        }
        return new CertificatePlan(
                obtain, inquire, abandon, forget, times.stream().min(Comparator.naturalOrder()));
    }

    /// Returns whether a certificate job that is scheduled for `at` should run now; false if no time is set.
    ///
    /// @param later a list that collects the time if still in the future
    private static boolean isDue(Optional<Instant> at, Instant now, List<Instant> later) {
        at.filter(now::isBefore).ifPresent(later::add);
        return at.isPresent() && !now.isBefore(at.get());
    }

    /// Returns until when to keep a certificate that has no route: the later of an ACME certificate's expiry and a
    /// rate-limited retry time.
    ///
    /// A stack that is removed and deployed again must cause no new order, and must not skip a backoff.
    private static Instant keptUntil(Certificate unused) {
        Stream<Instant> end =
                unused.issued().filter(Certificate.Issued::isOfAcme).map(Certificate.Issued::end).stream();
        Stream<Instant> wait =
                unused.failure().filter(Certificate.Failure::isCounted).map(Certificate.Failure::retryAt).stream();
        return Stream.concat(end, wait).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    }

    /// Returns the renewal time if the CA suggests none: after two thirds of the validity period.
    public static Instant defaultRenewalTime(Instant begin, Instant end) {
        return end.minus(Duration.between(begin, end).dividedBy(3));
    }
}
