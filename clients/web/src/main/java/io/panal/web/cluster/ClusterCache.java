package io.panal.web.cluster;

import io.panal.api.condition.ServiceCondition;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.DockerConditions;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// Caches a manager's lists of nodes, services, tasks and networks, and converts the lists to the dashboard's
/// [Picture]. Only changed services are converted again.
final class ClusterCache {
    /// Limits the crashes that the dashboard counts for one replica of a service. A higher count is displayed as
    /// "at least".
    private static final int CRASHES_PER_SLOT_MAX = 100;

    /// The Engine API's service objects, by ID.
    private final Map<String, ServiceView> services = new LinkedHashMap<>();
    /// The known tasks, by service ID.
    private final Map<String, List<ListedTask>> tasks = new HashMap<>();
    /// The cached dashboard JSON of each service, by service ID. A change removes the entry.
    private final Map<String, RenderedService> renderedServices = new HashMap<>();
    /// The dashboard JSON of each node, by ID.
    private Map<String, ObjectNode> nodes = Map.of();
    /// The dashboard JSON of each network, by ID.
    private Map<String, ObjectNode> networks = Map.of();
    /// The nodes that are down, whose tasks are in an unknown state.
    private DownNodes down = DownNodes.NONE;

    /// The dashboard's cached JSON for a service.
    ///
    /// @param tasks the displayed tasks by ID
    /// @param failures the failed tasks by ID
    private record RenderedService(
            ObjectNode service, Map<String, ObjectNode> tasks, Map<String, ObjectNode> failures) {}

    boolean hasService(String id) {
        return services.containsKey(id);
    }

    /// Returns whether a service was in a crash loop as of the last call of [#buildSnapshot].
    boolean isCrashing(String service) {
        RenderedService drawing = renderedServices.get(service);
        return drawing != null
                && drawing.service().path("condition").asString().equals(ServiceCondition.State.CRASHING.word());
    }

    /// Merges the response to a list query into the cache.
    ///
    /// @return the IDs of the services that were not cached before
    Set<String> accept(ListQuery question, List<JsonObject> response) {
        switch (question.part()) {
            case NODES -> acceptNodes(question, NodeView.listOf(response));
            case NETWORKS -> {
                networks = PictureJson.networks(NetworkView.listOf(response));
                renderedServices.clear();
            }
            case TASKS -> acceptTasks(question, TaskView.listOf(response));
            case SERVICES -> {
                return acceptServices(question, ServiceView.listOf(response));
            }
        }
        return Set.of();
    }

    /// Merges a full or partial node list into the cache. Invalidates the rendered services if the set of down
    /// nodes has changed.
    private void acceptNodes(ListQuery question, List<NodeView> response) {
        Map<String, ObjectNode> next = new LinkedHashMap<>(question instanceof ListQuery.All ? Map.of() : nodes);
        next.putAll(PictureJson.nodes(response));
        nodes = next;
        DownNodes before = down;
        down = DownNodes.of(nodes.values());
        if (!down.equals(before)) {
            renderedServices.clear();
        }
    }

    /// Replaces the cached tasks of the queried services with the response.
    private void acceptTasks(ListQuery question, List<TaskView> response) {
        Map<String, List<ListedTask>> listed =
                response.stream().map(ListedTask::of).collect(Collectors.groupingBy(ListedTask::service));
        Set<String> covered = servicesCoveredBy(question, tasks.keySet());
        covered.addAll(listed.keySet());
        for (String service : covered) {
            List<ListedTask> serviceTasks = withForgottenCrashes(service, listed.getOrDefault(service, List.of()));
            if (!serviceTasks.equals(
                    serviceTasks.isEmpty() ? tasks.remove(service) : tasks.put(service, serviceTasks))) {
                renderedServices.remove(service);
            }
        }
    }

