package io.panal.web.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Schedules the dashboard's list requests to one manager, and tracks how stale the responses are. All times are
/// monotonic, from the same arbitrary origin.
///
/// The managers are polled every two seconds; every other list is refreshed after an event. Docker has no events
/// for tasks, so Docker's tasks are polled up to five times a second.
final class RefreshSchedule {
    /// The shortest interval for polling the tasks of an engine without task events, such as Docker.
    private static final Duration TASK_POLL_INTERVAL_MIN = Duration.ofMillis(200);
    /// The shortest time between two requests for a list that events have marked as stale.
    private static final Duration EVENT_REFRESH_INTERVAL_MIN = Duration.ofMillis(100);
    /// The slowest refresh interval of the dashboard's lists, used without viewers and for non-urgent changes.
    private static final Duration REFRESH_INTERVAL_MAX = Duration.ofSeconds(2);

    /// The stale entries and pending request of each list: nodes, services, tasks and networks.
    private final Map<PicturePart, RefreshBacklog> backlogs = new EnumMap<>(PicturePart.class);
    /// Records whether the engine sends task events, so that tasks need no polling.
    private boolean hasTaskEvents;

    /// Marks all lists as stale when the event stream opens, because earlier changes were missed.
    void onEventStreamOpened(boolean isPanal, Duration now) {
        hasTaskEvents |= isPanal;
        for (PicturePart part : PicturePart.values()) {
            backlog(part).markAllStale(now);
        }
    }

    /// Returns the tracker of the objects that the dashboard must refetch for one Engine API list, such as the
    /// tasks. Creates the tracker on first use.
    private RefreshBacklog backlog(PicturePart part) {
        return backlogs.computeIfAbsent(part, RefreshBacklog::new);
    }

    /// Schedules a refresh of one of the dashboard's cached object lists, after the daemon has reported a change.
    ///
    /// @param service the id of the service that changed or whose task changed; empty for the whole list
    void onEvent(PicturePart part, String service, Duration now) {
        // A proxy may hide the engine's name.
        hasTaskEvents |= part == PicturePart.TASKS;
        markStale(part, service, now);
    }

    /// Marks a service or its tasks for the next regular read.
    void markDue(PicturePart part, String service, Duration now) {
        backlog(part).markStale(service, now);
    }

    /// Marks one service's entries in a list as needing a refresh.
    ///
    /// @param service the service's id; empty for the whole list
    void markStale(PicturePart part, String service, Duration now) {
        if (service.isEmpty()) {
            backlog(part).markAllStale(now);
        } else {
            backlog(part).markUrgent(service, now);
        }
    }

    /// Returns whether the nodes, services, tasks and networks have each been fetched at least once.
    boolean isComplete() {
        return List.of(PicturePart.values()).stream()
                .allMatch(part -> backlog(part).readAt().isPresent());
    }

    /// Returns whether all of the dashboard's cached lists of cluster objects are at least as fresh as `time`. A
    /// list's freshness is the time at which the request was sent.
    boolean hasReadSince(Duration time) {
        return isComplete()
                && backlogs.values().stream()
                        .allMatch(backlog -> backlog.readAt().orElseThrow().compareTo(time) >= 0);
    }

    /// Returns the API list requests that the dashboard must send now to refresh the cluster state. Marks each
    /// request as in flight.
    ///
    /// @param isWatched whether a user is viewing the dashboard; otherwise the longest refresh interval applies
    /// @param isKnown whether a service with this id is known; the daemon refuses to list the tasks of a removed
    ///     service
    List<ListQuery> takeDueRequests(Duration now, boolean isWatched, Predicate<String> isKnown) {
        if (isComplete()) {
            backlog(PicturePart.TASKS).forget(isKnown.negate());
        }
        List<ListQuery> requests = new ArrayList<>();
        for (PicturePart part : PicturePart.values()) {
            if (nextRequestTime(part, now, isWatched)
                    .filter(at -> at.compareTo(now) <= 0)
                    .isPresent()) {
                if (isPolled(part)) {
                    backlog(part).markAllStale(now);
                }
                requests.add(backlog(part).startRequest(now));
            }
        }
        return requests;
    }

