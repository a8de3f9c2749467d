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

/// Keeps a cache of a cluster's state up to date, through any manager that responds. Not thread-safe; no method
/// blocks.
///
/// A late request is not cancelled. The reader probes all managers meanwhile, and switches to a manager whose
/// response arrives first. So a slow manager still updates the dashboard, and a frozen manager is abandoned within
/// seconds.
final class ClusterReader {
    /// The wait for a manager's response after which other managers are probed. Twice the last response time is
    /// added to the wait.
    private static final Duration LATE_AFTER = Duration.ofSeconds(2);

    /// The base timeout after which the dashboard shows a cluster that does not respond as unreachable. Twice the
    /// last response time is added.
    private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(8);
    /// The minimum time between two overlapping searches for a responding manager.
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(3);
    /// The delay before searching for a manager again after a quick failure.
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /// The interval at which the event stream is reopened, because a stream that a firewall has dropped looks like
    /// a quiet cluster.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(2);

    /// The interval at which a service with failures is read again: a crash loop ends without an event.
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(4);

    /// Finds a manager that responds.
    private final ManagerSelector managers;
    /// Passes the results of background requests back to this reader's thread.
    private final Consumer<Report> reports;
    /// The connections and the cache for the current manager; null while disconnected.
    private @Nullable ManagerSession session;
    /// The monotonic time at which the current search for a manager began, if any.
    private Optional<Duration> searchingSince = Optional.empty();
    /// The monotonic time from which another search for a manager may start.
    private Duration nextSearch;
    /// The reason why the cluster cannot be read; empty while a manager responds.
    private Optional<String> readError = Optional.empty();
    /// The monotonic time up to which the cache contains all changes; empty before the first complete read.
    private Optional<Duration> upToDateAt = Optional.empty();
    /// The most recently measured response time of the manager.
    private Duration latency = Duration.ZERO;

    /// A result that a background thread delivers to the [ClusterReader].
    sealed interface Report {
        /// Delivers a notification from the connections to a manager.
        record FromConnection(ManagerConnection connection, Notification notification) implements Report {}

        /// Reports that a search has found a responding manager.
        ///
        /// @param began the monotonic time at which the search started
        record Found(DaemonAddress manager, Duration began) implements Report {}

        /// Reports that no manager has responded to a search.
        ///
        /// @param began the monotonic time at which the search started
        record NotFound(IOException failure, Duration began) implements Report {}
    }

    /// The connections, the request schedule and the cache that last while the reader uses the same manager.
    private static final class ManagerSession {
        /// The HTTP connections to the manager, for events and list queries.
        final ManagerConnection connection;
        /// Decides when each list is fetched again from the manager.
        final RefreshSchedule plan = new RefreshSchedule();
        /// The nodes, services, tasks and networks read from this manager.
        final ClusterCache cache = new ClusterCache();
        /// The monotonic time at which the manager's event stream was last requested.
        Duration listenedAt;
        /// The time at which the conditions that expire were last marked for reading.
        Duration recheckedAt;
        /// Records whether the manager's event stream has opened.
        boolean isListening;

        ManagerSession(ManagerConnection connection, Duration now) {
            this.connection = connection;
            this.listenedAt = now;
            this.recheckedAt = now;
        }
    }

    /// Creates a reader that searches for a manager at the first [#step].
    ///
    /// @param reports the callback for other threads, which must pass each report to [#accept] on the reader's
    ///     thread
    ClusterReader(ManagerSelector managers, Consumer<Report> reports, Duration now) {
        this.managers = managers;
        this.reports = reports;
        this.nextSearch = now;
    }