    /// Adds the crashed tasks that the manager has already deleted back to a service's task list, from the cache.
    /// The dashboard needs these tasks to count crashes, because Docker has no crash counter and keeps only the
    /// last few tasks.
    private List<ListedTask> withForgottenCrashes(String service, List<ListedTask> listed) {
        Set<String> ids = listed.stream().map(ListedTask::id).collect(Collectors.toSet());
        Stream<ListedTask> forgotten = tasks.getOrDefault(service, List.of()).stream()
                .filter(task -> !task.isDesired() && !ids.contains(task.id()));
        List<ListedTask> known = Stream.concat(listed.stream(), forgotten).toList();
        if (known.size() == listed.size() || hasConditions()) {
            return listed;
        }
        List<TaskView> objects = known.stream().map(ListedTask::json).toList();
        Stream<ListedTask> kept = ServiceConditions.groupByReplica(serviceOf(service), objects).values().stream()
                .flatMap(
                        slot -> DockerConditions.findCrashedTasks(slot).stream().limit(CRASHES_PER_SLOT_MAX))
                .map(ListedTask::of)
                .filter(task -> !ids.contains(task.id()));
        return Stream.concat(listed.stream(), kept).toList();
    }

    private ServiceView serviceOf(String id) {
        return services.getOrDefault(id, ServiceView.none());
    }

    /// Returns whether the manager sends conditions, which then change with the tasks and the nodes.
    boolean hasConditions() {
        return services.values().stream().limit(1).anyMatch(service -> service.hasCondition());
    }

    /// Returns the services whose condition, as the manager has sent it, can change through time alone.
    List<String> findExpiringConditions() {
        return services.keySet().stream()
                .filter(id -> serviceOf(id).hasFailures())
                .toList();
    }

    DownNodes downNodes() {
        return down;
    }

    /// Merges a service list into the cache, drops removed services, and returns the IDs of the new services.
    private Set<String> acceptServices(ListQuery question, List<ServiceView> response) {
        Set<String> gone = servicesCoveredBy(question, services.keySet());
        Set<String> added = new HashSet<>();
        for (ServiceView service : response) {
            String id = service.id();
            gone.remove(id);
            renderedServices.remove(id);
            if (services.put(id, service) == null) {
                added.add(id);
            }
        }
        services.keySet().removeAll(gone);
        tasks.keySet().removeAll(gone);
        renderedServices.keySet().removeAll(gone);
        return added;
    }

    /// Returns the service IDs in a query's filter, or `all` for an unfiltered query.
    private static Set<String> servicesCoveredBy(ListQuery question, Set<String> all) {
        return new HashSet<>(question instanceof ListQuery.OfServices some ? some.services() : all);
    }

    /// Returns the dashboard's current picture of the cluster, with all failed tasks.
    ClusterObservation buildSnapshot(Instant now) {
        // A crash loop ends, and a failure is forgotten, without an event.
        renderedServices.values().removeIf(rendered -> rendered.service().hasNonNull("failures"));
        Map<String, ObjectNode> allServices = new LinkedHashMap<>();
        Map<String, ObjectNode> allTasks = new LinkedHashMap<>();
        Map<String, ObjectNode> failures = new LinkedHashMap<>();
        services.forEach((id, service) -> {
            RenderedService drawing =
                    renderedServices.computeIfAbsent(id, _ -> render(service, tasks.getOrDefault(id, List.of()), now));
            allServices.put(id, drawing.service());
            allTasks.putAll(drawing.tasks());
            failures.putAll(drawing.failures());
        });
        var parts = Map.of(
                PicturePart.NODES, nodes,
                PicturePart.SERVICES, allServices,
                PicturePart.TASKS, allTasks,
                PicturePart.NETWORKS, networks);
        return new ClusterObservation(new Picture(parts, Optional.empty()), failures);
    }

    /// Converts a service and the service's tasks to the dashboard's JSON.
    private RenderedService render(ServiceView service, List<ListedTask> serviceTasks, Instant now) {
        Map<String, ObjectNode> failures = new LinkedHashMap<>();
        serviceTasks.stream()
                .filter(ListedTask::hasFailed)
                .forEach(task -> failures.put(task.id(), PictureJson.task(task, down)));
        ServiceCondition condition = service.condition()
                .orElseGet(() -> new DockerConditions(down::stateOf, now)
                        .derive(
                                service,
                                serviceTasks.stream().map(ListedTask::json).toList(),
                                _ -> true));
        return new RenderedService(
                PictureJson.service(service, condition, serviceTasks, networks),
                PictureJson.tasks(service, serviceTasks, down),
                failures);
    }
}
