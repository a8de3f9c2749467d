package io.panal.proxy.haproxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// What one HAProxy process has.
///
/// HAProxy 2.6 cannot add a backend while it runs, and a reload with a thousand certificates takes seconds. So it
/// starts with spare backends, and a target keeps its backend as long as it has routes.
///
/// @param backends the position is the number in the backend's name
/// @param routes the number of each route's backend
/// @param waits by the name of a backend, until when requests wait for a task, in seconds since 1970
/// @param certificates a digest for each host name
record Layout(
        List<Backend> backends,
        Map<String, Integer> routes,
        Map<String, Long> waits,
        Map<String, String> certificates,
        String thumbprint) {
    static final Layout NONE = new Layout(List.of(), Map.of(), Map.of(), Map.of(), "");

    private static final int SPARE_MIN = 16;

    /// From the moment in which a service loses its last task. By default a task has 10 s to stop, and the next one's
    /// health is checked after 30 s. Clients and proxies often give up after a minute.
    private static final Duration WAIT_FOR_TASK = Duration.ofSeconds(50);

    /// @param target as in [Sites]; empty for a spare one
    record Backend(String target, List<String> servers) {
        static final Backend SPARE = new Backend("", List.of());
    }

    /// A task's port in a backend.
    record Server(int backend, String address) {
        InetSocketAddress socketAddress() {
            int colon = address.lastIndexOf(':');
            return new InetSocketAddress(
                    InetAddress.ofLiteral(address.substring(0, colon)), Integer.parseInt(address.substring(colon + 1)));
        }
    }

    /// The layout for other sites. It has more backends only if the spare ones do not suffice.
    ///
    /// @param digests of the certificates, by host name
    Layout next(Sites wanted, Map<String, String> digests, Instant now) {
        List<Backend> next = new ArrayList<>();
        Map<String, Integer> numbers = new HashMap<>();
        // A backend that becomes spare in this step still has its former routes while the new ones are added.
        Deque<Integer> spare = new ArrayDeque<>();
        for (Backend backend : backends) {
            List<String> servers = wanted.servers().get(backend.target());
            if (servers != null) {
                numbers.put(backend.target(), next.size());
            } else if (backend.target().isEmpty()) {
                spare.add(next.size());
            }
            next.add(servers == null ? Backend.SPARE : new Backend(backend.target(), servers));
        }
        int missing = wanted.servers().size() - numbers.size() - spare.size();
        for (int more = missing > 0
                        ? missing + Math.max(SPARE_MIN, wanted.servers().size() / 4)
                        : 0;
                more > 0;
                more--) {
            spare.add(next.size());
            next.add(Backend.SPARE);
        }
        wanted.servers()
                .forEach((target, servers) ->
                        next.set(numbers.computeIfAbsent(target, _ -> spare.remove()), new Backend(target, servers)));
        Map<String, Integer> numbered = new TreeMap<>();
        wanted.targets().forEach((name, target) -> numbered.put(name, Objects.requireNonNull(numbers.get(target))));
        return new Layout(next, numbered, nextWaits(wanted, numbers, now), digests, wanted.thumbprint());
    }

    /// Nobody waits for a service that has had no ready task yet. Its port may have changed.
    private Map<String, Long> nextWaits(Sites wanted, Map<String, Integer> numbers, Instant now) {
        Map<String, Long> byService = new HashMap<>();
        for (int number = 0; number < backends.size(); number++) {
            Backend backend = backends.get(number);
            Long until = waits.get("b" + number);
            if (until != null || !backend.servers().isEmpty()) {
                byService.put(
                        Sites.service(backend.target()),
                        until != null ? until : now.plus(WAIT_FOR_TASK).getEpochSecond());
            }
        }
        Map<String, Long> next = new TreeMap<>();
        for (String target : wanted.awaited()) {
            Optional.ofNullable(byService.get(Sites.service(target)))
                    .ifPresent(until -> next.put("b" + numbers.get(target), until));
        }
        return next;
    }

    /// The targets for whose tasks requests still wait.
    List<String> awaited(Instant now) {
        return IntStream.range(0, backends.size())
                .filter(number -> waits.getOrDefault("b" + number, 0L) > now.getEpochSecond())
                .mapToObj(number -> backends.get(number).target())
                .toList();
    }

    Set<Server> servers() {
        Set<Server> servers = new LinkedHashSet<>();
        for (int number = 0; number < backends.size(); number++) {
            for (String address : backends.get(number).servers()) {
                servers.add(new Server(number, address));
            }
        }
        return servers;
    }
}
