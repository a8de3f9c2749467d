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

    /// The tracked Engine API list: nodes, services, tasks or networks.
    private final PicturePart part;
    /// The IDs of the services whose cached objects, such as tasks, are stale and must be fetched again.
    private final Set<String> services = new HashSet<>();
    /// Records whether the next request must fetch the whole list, without a filter.
    private boolean needsFullList;
    /// Indicates that the dashboard must fetch this list of API objects promptly, without waiting for the next
    /// periodic refresh.
    private boolean isUrgent;
    /// The monotonic time since which the dashboard's list has needed another fetch. Empty if the requests already
    /// sent cover all known changes.
    private Optional<Duration> dueSince = Optional.empty();
    /// The list request that awaits a response, if any.
    private Optional<InFlightRequest> inFlight = Optional.empty();
    /// The monotonic time as of which the cached list is current: the start of the last completed request.
    private Optional<Duration> readAt = Optional.empty();
    /// The time that the last completed list request took.
    private Duration lastLatency = Duration.ZERO;

    /// The timing of the request that awaits a response, on the monotonic clock.
    ///
    /// @param at the time at which the request was sent
    /// @param dueSince the time at which the oldest covered change became known
    private record InFlightRequest(Duration at, Duration dueSince) {}

    RefreshBacklog(PicturePart part) {
        this.part = part;
    }

    /// Requests a prompt refresh of the whole list.
    ///
    /// @param now the monotonic time
    void markAllStale(Duration now) {
        needsFullList = true;
        isUrgent = true;
        dueSince = Optional.of(dueSince.orElse(now));
    }

    /// Requests a prompt refresh of one service's entries in the list.
    ///
    /// @param now the monotonic time
    void markUrgent(String service, Duration now) {
        isUrgent = true;
        markStale(service, now);
    }

    /// Marks a service's entries in the dashboard's cached list as outdated, so that the next regular refresh
    /// fetches these entries again.
    void markStale(String service, Duration now) {
        services.add(service);
        dueSince = Optional.of(dueSince.orElse(now));
    }

    /// Cancels the pending refresh for the service IDs that match `isGone`.
    void forget(Predicate<String> isGone) {
        services.removeIf(isGone);
        dueSince = needsFullList || !services.isEmpty() ? dueSince : Optional.empty();
    }

    /// Returns whether a new request is needed to refresh stale entries of the cached list.
    boolean isDue() {
        return dueSince.isPresent();
    }

    /// Returns whether the dashboard's cached copy of this Engine API list has stale entries that must be
    /// refreshed promptly.
    boolean isUrgent() {
        return isDue() && isUrgent;
    }

    /// Begins a refresh of the cached list: returns the Engine API query for all stale objects, and empties the
    /// backlog. A query for nodes covers at least the managers. Later changes need another request.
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

    /// Marks the list request in flight as completed, and records the latency.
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

    /// Returns the monotonic time as of which the cached list is current: the start of the last completed request.
    /// Empty before the first response.
    Optional<Duration> readAt() {
        return readAt;
    }

    /// Returns the time that the last completed request took.
    Duration lastLatency() {
        return lastLatency;
    }

    /// Returns the monotonic time since which the cached list is known to be stale, or empty if the list is
    /// current.
    Optional<Duration> behindSince() {
        return inFlight.map(InFlightRequest::dueSince).or(() -> dueSince);
    }
}
