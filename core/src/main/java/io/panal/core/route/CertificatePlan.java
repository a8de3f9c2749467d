package io.panal.core.route;

import io.panal.core.model.Certificate;
import io.panal.core.model.Id;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// What the leader has to do about certificates.
///
/// @param obtain the hosts that need a new certificate now
/// @param inquire the certificates whose authority should be asked when to renew
/// @param abandon the certificates without a route, whose order may have left a record in DNS
/// @param forget records that nothing needs any more
/// @param askAgain when the plan changes without a change of the state
public record CertificatePlan(
        List<Job> obtain, List<Job> inquire, List<Job> abandon, List<Certificate> forget, Optional<Instant> askAgain) {
    /// The validity of the certificates of the swarm's own authority.
    public static final Duration LOCAL_VALIDITY = Duration.ofDays(90);

    /// They are valid from so long before they are made, for clocks that are behind.
    public static final Duration BACKDATING = Duration.ofHours(1);

    /// No authority asks for so long a wait, so a clock that was ahead has set it.
    private static final Duration PLAUSIBLE_RETRY_DELAY_MAX = Duration.ofDays(8);

    /// A name that does not reach the swarm, or an authority that is down, costs nobody's quota.
    private static final Duration BACKOFF_INITIAL = Duration.ofSeconds(5);

    private static final Duration BACKOFF_MAX = Duration.ofMinutes(15);

    /// Let's Encrypt allows five failed validations of a name in an hour (2026): at 0, 2, 6, 14 and 30 minutes.
    private static final Duration RATE_LIMITED_BACKOFF_INITIAL = Duration.ofMinutes(2);

    private static final Duration RATE_LIMITED_BACKOFF_MAX = Duration.ofHours(6);
    private static final int REASON_CHARACTERS_MAX = 400;

    /// @param present the certificate as it is stored, or [Certificate#forHost]
    public record Job(Certificate present, CertificateSource source) {
        /// The record after a failed attempt. Each failure in a row doubles the wait.
        ///
        /// @param isCounted whether the authority has refused
        /// @param earliest the time that the authority names for the next attempt
        public Certificate recordFailure(String reason, boolean isCounted, Instant now, Optional<Instant> earliest) {
            Optional<Certificate.Failure> previous = present.failure()
                    .filter(failure -> failure.source().equals(source.key()) && (failure.isCounted() || !isCounted));
            int count = previous.map(Certificate.Failure::count).orElse(0) + 1;
            Duration wait = (isCounted ? RATE_LIMITED_BACKOFF_INITIAL : BACKOFF_INITIAL).multipliedBy(1L << Math.min(count - 1, 20));
            Instant retryAt = now.plus(Collections.min(List.of(wait, isCounted ? RATE_LIMITED_BACKOFF_MAX : BACKOFF_MAX)));
            return present.withFailure(new Certificate.Failure(
                    source.key(),
                    Printable.line(reason, REASON_CHARACTERS_MAX),
                    count,
                    isCounted || previous.filter(Certificate.Failure::isCounted).isPresent(),
                    earliest.filter(retryAt::isBefore).orElse(retryAt)));
        }

        /// The certificate that this source has given.
        public Optional<Certificate.Issued> certificateFromSource() {
            return present.issued().filter(issued -> issued.source().equals(source.key()));
        }

        /// Whether the swarm has made it while the leader's clock was ahead.
        private boolean isNotYetValid(Instant now) {
            return source instanceof CertificateSource.PrivateCa
                    && certificateFromSource().filter(issued -> issued.end()
                                    .minus(LOCAL_VALIDITY)
                                    .minus(BACKDATING)
                                    .isAfter(now))
                            .isPresent();
        }

        private Optional<Instant> obtainAt(Instant now) {
            Optional<Instant> due = certificateFromSource().isEmpty()
                            || isNotYetValid(now)
                            || present.order()
                                    .filter(order -> order.source().equals(source.key()))
                                    .isPresent()
                    ? Optional.of(Instant.EPOCH)
                    : certificateFromSource().flatMap(issued -> issued.renewal().at());
            Optional<Instant> retry = present.failure()
                    .filter(failure -> failure.source().equals(source.key()))
                    .map(Certificate.Failure::retryAt)
                    .filter(now.plus(PLAUSIBLE_RETRY_DELAY_MAX)::isAfter);
            return due.map(at -> retry.filter(at::isBefore).orElse(at));
        }
    }

    public static CertificatePlan of(View view, Instant now) {
        NavigableMap<String, CertificateSource> hosts = Routes.hosts(view);
        List<Job> obtain = new ArrayList<>();
        List<Job> inquire = new ArrayList<>();
        List<Instant> times = new ArrayList<>();
        hosts.forEach((host, source) -> {
            if (!(source instanceof CertificateSource.None)) {
                var job = new Job(
                        view.certificates().find(new Id<>(host)).orElseGet(() -> Certificate.forHost(host)), source);
                Optional<Instant> askAt =
                        job.certificateFromSource().flatMap(issued -> issued.renewal().askAt());
                if (isDue(job.obtainAt(now), now, times)) {
                    obtain.add(job);
                } else if (isDue(askAt, now, times)) {
                    inquire.add(job);
                }
            }
        });
        List<Job> abandon = new ArrayList<>();
        List<Certificate> forget = new ArrayList<>();
        for (Certificate stored : view.certificates().all()) {
            Optional<Certificate.Order> inDns =
                    stored.order().filter(order -> order.record().isPresent());
            if (!hosts.containsKey(stored.host()) && inDns.isPresent()) {
                abandon.add(
                        new Job(stored, new CertificateSource.Acme(inDns.get().source())));
            } else if (!hosts.containsKey(stored.host()) && isDue(Optional.of(keptUntil(stored)), now, times)) {
                forget.add(stored);
            }
        }
        return new CertificatePlan(
                obtain, inquire, abandon, forget, times.stream().min(Comparator.naturalOrder()));
    }

    /// @param later receives the time if it is still to come
    private static boolean isDue(Optional<Instant> at, Instant now, List<Instant> later) {
        at.filter(now::isBefore).ifPresent(later::add);
        return at.isPresent() && !now.isBefore(at.get());
    }

    /// A stack that is removed and deployed again must cost no new order, and must not skip a wait.
    private static Instant keptUntil(Certificate unused) {
        Stream<Instant> end =
                unused
                        .issued()
                        .filter(issued -> issued.source().startsWith("https:"))
                        .map(Certificate.Issued::end)
                        .stream();
        Stream<Instant> wait =
                unused.failure().filter(Certificate.Failure::isCounted).map(Certificate.Failure::retryAt).stream();
        return Stream.concat(end, wait).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    }

    /// When to renew if the authority does not say: after two thirds of the validity.
    public static Instant defaultRenewalTime(Instant begin, Instant end) {
        return end.minus(Duration.between(begin, end).dividedBy(3));
    }
}
