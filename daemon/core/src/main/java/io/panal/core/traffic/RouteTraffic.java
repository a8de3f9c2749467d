package io.panal.core.traffic;

import io.panal.api.model.Id;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.agent.TrafficReport;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Aggregates the nodes' request counts into a history for each route. Without requests and failures, the leader
/// is never woken for this work.
public final class RouteTraffic {
    /// The interval at which buffered request counts are added to the routes' histories.
    private static final Duration TICK = Duration.ofSeconds(5);
    /// Limits the routes that have a history. An hour of history takes about 25 kB per route.
    private static final int ROUTES_MAX = 2000;

    /// Identifies a route by service and by name (host and path).
    public record Key(Id<Service> service, String name) {}

    /// The request counts that nodes have reported for each route since the histories were last updated.
    private final Map<Key, RequestCounts> countsSinceTick = new LinkedHashMap<>();
    /// The history of each route, with the least recently requested route first, for eviction.
    private final SequencedMap<Key, RouteHistory> histories = new LinkedHashMap<>();

    /// The time of the next update of the HTTPS routes' traffic statistics; empty while there are no requests or
    /// failures.
    private Optional<Instant> tickAt = Optional.empty();

    /// Buffers a node's request counts until the next periodic update of the routes' traffic history. Ignores
    /// unknown routes.
    public void recordTraffic(TrafficReport report, View view, Instant now) {
        Predicate<Key> exists = routeExistsIn(view);
        for (TrafficReport.OfRoute route : report.routes()) {
            var key = new Key(route.service(), route.name());
            if (histories.containsKey(key) || exists.test(key)) {
                countsSinceTick.merge(key, route.counts(), RequestCounts::plus);
                tickAt = tickAt.or(() -> Optional.of(now));
            }
        }
    }

    /// Returns a predicate that tests whether a route exists in the cluster state, and caches each service's route
    /// names.
    public static Predicate<Key> routeExistsIn(View view) {
        Map<Id<Service>, Set<String>> names = new TreeMap<>();
        return key ->
                names.computeIfAbsent(key.service(), id -> routeNames(id, view)).contains(key.name());
    }

    /// Returns the host-and-path names of a service's HTTPS routes; empty for an unknown service.
    private static Set<String> routeNames(Id<Service> id, View view) {
        return view.services().find(id).stream()
                .flatMap(service -> Routes.of(service.spec(), view).stream())
                .map(Route::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns when [#tick] must next update the routes' traffic history; empty while the routes have neither
    /// requests nor failures.
    public Optional<Instant> wakeAt() {
        return tickAt;
    }

    /// Updates the request statistics and failure status of all HTTPS routes, at most every five seconds. Adds the
    /// request counts received since the last update, and forgets removed routes.
    ///
    /// @return the statistics of all routes; empty if no update was due
    public Optional<Map<Key, RouteHistory>> tick(View view, Instant now) {
        if (tickAt.isEmpty() || tickAt.get().isAfter(now)) {
            return Optional.empty();
        }
        countsSinceTick.keySet().forEach(key -> histories.putLast(key, histories.getOrDefault(key, RouteHistory.NONE)));
        histories.keySet().removeIf(routeExistsIn(view).negate());
        while (histories.size() > ROUTES_MAX) {
            histories.pollFirstEntry();
        }
        histories.replaceAll((key, history) -> {
            Service service = view.services().require(key.service());
            RouteHistory next = history.sinceCurrentTasksStarted(service, view)
                    .withTick(countsSinceTick.getOrDefault(key, RequestCounts.NONE), now);
            return isStopped(service) ? next.withoutFailure() : next;
        });
        boolean goesOn = !countsSinceTick.isEmpty()
                || histories.values().stream()
                        .anyMatch(history -> history.failure().isPresent());
        tickAt = goesOn ? Optional.of(now.plus(TICK)) : Optional.empty();
        countsSinceTick.clear();
        return Optional.of(Collections.unmodifiableMap(new LinkedHashMap<>(histories)));
    }

    /// Returns whether a user has scaled the service to 0, in which case 503 responses are expected and not a
    /// failure.
    private static boolean isStopped(Service service) {
        return service.spec().mode() instanceof ServiceSpec.Mode.Replicated replicated
                && replicated.count() == 0
                && !service.isAsleep();
    }
}
