package io.panal.client.migration;

import io.panal.api.condition.TaskFacts;
import io.panal.api.model.Deployment;
import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.deploy.ChosenPorts;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.DockerConditions;
import io.panal.client.stack.ExportedStack;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A service of Docker's swarm, with the tasks.
///
/// While the service is stopped for a migration, a label preserves the information that the spec and the tasks no
/// longer contain.
///
/// @param object the service's JSON, as listed by the API
record DockerService(ServiceView object, List<TaskView> tasks) {
    /// The key of the label that saves a Docker service's ports, update config and task locations during a
    /// migration.
    static final String LABEL = ExportedStack.MOVE_LABEL;

    /// The unsatisfiable constraint that stops a service. Unlike scaling to 0, the constraint keeps the containers
    /// and the anonymous volumes.
    private static final String STOP_CONSTRAINT = "node.id==moved-to-panal";

    /// Limits the attempts to update a service in Docker after version conflicts.
    private static final int UPDATE_ATTEMPTS = 5;

    /// Returns each service of Docker's swarm, with the service's tasks.
    static List<DockerService> all(Inventory docker) {
        return docker.services().values().stream()
                .map(service -> new DockerService(service, docker.tasks().getOrDefault(service.id(), List.of())))
                .toList();
    }

    String id() {
        return object.id();
    }

    String name() {
        return object.name();
    }

    /// Returns the prefix for messages about this service, such as `service shop_web`.
    String subject() {
        return "service " + name();
    }

    /// Returns the name of the service's stack, or the service's own name for a standalone service.
    String stack() {
        return stackOf(object);
    }

    /// Returns a service's stack, or the service's own name for a standalone service, which is migrated under that
    /// name.
    static String stackOf(ServiceView service) {
        String stack = service.labels().getOrDefault(Deployment.STACK, "");
        return stack.isEmpty() ? service.name() : stack;
    }

    String image() {
        return object.image();
    }

    List<MountView> mounts() {
        return object.spec().mounts();
    }

    boolean isGlobal() {
        return object.isGlobal();
    }

    /// Returns whether the service is not global and has at most one replica.
    boolean isSingle() {
        return !isGlobal() && replicas() <= 1;
    }

    /// Returns whether any task of the service has a process in Docker.
    boolean isRunning() {
        return tasks.stream().anyMatch(TaskWaits::hasProcess);
    }

    /// Returns whether the service is a job or a finished one-off service. Creating such a service in Panal, or
    /// updating the service in Docker, would run the job again.
    boolean isJob() {
        var docker = new DockerConditions(_ -> TaskFacts.NodeState.UP, Instant.EPOCH);
        boolean hasEnded = docker.derive(object, tasks, _ -> true).serving().finished() > 0
                || (object.spec().taskTemplate().restartPolicyCondition().equals("none")
                        && !tasks.isEmpty()
                        && desiredSlots().isEmpty());
        return object.hasJobStatus() || (!isMarked() && !isRunning() && !isScaledToZero() && hasEnded);
    }

    private boolean isScaledToZero() {
        return object.isReplicated() && replicas() == 0;
    }

    long replicas() {
        return object.replicas();
    }

    /// Returns the slots with a task that should run. The numbers have gaps if Docker has scaled the service down.
    Set<Long> desiredSlots() {
        return tasks.stream()
                .filter(task -> task.hasDesiredState(TaskState.READY, TaskState.RUNNING))
                .map(task -> task.slot())
                .collect(Collectors.toSet());
    }

