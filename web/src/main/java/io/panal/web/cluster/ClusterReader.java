package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.json.JsonObject;
import io.panal.web.cluster.ManagerConnection.Notification;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of a cluster up to date, through whichever manager answers. Use it in one thread; no method blocks.
///
/// It does not give up an answer because it is late. It asks all managers meanwhile, and changes to one whose answer
/// overtakes the late one. So a slow manager keeps the picture moving, and a frozen one is left within seconds.
final class ClusterReader {
    /// An answer is late after this time, and after twice the time of the last one.
    private static final Duration LATE_AFTER = Duration.ofSeconds(2);

    private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(8);
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(3);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /// A stream of events that a firewall has dropped looks like a quiet cluster, so it is opened anew after
    /// this time.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(2);

    private final ManagerSelector managers;
    private final Consumer<Report> reports;
    private @Nullable ManagerSession session;
    private Optional<Duration> searchingSince = Optional.empty();
    private Duration nextSearch;
    private Optional<String> readError = Optional.empty();
    private Optional<Duration> upToDateAt = Optional.empty();
    private Duration latency = Duration.ZERO;

    /// What other threads tell the reader.
    sealed interface Report {
        record FromConnection(ManagerConnection connection, Notification notification) implements Report {}

        record Found(DaemonAddress manager, Duration began) implements Report {}

        record NotFound(IOException failure, Duration began) implements Report {}
    }

    /// The time with one manager.
    private static final class ManagerSession {
        final ManagerConnection connection;
        final RefreshSchedule plan = new RefreshSchedule();
        final ClusterCache cache = new ClusterCache();
        Duration listenedAt;
        boolean isListening;

        ManagerSession(ManagerConnection connection, Duration now) {
            this.connection = connection;
            this.listenedAt = now;
        }
    }

    /// @param reports is called on other threads, and must hand each to [#accept]
    ClusterReader(ManagerSelector managers, Consumer<Report> reports, Duration now) {
        this.managers = managers;
        this.reports = reports;
        this.nextSearch = now;
    }

    /// Asks what is due.
    ///
    /// @return when to call this again at the latest, if a question waits for its time
    Optional<Duration> step(Duration now, boolean isWatched) {
        ManagerSession current = session;
        boolean isLate = hasWaited(LATE_AFTER, now);
        managers.prefer(Optional.ofNullable(current)
                .filter(candidate -> !isLate && candidate.plan.isComplete())
                .map(candidate -> candidate.connection.manager()));
        if ((current == null || isLate) && nextSearch.compareTo(now) <= 0) {
            startManagerSearch(now);
        }
        if (readError.isEmpty() && hasWaited(UNREACHABLE_AFTER, now)) {
            readError = Optional.of("no response within %d seconds".formatted(UNREACHABLE_AFTER.toSeconds()));
        }
        if (current == null) {
            return Optional.of(nextSearch);
        }
        // A list that stays without an answer for so long has lost its connection.
        boolean isRenewed = now.minus(current.listenedAt).compareTo(RENEWAL_INTERVAL) > 0;
        if (isRenewed && !current.plan.hasReadSince(current.listenedAt)) {
            disconnect(now);
            return Optional.of(now);
        }
        if (isRenewed) {
            current.listenedAt = now;
            current.connection.openEventStream();
        }
        current.plan.takeDueRequests(now, isWatched, current.cache::hasService).forEach(current.connection::submit);
        return current.plan.nextRequestTime(now, isWatched);
    }

    private Optional<Duration> waitingSince() {
        ManagerSession current = session;
        if (current == null) {
            return searchingSince;
        }
        return current.isListening ? current.plan.waitingSince() : Optional.of(current.listenedAt);
    }

    private boolean hasWaited(Duration time, Duration now) {
        return waitingSince()
                .filter(since -> since.plus(time).plus(latency.multipliedBy(2)).compareTo(now) < 0)
                .isPresent();
    }

    private void startManagerSearch(Duration now) {
        boolean isInDoubt = session != null || readError.isPresent();
        searchingSince = Optional.of(searchingSince.orElse(now));
        nextSearch = now.plus(Collections.max(List.of(SEARCH_INTERVAL, latency)));
        Thread _ = Thread.ofVirtual().name("manager search").start(() -> {
            try {
                reports.accept(new Report.Found(isInDoubt ? managers.probeAll() : managers.select(), now));
            } catch (IOException failure) {
                reports.accept(new Report.NotFound(failure, now));
            }
        });
    }