    /// Sends the requests that are due, and searches for another manager if there is none or responses are late.
    ///
    /// @param isWatched whether any browser is viewing the cluster
    /// @return the latest time for the next call, if a request is scheduled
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
        // A list request without a response for so long has lost its connection.
        boolean isRenewed = now.minus(current.listenedAt).compareTo(RENEWAL_INTERVAL) > 0;
        if (isRenewed && !current.plan.hasReadSince(current.listenedAt)) {
            disconnect(now);
            return Optional.of(now);
        }
        if (isRenewed) {
            current.listenedAt = now;
            current.connection.openEventStream();
        }
        if (now.minus(current.recheckedAt).compareTo(RECHECK_INTERVAL) >= 0) {
            current.recheckedAt = now;
            current.cache.findExpiringConditions().forEach(id -> current.plan.markDue(PicturePart.SERVICES, id, now));
        }
        current.plan.takeDueRequests(now, isWatched, current.cache::hasService).forEach(current.connection::submit);
        return current.plan.nextRequestTime(now, isWatched);
    }

    /// Returns the monotonic start time of the oldest pending request or manager search, if any.
    private Optional<Duration> waitingSince() {
        ManagerSession current = session;
        if (current == null) {
            return searchingSince;
        }
        return current.isListening ? current.plan.waitingSince() : Optional.of(current.listenedAt);
    }

    /// Returns whether the manager's response to the oldest pending request is overdue by more than `time`. A
    /// response is expected within twice the last measured latency.
    private boolean hasWaited(Duration time, Duration now) {
        return waitingSince()
                .filter(since -> since.plus(time).plus(latency.multipliedBy(2)).compareTo(now) < 0)
                .isPresent();
    }

    /// Searches for a responding manager on a background thread, which delivers the result as a [Report].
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

    /// Handles a background result: a message from the current manager, or the outcome of a manager search.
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
                    var connection = new ManagerConnection(
                            manager,
                            (from, notification) -> reports.accept(new Report.FromConnection(from, notification)));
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

    /// Returns whether the dashboard still needs to find another manager, because no response has arrived since
    /// the search began.
    private boolean isSearchStillNeeded(Duration began) {
        return waitingSince().filter(since -> since.compareTo(began) <= 0).isPresent();
    }

    /// Updates the cache and the refresh schedule for a manager's event or response, or disconnects after a
    /// failure.
    private void accept(ManagerSession current, Notification notification, Duration now) {
        switch (notification) {
            case Notification.Listening(boolean isPanal) -> {
                latency = now.minus(current.listenedAt);
                current.isListening = true;
                current.plan.onEventStreamOpened(isPanal, now);
            }
            case Notification.Changed(PicturePart part, String service) -> onChange(current, part, service, now);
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

    /// Merges a list response into the cache, and updates the freshness and latency figures.
    private void accept(ManagerSession current, ListQuery question, List<JsonObject> response, Duration now) {
        boolean isFirst = !current.plan.isComplete();
        current.plan.onResponse(question, now);
        DownNodes down = current.cache.downNodes();
        Set<String> added = current.cache.accept(question, response);
        if (current.cache.hasConditions() && !down.equals(current.cache.downNodes())) {
            current.plan.markStale(PicturePart.SERVICES, "", now);
        }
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

    /// Marks the cluster as unreachable, with the failure's message as the reason.
    private void fail(IOException failure) {
        readError = Optional.of(Objects.requireNonNullElse(failure.getMessage(), ""));
    }

    /// Closes the connections to the current manager. The next [#step] opens new connections.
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

    /// Returns the latest known state of the cluster, marked as unreachable after a failure.
    ///
    /// @param last the previous result, which is reused while there is no complete newer state
    ClusterObservation snapshot(ClusterObservation last, Instant now) {
        ManagerSession current = session;
        if (readError.isPresent()) {
            return last.asUnreachable(readError.get());
        }
        return current != null && current.plan.isComplete() ? current.cache.buildSnapshot(now) : last;
    }

    /// Returns the monotonic time up to which the cached state contains all changes, or empty before the first
    /// complete read.
    Optional<Duration> upToDateAt() {
        return upToDateAt;
    }

    /// Returns the most recently measured response time of the manager.
    Duration latency() {
        return latency;
    }

    /// Marks what an event has outdated. A task's event also outdates its service's condition. A crash loop makes
    /// events without end, so those wait for the next regular read.
    private static void onChange(ManagerSession current, PicturePart part, String service, Duration now) {
        boolean isTask = part == PicturePart.TASKS;
        List<PicturePart> parts =
                isTask && current.cache.hasConditions() ? List.of(part, PicturePart.SERVICES) : List.of(part);
        for (PicturePart outdated : parts) {
            if (isTask && current.cache.isCrashing(service)) {
                current.plan.markDue(outdated, service, now);
            } else {
                current.plan.onEvent(outdated, service, now);
            }
        }
    }
}