    /// Returns whether any mount resolves to this volume name, with templates expanded for any slot.
    boolean mayMount(String volume) {
        return SwarmVolumes.mountedVolumeNames(object.spec()).stream()
                .map(source -> source.replaceAll("\\{\\{\\s*\\.Service\\.Name\\s*}}", name()))
                .map(source -> Stream.of(source.split("\\{\\{\\s*\\.Task\\.Slot\\s*}}", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[1-9][0-9]{0,2}")))
                .anyMatch(volume::matches);
    }

    /// Returns whether this Docker service is labelled as migrated to Panal. The label is set when the migration
    /// stops the service, and stays until a move back to Docker has completed.
    boolean isMarked() {
        return object.labels().containsKey(LABEL);
    }

    /// Returns whether a migration has stopped this service in Docker.
    boolean isStopped() {
        return isMarked() && Placements.constraints(object.spec()).contains(STOP_CONSTRAINT);
    }

    /// Returns the newest task that has a container, for each slot of the service. For a global service, only
    /// tasks that should still run count.
    ///
    /// Slots that the service no longer uses are skipped. Docker deletes the newest task of such a slot and keeps
    /// older tasks, which have stale files.
    List<TaskView> latestTasks() {
        Map<String, TaskView> latest = new TreeMap<>();
        Set<Long> slots = desiredSlots();
        tasks.stream()
                .filter(task -> slots.isEmpty() ? !isScaledToZero() : slots.contains(task.slot()))
                .filter(task -> !task.containerId().isEmpty())
                .filter(task -> !task.desiredStateWord().matches(isGlobal() ? "remove|shutdown" : "remove"))
                .sorted(Comparator.comparing(TaskWaits::hasProcess).thenComparing(task -> task.createdAtText()))
                .forEach(task -> latest.put(isGlobal() ? task.nodeId() : "" + task.slot(), task));
        return List.copyOf(latest.values());
    }

    /// Parses the ports, update config and task locations saved when a migration stopped this service; empty
    /// without the label.
    JsonObject readMoveLabel() throws IOException {
        String text = object.labels().getOrDefault(LABEL, "{}");
        return JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns a copy of the spec from before the migration's stop, with the ports that Docker has assigned.
    ServiceSpecView originalSpec() throws IOException {
        ServiceSpecView spec = ChosenPorts.specWithAssignedPorts(object);
        if (isMarked()) {
            spec.put("EndpointSpec", readMoveLabel().at("EndpointSpec"))
                    .put("UpdateConfig", readMoveLabel().at("UpdateConfig"));
            spec.make("Labels").map().remove(LABEL);
            Placements.remove(spec, STOP_CONSTRAINT::equals);
        }
        return spec;
    }

    /// Returns the spec that stops all tasks and releases the ports, with the original settings saved in the
    /// migration label.
    ServiceSpecView stoppedSpec(TaskLocations locations) throws IOException {
        ServiceSpecView spec = addMoveLabel(originalSpec(), locations, "stop-first");
        spec.endpointSpec().map().remove("Ports");
        Placements.add(spec, STOP_CONSTRAINT);
        return spec;
    }

    /// Prepares a Docker service's spec for the migration. Saves the task locations, ports and update config in a
    /// label, and makes the update replace all tasks at once, without rollback.
    static ServiceSpecView addMoveLabel(ServiceSpecView spec, TaskLocations locations, String order) {
        JsonObject mark = locations
                .toJson()
                .put("EndpointSpec", spec.at("EndpointSpec"))
                .put("UpdateConfig", spec.at("UpdateConfig"));
        spec.make("Labels").put(LABEL, Json.plain(mark.map()));
        return new ServiceSpecView(
                spec.put("UpdateConfig", Map.of("Parallelism", 0L, "Order", order, "FailureAction", "continue")));
    }

    /// Updates the service's spec in Docker, retrying on a version conflict. Docker raises the version at each
    /// step of a rolling update, so only a changed spec counts as a real conflict.
    ///
    /// @return the service after the update
    DockerService update(EngineClient docker, ServiceSpecView spec) throws IOException {
        for (int attempt = 1; ; attempt++) {
            ServiceView now = new ServiceView(docker.get(Operation.SERVICE_INSPECT, id()));
            if (!now.spec().equals(object.spec())) {
                throw new IOException("another client has changed service %s in Docker".formatted(name()));
            }
            try {
                docker.post(RequestPath.of(Operation.SERVICE_UPDATE, id()).with("version", now.version()), spec.map());
                return new DockerService(new ServiceView(docker.get(Operation.SERVICE_INSPECT, id())), tasks);
            } catch (RefusedException refused) {
                if (refused.kind() != RefusedException.Kind.OUT_OF_SEQUENCE || attempt == UPDATE_ATTEMPTS) {
                    throw refused;
                }
            }
        }
    }
}