    void accept(Report report, Duration now) {
        ManagerSession current = session;
        switch (report) {
            case Report.FromConnection(ManagerConnection connection, Notification notification) -> {
                if (current != null && current.connection.equals(connection)) {
                    accept(current, notification, now);
                }
            }
            case Report.Found(DaemonAddress manager, Duration began) -> {
                if (isSearchStillNeeded(began)) {
                    disconnect(now);
                    latency = now.minus(began);
                    var connection = new ManagerConnection(manager, (from, notification) -> reports.accept(new Report.FromConnection(from, notification)));
                    session = new ManagerSession(connection, now);
                    connection.openEventStream();
                }
            }
            case Report.NotFound(IOException failure, Duration began) -> {
                if (isSearchStillNeeded(began)) {
                    fail(failure);
                    // After a long wait, other searches are under way.
                    nextSearch = now.minus(began).compareTo(SEARCH_INTERVAL) < 0 ? now.plus(RETRY_DELAY) : nextSearch;
                }
            }
        }
    }

    /// Whether nothing has answered since a search began.
    private boolean isSearchStillNeeded(Duration began) {
        return waitingSince().filter(since -> since.compareTo(began) <= 0).isPresent();
    }

    private void accept(ManagerSession current, Notification notification, Duration now) {
        switch (notification) {
            case Notification.Listening(boolean isPanal) -> {
                latency = now.minus(current.listenedAt);
                current.isListening = true;
                current.plan.onEventStreamOpened(isPanal, now);
            }
            case Notification.Changed(PicturePart part, String service)
            when part == PicturePart.TASKS && current.cache.isCrashing(service) -> current.plan.onCrashLoopEvent(service, now);
            case Notification.Changed(PicturePart part, String service) -> current.plan.onEvent(part, service, now);
            case Notification.ListReceived(ListQuery question, List<JsonObject> response) ->
                accept(current, question, response, now);
            case Notification.ServiceNotFound(ListQuery.OfServices question) -> {
                current.plan.onResponse(question, now);
                for (String service : question.services()) {
                    current.plan.markStale(PicturePart.SERVICES, service, now);
                    current.plan.markStale(PicturePart.TASKS, service, now);
                }
            }
            case Notification.Lost(IOException failure) -> {
                disconnect(now);
                // If a manager that served well has ended, another one may take over unnoticed.
                if (!current.plan.isComplete() || now.minus(current.listenedAt).compareTo(RETRY_DELAY) < 0) {
                    nextSearch = now.plus(RETRY_DELAY);
                }
                if (!current.plan.isComplete()) {
                    fail(failure);
                }
            }
        }
    }

    private void accept(ManagerSession current, ListQuery question, List<JsonObject> response, Duration now) {
        boolean isFirst = !current.plan.isComplete();
        current.plan.onResponse(question, now);
        Set<String> added = current.cache.accept(question, response);
        if (!isFirst) {
            added.forEach(service -> current.plan.markStale(PicturePart.TASKS, service, now));
        }
        if (current.plan.isComplete()) {
            upToDateAt = Optional.of(current.plan.upToDateAsOf());
            latency = current.plan.pollLatency();
            if (isFirst || question.part() == PicturePart.NODES) {
                readError = Optional.empty();
            }
        }
    }

    private void fail(IOException failure) {
        readError = Optional.of(Objects.requireNonNullElse(failure.getMessage(), ""));
    }

    /// Closes the connections. The next step opens others.
    void disconnect(Duration now) {
        ManagerSession previous = session;
        session = null;
        searchingSince = Optional.empty();
        nextSearch = now;
        managers.prefer(Optional.empty());
        if (previous != null) {
            previous.connection.close();
        }
    }

    /// The cluster as far as it is known.
    ///
    /// @param last stays while there is nothing better
    ClusterObservation snapshot(ClusterObservation last, Instant now) {
        ManagerSession current = session;
        if (readError.isPresent()) {
            return last.asUnreachable(readError.get());
        }
        return current != null && current.plan.isComplete() ? current.cache.buildSnapshot(now) : last;
    }

    /// The sighting contains all that happened before this time; empty before the first one.
    Optional<Duration> upToDateAt() {
        return upToDateAt;
    }

    /// How long an answer takes.
    Duration latency() {
        return latency;
    }
}
