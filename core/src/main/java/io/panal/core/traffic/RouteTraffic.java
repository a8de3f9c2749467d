package io.panal.core.traffic;

import io.panal.core.agent.TrafficReport;
import io.panal.core.model.Id;
import io.panal.core.model.RequestCounts;
import io.panal.core.model.Route;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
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

/// Adds up what the nodes report about each route. Without requests and failures it never wakes the leader.
public final class RouteTraffic {
    private static final Duration TICK = Duration.ofSeconds(5);
    /// An hour of one route takes about 25 kB.
    private static final int ROUTES_MAX = 2000;

    public record Key(Id<Service> service, String name) {}

    private final Map<Key, RequestCounts> countsSinceTick = new LinkedHashMap<>();
    /// The route with the oldest request comes first.
    private final SequencedMap<Key, RouteHistory> histories = new LinkedHashMap<>();

    private Optional<Instant> tickAt = Optional.empty();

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

    /// Tells whether a service has a route, and reads each service only once.
    public static Predicate<Key> routeExistsIn(View view) {
        Map<Id<Service>, Set<String>> names = new TreeMap<>();
        return key ->
                names.computeIfAbsent(key.service(), id -> routeNames(id, view)).contains(key.name());
    }

    private static Set<String> routeNames(Id<Service> id, View view) {
        return view.services().find(id).stream()
                .flatMap(service -> Routes.of(service.spec(), view).stream())
                .map(Route::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public Optional<Instant> wakeAt() {
        return tickAt;
    }

    /// @return all histories, if a tick was due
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
            RouteHistory next =
                    history.sinceCurrentTasksStarted(service, view).withTick(countsSinceTick.getOrDefault(key, RequestCounts.NONE), now);
            return isStopped(service) ? next.withoutFailure() : next;
        });
        boolean goesOn = !countsSinceTick.isEmpty()
                || histories.values().stream()
                        .anyMatch(history -> history.failure().isPresent());
        tickAt = goesOn ? Optional.of(now.plus(TICK)) : Optional.empty();
        countsSinceTick.clear();
        return Optional.of(Collections.unmodifiableMap(new LinkedHashMap<>(histories)));
    }

    /// Whoever scales a service to 0 knows that its clients get 503.
    private static boolean isStopped(Service service) {
        return service.spec().mode() instanceof ServiceSpec.Mode.Replicated replicated
                && replicated.count() == 0
                && !service.isAsleep();
    }
}
