package io.panal.node.engine.system;

import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.route.RouteStatus;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.route.RouteStatuses;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import io.panal.node.metrics.Exposition;
import io.panal.node.metrics.Metric;
import io.panal.node.metrics.TrafficMetrics;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Writes the swarm's Prometheus metrics: swarmkit's metrics (observed with dockerd 28.5) and Panal's own.
///
/// A manager reads the local copy of the cluster state, so the metrics are available without a leader too.
public record SwarmMetrics(Swarm swarm, NodeProxies proxies) {
    /// Appends this node's swarm metrics to a Prometheus response. A manager adds the cluster-wide metrics.
    void write(Exposition out) {
        Swarm.Membership membership = swarm.membership();
        Optional<Swarm.Metrics> measures = swarm.metrics();
        measures.ifPresent(measured -> {
            out.family(Metric.SWARM_NODE_INFO)
                    .sample(Map.of("node_id", membership.nodeId(), "swarm_id", measured.swarmId()), 1);
            out.value(
                    Metric.PANAL_NODE_CERTIFICATE_END_SECONDS,
                    measured.certificateEnd().getEpochSecond());
            out.value(
                    Metric.PANAL_SWARM_ROOT_CERTIFICATE_END_SECONDS,
                    measured.rootEnd().getEpochSecond());
            out.value(Metric.PANAL_PROXY_FAILING, proxies.ownProblem().isPresent() ? 1 : 0);
        });
        out.value(Metric.SWARM_NODE_MANAGER, membership.control() ? 1 : 0);
        Optional<View> copy = swarm.localView();
        if (copy.isPresent() && swarm.standing() instanceof SwarmStanding.Manager standing) {
            writeManagerMetrics(out, standing, copy.get());
            writeObjectCounts(out, copy.get());
            writeVolumeMetrics(out, copy.get());
            writeRouteMetrics(out, copy.get());
            measures.flatMap(Swarm.Metrics::observation).ifPresent(seen -> TrafficMetrics.write(out, seen));
            measures.flatMap(Swarm.Metrics::transactions)
                    .ifPresent(times -> out.family(Metric.SWARM_RAFT_TRANSACTION_LATENCY_SECONDS)
                            .histogram(Map.of(), times));
            measures.flatMap(Swarm.Metrics::turnCpuTimes).ifPresent(times -> {
                out.family(Metric.PANAL_LEADER_TURN_CPU_SECONDS).histogram(Map.of(), times);
                out.value(Metric.PANAL_LEADER_LONGEST_TURN_CPU_SECONDS, times.longestSeconds());
            });
        }
    }

    private static void writeManagerMetrics(Exposition out, SwarmStanding.Manager standing, View view) {
        boolean leads = standing.leader().filter(standing.self()::equals).isPresent();
        out.value(Metric.SWARM_MANAGER_LEADER, leads ? 1 : 0);
        out.value(Metric.PANAL_SWARM_HAS_LEADER, standing.leader().isPresent() ? 1 : 0);
        long managers = view.managers().size();
        // Without a leader the state is old, and nobody observes the members.
        long reachable = standing.leader().isEmpty()
                ? 0
                : view.nodesWithRaftLog().stream()
                        .filter(node -> node.membership().reachable())
                        .count();
        out.family(Metric.PANAL_SWARM_MANAGERS)
                .sample(Map.of("state", "reachable"), reachable)
                .sample(Map.of("state", "unreachable"), Math.max(0, managers - reachable));
    }

    private static void writeObjectCounts(Exposition out, View view) {
        Map<Node.State, Long> nodes = view.nodes().all().stream()
                .collect(Collectors.groupingBy(node -> node.status().state(), Collectors.counting()));
        Exposition.Family byState = out.family(Metric.SWARM_MANAGER_NODES);
        for (Node.State state : Node.State.values()) {
            byState.sample(Map.of("state", labelValue(state)), nodes.getOrDefault(state, 0L));
        }
        Map<TaskState, Long> tasks = view.tasks().all().stream()
                .map(Task::status)
                .collect(Collectors.groupingBy(status -> status.state(), Collectors.counting()));
        Exposition.Family ofTasks = out.family(Metric.SWARM_MANAGER_TASKS_TOTAL);
        for (TaskState state : TaskState.values()) {
            ofTasks.sample(Map.of("state", labelValue(state)), tasks.getOrDefault(state, 0L));
        }
        out.value(Metric.SWARM_MANAGER_CONFIGS_TOTAL, view.configs().size());
        out.value(Metric.SWARM_MANAGER_NETWORKS_TOTAL, view.networks().size());
        out.value(Metric.SWARM_MANAGER_SECRETS_TOTAL, view.secrets().size());
        out.value(Metric.SWARM_MANAGER_SERVICES_TOTAL, view.services().size());
    }

    private static void writeVolumeMetrics(Exposition out, View view) {
        Collection<Volume> volumes = view.volumes().all();
        Exposition.Family sizes = out.family(Metric.PANAL_VOLUME_SIZE_BYTES);
        volumes.forEach(
                volume -> sizes.sample(labels(volume), volume.condition().sizeBytes()));
        Exposition.Family usable = out.family(Metric.PANAL_VOLUME_USABLE);
        for (Volume volume : volumes) {
            boolean isUsable = volume.condition().state() == Volume.State.PRESENT
                    && VolumeWaits.explainUnreachable(volume, view).isEmpty();
            usable.sample(labels(volume), isUsable ? 1 : 0);
        }
        Exposition.Family backups = out.family(Metric.PANAL_VOLUME_LAST_GOOD_BACKUP_SECONDS);
        volumes.forEach(volume -> backups.sample(
                labels(volume),
                volume.backups()
                        .lastGood()
                        .map(good -> good.at().getEpochSecond())
                        .orElse(0L)));
    }

    /// Writes the ready tasks, certificate expiry and failure flag of each HTTPS route.
    private static void writeRouteMetrics(Exposition out, View view) {
        List<RouteStatus> routes = RouteStatuses.all(view);
        Exposition.Family ready = out.family(Metric.PANAL_ROUTE_READY_TASKS);
        routes.forEach(route -> ready.sample(labels(route), route.ready()));
        Exposition.Family ends = out.family(Metric.PANAL_ROUTE_CERTIFICATE_END_SECONDS);
        routes.forEach(route -> ends.sample(
                labels(route), route.end().map(Instant::getEpochSecond).orElse(0L)));
        Exposition.Family failing = out.family(Metric.PANAL_ROUTE_FAILING);
        routes.forEach(route -> failing.sample(labels(route), route.problem().isEmpty() ? 0 : 1));
    }

    /// Returns the Prometheus labels that identify an HTTPS route.
    private static Map<String, String> labels(RouteStatus route) {
        return Map.of("route", route.name(), "service", route.service());
    }

    /// Returns the Prometheus labels that identify a volume and the volume's node.
    private static Map<String, String> labels(Volume volume) {
        return Map.of("volume", volume.name(), "node", volume.home().hostname());
    }

    /// Formats a state in lower case, as a Prometheus label value.
    private static String labelValue(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