    /// Marks a list request as completed, which allows the next request for that list.
    void onResponse(ListQuery request, Duration now) {
        backlog(request.part()).onResponse(now);
    }

    /// Returns the time at which the next request is due, unless an event or response arrives first; empty if none
    /// is scheduled.
    Optional<Duration> nextRequestTime(Duration now, boolean isWatched) {
        return backlogs.keySet().stream()
                .flatMap(part -> nextRequestTime(part, now, isWatched).stream())
                .min(Comparator.naturalOrder());
    }

    /// Returns the monotonic time at which a list should be fetched next; empty if a request is in flight or none
    /// is needed.
    ///
    /// @param isWatched whether a browser is viewing the cluster
    private Optional<Duration> nextRequestTime(PicturePart part, Duration now, boolean isWatched) {
        RefreshBacklog backlog = backlog(part);
        if (backlog.inFlightSince().isPresent()) {
            return Optional.empty();
        }
        if (backlog.readAt().isEmpty()) {
            return backlog.isDue() ? Optional.of(now) : Optional.empty();
        }
        if (part != PicturePart.NODES && !isComplete()) {
            return Optional.empty();
        }
        return refreshInterval(part)
                .map(pause -> backlog.readAt().orElseThrow().plus(isWatched ? pause : REFRESH_INTERVAL_MAX));
    }

    /// Returns how often the dashboard refetches an Engine API list, such as the tasks; empty if no refresh is
    /// needed. The interval grows with the daemon's processing time, but not with network latency.
    private Optional<Duration> refreshInterval(PicturePart part) {
        Duration work =
                backlog(part).lastLatency().minus(backlog(PicturePart.NODES).lastLatency());
        if (isPolled(part)) {
            return Optional.of(clampInterval(work.multipliedBy(10), TASK_POLL_INTERVAL_MIN));
        }
        if (backlog(part).isUrgent()) {
            return Optional.of(clampInterval(work.multipliedBy(4), EVENT_REFRESH_INTERVAL_MIN));
        }
        return part == PicturePart.NODES || backlog(part).isDue()
                ? Optional.of(REFRESH_INTERVAL_MAX)
                : Optional.empty();
    }

    /// Limits a refresh interval to the range from `minimum` to [#REFRESH_INTERVAL_MAX].
    private static Duration clampInterval(Duration interval, Duration minimum) {
        return Collections.min(List.of(Collections.max(List.of(interval, minimum)), REFRESH_INTERVAL_MAX));
    }

    /// Returns whether the dashboard must poll for this kind of object. True only for tasks, if the engine sends
    /// no task events, as with Docker.
    private boolean isPolled(PicturePart part) {
        return part == PicturePart.TASKS && !hasTaskEvents;
    }

    /// Returns the time up to which the responses reflect all changes in the swarm. Requires [#isComplete].
    Duration upToDateAsOf() {
        return backlogs.keySet().stream()
                .flatMap(part -> (part == PicturePart.NODES || isPolled(part)
                                ? backlog(part).readAt()
                                : backlog(part).behindSince())
                        .stream())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Returns the response time of the slowest periodically polled list.
    Duration pollLatency() {
        PicturePart other = hasTaskEvents ? PicturePart.NODES : PicturePart.TASKS;
        return Collections.max(
                List.of(backlog(PicturePart.NODES).lastLatency(), backlog(other).lastLatency()));
    }

    /// Returns since when the dashboard has waited for the manager to list the nodes; empty if no such request is
    /// in flight.
    Optional<Duration> waitingSince() {
        return backlog(PicturePart.NODES).inFlightSince();
    }
}
