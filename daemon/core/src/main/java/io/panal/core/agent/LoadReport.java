package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A node's measurement of the load on autoscaled services. Each report replaces the node's previous report, and
/// omits services with no load and no request since then.
///
/// @param requests the requests that are open or queued at this node's proxy, by service ID
/// @param millicores the CPU usage of the tasks on this node, by service ID
/// @param withAnonymousFiles the IDs of services whose local task has files in an anonymous volume
/// @param connections the TCP connections of local tasks by service ID, which corroborate the requests that other
///     nodes report
/// @param traffic the request statistics of all routes
public record LoadReport(
        Map<String, Integer> requests,
        Map<String, Integer> millicores,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> withAnonymousFiles,
        Optional<Map<String, Integer>> connections,
        Optional<TrafficReport> traffic) {
    /// A report without requests or CPU usage for any service.
    public static final LoadReport NONE = new LoadReport(Map.of(), Map.of());

    public LoadReport {
        requests = validateLoads(requests);
        millicores = validateLoads(millicores);
        connections = connections.map(LoadReport::validateLoads);
        withAnonymousFiles = List.copyOf(withAnonymousFiles);
    }

    /// Creates a report with only request counts and CPU usage.
    public LoadReport(Map<String, Integer> requests, Map<String, Integer> millicores) {
        this(requests, millicores, List.of(), Optional.empty(), Optional.empty());
    }

    /// Returns a sorted, immutable copy of the load per service ID; rejects an empty ID or a negative load.
    private static Map<String, Integer> validateLoads(Map<String, Integer> loads) {
        if (loads.containsKey("") || loads.values().stream().anyMatch(load -> load == null || load < 0)) {
            throw new IllegalArgumentException("a load has the id of a service, and is 0 or more");
        }
        return Collections.unmodifiableMap(new TreeMap<>(loads));
    }

    /// Returns the TCP connections of a service's tasks on this node, as an upper bound for open requests;
    /// `Integer.MAX_VALUE` if the node reports no connections at all.
    public int connectionsOf(String service) {
        return connections.map(counts -> counts.getOrDefault(service, 0)).orElse(Integer.MAX_VALUE);
    }

    /// Returns whether the report has no entry for any service. Route traffic is ignored.
    public boolean isIdle() {
        return requests.isEmpty()
                && millicores.isEmpty()
                && withAnonymousFiles.isEmpty()
                && connections.orElse(Map.of()).isEmpty();
    }

    /// Returns the interval between a node's reports, from 1 to 5 seconds, so that the leader of a large swarm
    /// receives about 500 reports per second.
    public static Duration period(int nodes) {
        return Duration.ofMillis(Math.clamp(2L * nodes, 1000, 5000));
    }
}
