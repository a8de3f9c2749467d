package io.panal.web.cluster;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Tracks which objects of an Engine API list, such as the tasks, must be fetched again. Only one request is in
/// flight at a time, so responses arrive in order.
final class RefreshBacklog {
    /// Limits the service IDs in a request's filter. With more IDs the request would be too long, so the whole
    /// list is fetched.
    private static final int FILTER_IDS_MAX = 50;

    private final PicturePart part;
    private final Set<String> services = new HashSet<>();
    private boolean needsFullList;
    private boolean isUrgent;
    private Optional<Duration> dueSince = Optional.empty();
    private Optional<InFlightRequest> inFlight = Optional.empty();
    private Optional<Duration> readAt = Optional.empty();
    private Duration lastLatency = Duration.ZERO;

    /// The timing of the request that awaits a response, on the monotonic clock.
    ///
    /// @param at the time at which the request was sent
    /// @param dueSince the time at which the oldest covered change became known
    private record InFlightRequest(Duration at, Duration dueSince) {}

    RefreshBacklog(PicturePart part) {
        this.part = part;
    }

    void markAllStale(Duration now) {
        needsFullList = true;
        isUrgent = true;
        dueSince = Optional.of(dueSince.orElse(now));
    }

    void markUrgent(String service, Duration now) {
        isUrgent = true;
        markStale(service, now);
    }

    /// Marks a service for the next request, without making that request urgent.
    void markStale(String service, Duration now) {
        services.add(service);
        dueSince = Optional.of(dueSince.orElse(now));
    }

    void forget(Predicate<String> isGone) {
        services.removeIf(isGone);
        dueSince = needsFullList || !services.isEmpty() ? dueSince : Optional.empty();
    }

    boolean isDue() {
        return dueSince.isPresent();
    }

    boolean isUrgent() {
        return isDue() && isUrgent;
    }

    /// Returns the query for all stale objects, and empties the backlog. A query for nodes covers at least the
    /// managers. Changes from now on need another request.
    ListQuery startRequest(Duration now) {
        ListQuery question;
        if (needsFullList || services.size() > FILTER_IDS_MAX) {
            question = new ListQuery.All(part);
        } else {
            question =
                    part == PicturePart.NODES ? new ListQuery.ManagerNodes() : new ListQuery.OfServices(part, services);
        }
        inFlight = Optional.of(new InFlightRequest(now, dueSince.orElse(now)));
        services.clear();
        needsFullList = false;
        isUrgent = false;
        dueSince = Optional.empty();
        return question;
    }

    void onResponse(Duration now) {
        Duration began = inFlight.orElseThrow().at();
        readAt = Optional.of(began);
        lastLatency = now.minus(began);
        inFlight = Optional.empty();
    }

    /// Returns the monotonic time at which the request in flight was sent, or empty if there is none.
    Optional<Duration> inFlightSince() {
        return inFlight.map(InFlightRequest::at);
    }

    /// Returns the monotonic time at which the last completed request was sent, or empty before the first
    /// response.
    Optional<Duration> readAt() {
        return readAt;
    }

    /// Returns the time that the last completed request took.
    Duration lastLatency() {
        return lastLatency;
    }

    /// Returns the monotonic time at which the oldest change became known that no response contains yet, or empty
    /// if the list is current.
    Optional<Duration> behindSince() {
        return inFlight.map(InFlightRequest::dueSince).or(() -> dueSince);
    }
}
