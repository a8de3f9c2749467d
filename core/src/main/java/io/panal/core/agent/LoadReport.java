package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The load of services that scale, as one node sees it. It replaces the node's former report, and omits a service
/// that has no load and has had no request since then.
///
/// @param requests the requests that are open or waiting at this node's proxy, by the service's id
/// @param millicores by the service's id: what its tasks on this node use
/// @param withAnonymousFiles ids of services whose task here has files in an anonymous volume
/// @param connections by the service's id: the TCP connections of its tasks here, which confirm the requests that
///     other nodes report. Empty from release 0.2.0
/// @param traffic the requests of all routes; here, because a leader of 0.2.0 could not read a new message
public record LoadReport(
        Map<String, Integer> requests,
        Map<String, Integer> millicores,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> withAnonymousFiles,
        Optional<Map<String, Integer>> connections,
        Optional<TrafficReport> traffic) {
    public static final LoadReport NONE = new LoadReport(Map.of(), Map.of());

    public LoadReport {
        requests = validateLoads(requests);
        millicores = validateLoads(millicores);
        connections = connections.map(LoadReport::validateLoads);
        withAnonymousFiles = List.copyOf(withAnonymousFiles);
    }

    public LoadReport(Map<String, Integer> requests, Map<String, Integer> millicores) {
        this(requests, millicores, List.of(), Optional.empty(), Optional.empty());
    }

    private static Map<String, Integer> validateLoads(Map<String, Integer> loads) {
        if (loads.containsKey("") || loads.values().stream().anyMatch(load -> load == null || load < 0)) {
            throw new IllegalArgumentException("a load has the id of a service, and is 0 or more");
        }
        return Collections.unmodifiableMap(new TreeMap<>(loads));
    }

    /// The most requests that the tasks of a service on this node can have open.
    public int connectionsOf(String service) {
        return connections.map(counts -> counts.getOrDefault(service, 0)).orElse(Integer.MAX_VALUE);
    }

    public boolean isIdle() {
        return requests.isEmpty()
                && millicores.isEmpty()
                && withAnonymousFiles.isEmpty()
                && connections.orElse(Map.of()).isEmpty();
    }

    /// The time between a node's reports, so that the leader of a large swarm gets about 500 a second.
    public static Duration period(int nodes) {
        return Duration.ofMillis(Math.clamp(2L * nodes, 1000, 5000));
    }
}
