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

/// Decides what to ask one manager and when, and knows how old the answers are. All times count from the same
/// arbitrary start.
///
/// It asks for the managers every two seconds, and for everything else after an event. Docker has no events for
/// tasks, so
/// there it asks for all tasks up to five times a second.
final class RefreshSchedule {
    private static final Duration TASK_POLL_INTERVAL_MIN = Duration.ofMillis(200);
    private static final Duration EVENT_REFRESH_INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration REFRESH_INTERVAL_MAX = Duration.ofSeconds(2);

    private final Map<PicturePart, RefreshBacklog> backlogs = new EnumMap<>(PicturePart.class);
    private boolean hasTaskEvents;

    /// The events flow from now on. Anything may have changed before.
    void onEventStreamOpened(boolean isPanal, Duration now) {
        hasTaskEvents |= isPanal;
        for (PicturePart part : PicturePart.values()) {
            backlog(part).markAllStale(now);
        }
    }

    private RefreshBacklog backlog(PicturePart part) {
        return backlogs.computeIfAbsent(part, RefreshBacklog::new);
    }

    /// @param service the service that has changed, or whose task has
    void onEvent(PicturePart part, String service, Duration now) {
        // A proxy may hide the engine's name.
        hasTaskEvents |= part == PicturePart.TASKS;
        markStale(part, service, now);
    }

    /// A task of a service in a crash loop has changed. These never rest, so they are read every two seconds.
    void onCrashLoopEvent(String service, Duration now) {
        backlog(PicturePart.TASKS).markStale(service, now);
    }

    /// @param service empty for the whole list
    void markStale(PicturePart part, String service, Duration now) {
        if (service.isEmpty()) {
            backlog(part).markAllStale(now);
        } else {
            backlog(part).markUrgent(service, now);
        }
    }

    /// Whether each list has been read.
    boolean isComplete() {
        return List.of(PicturePart.values()).stream()
                .allMatch(part -> backlog(part).readAt().isPresent());
    }

    /// Whether each list has answered a question from after this time.
    boolean hasReadSince(Duration time) {
        return isComplete()
                && backlogs.values().stream()
                        .allMatch(backlog -> backlog.readAt().orElseThrow().compareTo(time) >= 0);
    }

    /// The questions whose time has come; they count as asked.
    ///
    /// @param isKnown whether a service with this id is known; the engine refuses to list the tasks of a removed
    ///     service
    List<ListQuery> takeDueRequests(Duration now, boolean isWatched, Predicate<String> isKnown) {
        if (isComplete()) {
            backlog(PicturePart.TASKS).forget(isKnown.negate());
        }
        List<ListQuery> requests = new ArrayList<>();
        for (PicturePart part : PicturePart.values()) {
            if (nextRequestTime(part, now, isWatched).filter(at -> at.compareTo(now) <= 0).isPresent()) {
                if (isPolled(part)) {
                    backlog(part).markAllStale(now);
                }
                requests.add(backlog(part).startRequest(now));
            }
        }
        return requests;
    }

    void onResponse(ListQuery request, Duration now) {
        backlog(request.part()).onResponse(now);
    }

    /// When to ask next, unless an event or an answer comes first.
    Optional<Duration> nextRequestTime(Duration now, boolean isWatched) {
        return backlogs.keySet().stream()
                .flatMap(part -> nextRequestTime(part, now, isWatched).stream())
                .min(Comparator.naturalOrder());
    }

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
        return refreshInterval(part).map(pause -> backlog.readAt().orElseThrow().plus(isWatched ? pause : REFRESH_INTERVAL_MAX));
    }

    /// From one question to the next: longer if answers keep the engine busy, but not if they only travel for long.
    private Optional<Duration> refreshInterval(PicturePart part) {
        Duration work = backlog(part).lastLatency().minus(backlog(PicturePart.NODES).lastLatency());
        if (isPolled(part)) {
            return Optional.of(clampInterval(work.multipliedBy(10), TASK_POLL_INTERVAL_MIN));
        }
        if (backlog(part).isUrgent()) {
            return Optional.of(clampInterval(work.multipliedBy(4), EVENT_REFRESH_INTERVAL_MIN));
        }
        return part == PicturePart.NODES || backlog(part).isDue() ? Optional.of(REFRESH_INTERVAL_MAX) : Optional.empty();
    }

    private static Duration clampInterval(Duration interval, Duration minimum) {
        return Collections.min(List.of(Collections.max(List.of(interval, minimum)), REFRESH_INTERVAL_MAX));
    }

    private boolean isPolled(PicturePart part) {
        return part == PicturePart.TASKS && !hasTaskEvents;
    }

    /// The answers contain all that happened before this time. Call it only if the plan is complete.
    Duration upToDateAsOf() {
        return backlogs.keySet().stream()
                .flatMap(part -> (part == PicturePart.NODES || isPolled(part)
                                ? backlog(part).readAt()
                                : backlog(part).behindSince())
                        .stream())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// How long the answers take that are asked for again and again.
    Duration pollLatency() {
        PicturePart other = hasTaskEvents ? PicturePart.NODES : PicturePart.TASKS;
        return Collections.max(
                List.of(backlog(PicturePart.NODES).lastLatency(), backlog(other).lastLatency()));
    }

    /// Since when the question for the nodes has had no answer.
    Optional<Duration> waitingSince() {
        return backlog(PicturePart.NODES).inFlightSince();
    }
}
