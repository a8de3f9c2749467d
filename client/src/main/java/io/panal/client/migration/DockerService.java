package io.panal.client.migration;

import io.panal.client.deploy.ChosenPorts;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.ProgressState;
import io.panal.client.stack.ExportedStack;
import io.panal.core.access.Operation;
import io.panal.core.access.Stacks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A service of Docker's swarm.
///
/// While it is stopped for a move, a label has what its specification and its tasks no longer say.
///
/// @param object as the API lists it
record DockerService(JsonObject object, List<JsonObject> tasks) {
    static final String LABEL = ExportedStack.MOVE_LABEL;

    /// Unlike scaling to 0, a constraint that no node meets keeps the containers with their anonymous volumes.
    private static final String STOP_CONSTRAINT = "node.id==moved-to-panal";

    private static final int UPDATE_ATTEMPTS = 5;

    static List<DockerService> all(Inventory docker) {
        return docker.services().values().stream()
                .map(service -> new DockerService(service, docker.tasks().getOrDefault(service.text("ID"), List.of())))
                .toList();
    }

    String id() {
        return object.text("ID");
    }

    String name() {
        return object.text("Spec.Name");
    }

    String subject() {
        return "service " + name();
    }

    String stack() {
        return stackOf(object);
    }

    /// A service outside any stack moves under its name.
    static String stackOf(JsonObject service) {
        String stack = Stacks.of(service.strings("Spec.Labels"));
        return stack.isEmpty() ? service.text("Spec.Name") : stack;
    }

    String image() {
        return object.text("Spec.TaskTemplate.ContainerSpec.Image");
    }

    List<JsonObject> mounts() {
        return object.trees("Spec.TaskTemplate.ContainerSpec.Mounts");
    }

    boolean isGlobal() {
        return object.has("Spec.Mode.Global");
    }

    boolean isSingle() {
        return !isGlobal() && replicas() <= 1;
    }

    boolean isRunning() {
        return tasks.stream().anyMatch(TaskWaits::hasProcess);
    }

    /// Whether it runs once. Creating it in Panal, or changing it in Docker, would run it again.
    boolean isJob() {
        boolean hasEnded = ProgressState.countFinished(object, tasks) > 0
                || (object.text("Spec.TaskTemplate.RestartPolicy.Condition").equals("none")
                        && !tasks.isEmpty()
                        && desiredSlots().isEmpty());
        return object.has("JobStatus") || (!isMarked() && !isRunning() && !isScaledToZero() && hasEnded);
    }

    private boolean isScaledToZero() {
        return object.has("Spec.Mode.Replicated") && replicas() == 0;
    }

    long replicas() {
        return object.number("Spec.Mode.Replicated.Replicas");
    }

    /// They have gaps if Docker has scaled the service down.
    Set<Long> desiredSlots() {
        return tasks.stream()
                .filter(task -> task.text("DesiredState").matches("ready|running"))
                .map(task -> task.number("Slot"))
                .collect(Collectors.toSet());
    }

    /// Whether a mount means this volume, in any slot.
    boolean mayMount(String volume) {
        return SwarmVolumes.mountedVolumeNames(object.tree("Spec")).stream()
                .map(source -> source.replaceAll("\\{\\{\\s*\\.Service\\.Name\\s*}}", name()))
                .map(source -> Stream.of(source.split("\\{\\{\\s*\\.Task\\.Slot\\s*}}", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[1-9][0-9]{0,2}")))
                .anyMatch(volume::matches);
    }

    boolean isMarked() {
        return object.strings("Spec.Labels").containsKey(LABEL);
    }

    boolean isStopped() {
        return isMarked() && Placements.constraints(object.tree("Spec")).contains(STOP_CONSTRAINT);
    }

    /// The newest task with a container in each slot. Those of a global service must still be desired.
    ///
    /// Of a slot that it gives up, Docker deletes the newest task and keeps the older ones, which have old files.
    List<JsonObject> latestTasks() {
        Map<String, JsonObject> latest = new TreeMap<>();
        Set<Long> slots = desiredSlots();
        tasks.stream()
                .filter(task -> slots.isEmpty() ? !isScaledToZero() : slots.contains(task.number("Slot")))
                .filter(task -> !task.text("Status.ContainerStatus.ContainerID").isEmpty())
                .filter(task -> !task.text("DesiredState").matches(isGlobal() ? "remove|shutdown" : "remove"))
                .sorted(Comparator.comparing(TaskWaits::hasProcess).thenComparing(task -> task.text("CreatedAt")))
                .forEach(task -> latest.put(isGlobal() ? task.text("NodeID") : "" + task.number("Slot"), task));
        return List.copyOf(latest.values());
    }

    JsonObject readMoveLabel() throws IOException {
        String text = object.strings("Spec.Labels").getOrDefault(LABEL, "{}");
        return JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// A copy of the specification as it was before the stop, with the ports that Docker has chosen.
    JsonObject originalSpec() throws IOException {
        JsonObject spec = ChosenPorts.specWithAssignedPorts(object);
        if (isMarked()) {
            spec.put("EndpointSpec", readMoveLabel().at("EndpointSpec")).put("UpdateConfig", readMoveLabel().at("UpdateConfig"));
            spec.make("Labels").map().remove(LABEL);
            Placements.remove(spec, STOP_CONSTRAINT::equals);
        }
        return spec;
    }

    /// The specification without tasks and ports.
    JsonObject stoppedSpec(TaskLocations locations) throws IOException {
        JsonObject spec = addMoveLabel(originalSpec(), locations, "stop-first");
        spec.tree("EndpointSpec").map().remove("Ports");
        Placements.add(spec, STOP_CONSTRAINT);
        return spec;
    }

    /// Adds the label, and makes the update replace all tasks at once without ever rolling back.
    static JsonObject addMoveLabel(JsonObject spec, TaskLocations locations, String order) {
        JsonObject mark = locations
                .toJson()
                .put("EndpointSpec", spec.at("EndpointSpec"))
                .put("UpdateConfig", spec.at("UpdateConfig"));
        spec.make("Labels").put(LABEL, Json.plain(mark.map()));
        return spec.put("UpdateConfig", Map.of("Parallelism", 0L, "Order", order, "FailureAction", "continue"));
    }

    /// Docker raises the version for each step of an update, so only a changed specification is a conflict.
    ///
    /// @return the service afterwards
    DockerService update(EngineClient docker, JsonObject spec) throws IOException {
        for (int attempt = 1; ; attempt++) {
            JsonObject now = docker.get(Operation.SERVICE_INSPECT, id());
            if (!now.tree("Spec").equals(object.tree("Spec"))) {
                throw new IOException("another client has changed service %s in Docker".formatted(name()));
            }
            try {
                docker.post(
                        RequestPath.of(Operation.SERVICE_UPDATE, id()).with("version", now.number("Version.Index")),
                        spec.map());
                return new DockerService(docker.get(Operation.SERVICE_INSPECT, id()), tasks);
            } catch (RefusedException refused) {
                if (refused.kind() != RefusedException.Kind.OUT_OF_SEQUENCE || attempt == UPDATE_ATTEMPTS) {
                    throw refused;
                }
            }
        }
    }
}
