package io.panal.web.cluster;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// What must be read again of one list. One question is under way at a time, so answers come in order.
final class RefreshBacklog {
    /// More ids make too long a request.
    private static final int FILTER_IDS_MAX = 50;

    private final PicturePart part;
    private final Set<String> services = new HashSet<>();
    private boolean needsFullList;
    private boolean isUrgent;
    private Optional<Duration> dueSince = Optional.empty();
    private Optional<InFlightRequest> inFlight = Optional.empty();
    private Optional<Duration> readAt = Optional.empty();
    private Duration lastLatency = Duration.ZERO;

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

    /// What is due; of nodes at least the managers. Whatever is added from now on needs another question.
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

    /// When the question that is under way was asked.
    Optional<Duration> inFlightSince() {
        return inFlight.map(InFlightRequest::at);
    }

    /// When the last question that has its answer was asked.
    Optional<Duration> readAt() {
        return readAt;
    }

    /// How long the last answer took.
    Duration lastLatency() {
        return lastLatency;
    }

    /// When the oldest change became known that no answer contains yet.
    Optional<Duration> behindSince() {
        return inFlight.map(InFlightRequest::dueSince).or(() -> dueSince);
    }
}
