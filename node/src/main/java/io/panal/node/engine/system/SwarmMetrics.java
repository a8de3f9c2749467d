package io.panal.node.engine.system;

import io.panal.core.api.Standing;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.Volume;
import io.panal.core.route.RouteStatus;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import io.panal.node.metrics.Exposition;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Metrics of the swarm: swarmkit's (observed with dockerd 28.5) and our own.
///
/// A manager reads its own copy of the state, so it answers without a leader too.
public record SwarmMetrics(Swarm swarm, NodeProxies proxies) {
    void write(Exposition out) {
        Swarm.Membership membership = swarm.membership();
        Optional<Swarm.Measures> measures = swarm.measures();
        measures.ifPresent(own -> {
            out.family("swarm_node_info", "gauge", "This node in its swarm")
                    .sample(Map.of("node_id", membership.nodeId(), "swarm_id", own.swarmId()), 1);
            out.gauge(
                    "panal_node_certificate_end_seconds",
                    "Expiry of this node's certificate in Unix seconds; the node renews it long before",
                    own.certificateEnd().getEpochSecond());
            out.gauge(
                    "panal_swarm_root_certificate_end_seconds",
                    "Expiry of the swarm's root certificate in Unix seconds; docker swarm ca --rotate replaces it",
                    own.rootEnd().getEpochSecond());
            out.gauge(
                    "panal_proxy_failing",
                    "Whether this node does not serve all routes; docker info says why",
                    proxies.ownProblem().isPresent() ? 1 : 0);
        });
        out.gauge("swarm_node_manager", "Whether this node is a manager", membership.control() ? 1 : 0);
        Optional<View> copy = swarm.copy();
        if (copy.isPresent() && swarm.standing() instanceof Standing.Manager standing) {
            standing(out, standing, copy.get());
            objects(out, copy.get());
            volumes(out, copy.get());
            routes(out, copy.get());
            measures.flatMap(Swarm.Measures::transactions)
                    .ifPresent(times -> out.family(
                                    "swarm_raft_transaction_latency_seconds",
                                    "histogram",
                                    "How long the leader took to commit changes")
                            .histogram(Map.of(), times));
        }
    }

    private static void standing(Exposition out, Standing.Manager standing, View view) {
        boolean leads = standing.leader().filter(standing.self()::equals).isPresent();
        out.gauge("swarm_manager_leader", "Whether this manager leads", leads ? 1 : 0);
        out.gauge(
                "panal_swarm_has_leader",
                "Whether this manager knows a leader: without one nothing changes",
                standing.leader().isPresent() ? 1 : 0);
        long managers = view.managers().size();
        // Without a leader the state is old, and nobody observes the members.
        long reachable = standing.leader().isEmpty()
                ? 0
                : view.logHolders().stream()
                        .filter(node -> node.membership().reachable())
                        .count();
        out.family("panal_swarm_managers", "gauge", "Number of managers by whether they answer the leader with a vote")
                .sample(Map.of("state", "reachable"), reachable)
                .sample(Map.of("state", "unreachable"), Math.max(0, managers - reachable));
    }

    private static void objects(Exposition out, View view) {
        Map<Node.State, Long> nodes = view.nodes().all().stream()
                .collect(Collectors.groupingBy(node -> node.status().state(), Collectors.counting()));
        Exposition.Family byState = out.family("swarm_manager_nodes", "gauge", "Nodes by their state");
        for (Node.State state : Node.State.values()) {
            byState.sample(Map.of("state", word(state)), nodes.getOrDefault(state, 0L));
        }
        Map<TaskState, Long> tasks = view.tasks().all().stream()
                .map(Task::status)
                .collect(Collectors.groupingBy(status -> status.state(), Collectors.counting()));
        Exposition.Family ofTasks = out.family("swarm_manager_tasks_total", "gauge", "Tasks by their state");
        for (TaskState state : TaskState.values()) {
            ofTasks.sample(Map.of("state", word(state)), tasks.getOrDefault(state, 0L));
        }
        Map<String, Function<View, Integer>> kinds = new TreeMap<>(Map.of(
                "services", each -> each.services().size(),
                "networks", each -> each.networks().size(),
                "secrets", each -> each.secrets().size(),
                "configs", each -> each.configs().size()));
        kinds.forEach((kind, count) -> out.gauge(
                "swarm_manager_%s_total".formatted(kind),
                "How many %s the swarm has".formatted(kind),
                count.apply(view)));
    }

    private static void volumes(Exposition out, View view) {
        Collection<Volume> volumes = view.volumes().all();
        Exposition.Family sizes = out.family(
                "panal_volume_size_bytes", "gauge", "Size of a pinned volume when its node last measured it");
        volumes.forEach(
                volume -> sizes.sample(labels(volume), volume.condition().sizeBytes()));
        Exposition.Family usable =
                out.family("panal_volume_usable", "gauge", "Whether a pinned volume's node is up and has its data");
        for (Volume volume : volumes) {
            boolean isUsable = volume.condition().state() == Volume.State.PRESENT
                    && VolumeWaits.unreachable(volume, view).isEmpty();
            usable.sample(labels(volume), isUsable ? 1 : 0);
        }
        Exposition.Family backups = out.family(
                "panal_volume_last_good_backup_seconds",
                "gauge",
                "End of a pinned volume's last good backup in Unix seconds; 0 if there is none");
        volumes.forEach(volume -> backups.sample(
                labels(volume),
                volume.backups()
                        .lastGood()
                        .map(good -> good.at().getEpochSecond())
                        .orElse(0L)));
    }

    private static void routes(Exposition out, View view) {
        List<RouteStatus> routes = RouteStatus.all(view);
        Exposition.Family ready = out.family("panal_route_ready_tasks", "gauge", "Tasks that get a route's requests");
        routes.forEach(route -> ready.sample(labels(route), route.ready()));
        Exposition.Family ends = out.family(
                "panal_route_certificate_end_seconds",
                "gauge",
                "Expiry of a route's certificate in Unix seconds; 0 if there is none");
        routes.forEach(route -> ends.sample(
                labels(route), route.end().map(Instant::getEpochSecond).orElse(0L)));
        Exposition.Family failing = out.family(
                "panal_route_failing",
                "gauge",
                "Whether a route gets no certificate or no new one; panal route ls says why");
        routes.forEach(route -> failing.sample(labels(route), route.problem().isEmpty() ? 0 : 1));
    }

    private static Map<String, String> labels(RouteStatus route) {
        return Map.of("route", route.name(), "service", route.service());
    }

    private static Map<String, String> labels(Volume volume) {
        return Map.of("volume", volume.name(), "node", volume.home().hostname());
    }

    private static String word(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
