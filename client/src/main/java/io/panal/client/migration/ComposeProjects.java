package io.panal.client.migration;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Holds the compose projects of this server's Docker, and the records of their moves.
///
/// A record keeps what a stop erases: which containers ran, their ports and their restart policies. The labels of
/// a container cannot change, so it is the label of an empty volume in Docker.
///
/// @param containers all plain containers, as they are now
/// @param records the records by project
record ComposeProjects(List<PlainContainer> containers, Map<String, JsonObject> records) {
    private static final String RECORD_PREFIX = "panal-migration.";

    static ComposeProjects read(EngineClient docker) throws IOException {
        Map<String, JsonObject> records = new TreeMap<>();
        RequestPath path = RequestPath.of(Operation.VOLUME_LIST_LOCAL).filter("label", DockerService.LABEL);
        for (JsonObject volume : docker.get(path).trees("Volumes")) {
            if (volume.text("Name").startsWith(RECORD_PREFIX)) {
                String text = volume.strings("Labels").getOrDefault(DockerService.LABEL, "{}");
                records.put(
                        volume.text("Name").substring(RECORD_PREFIX.length()),
                        JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8))));
            }
        }
        return new ComposeProjects(PlainContainer.list(docker), records);
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>(records.keySet());
        containers.forEach(container -> names.add(container.project()));
        names.remove("");
        return names;
    }

    /// Returns whether the project's move has begun, and has not been undone.
    boolean hasLeftDocker(String project) {
        return records.containsKey(project);
    }

    /// Returns whether Docker has started a container of the project since its move began.
    boolean hasRestarted(String project) {
        return containers.stream()
                .filter(container -> container.project().equals(project))
                .anyMatch(container -> !container
                        .json()
                        .text("State.StartedAt")
                        .equals(withRecordedState(container).json().text("State.StartedAt")));
    }

    /// Returns the containers of these projects as they were before the move.
    List<PlainContainer> originals(Set<String> projects) {
        return containers.stream()
                .filter(container -> projects.contains(container.project()))
                .map(this::withRecordedState)
                .toList();
    }

    private PlainContainer withRecordedState(PlainContainer container) {
        JsonObject json = container.json().copy();
        for (JsonObject entry : recordOf(container.project()).trees("Containers")) {
            if (entry.text("Name").equals(container.name())) {
                json.put("State", entry.at("State")).put("NetworkSettings", entry.at("NetworkSettings"));
                json.make("HostConfig").put("RestartPolicy", entry.at("RestartPolicy"));
            }
        }
        return new PlainContainer(json);
    }

    private JsonObject recordOf(String project) {
        return records.getOrDefault(project, JsonObject.empty());
    }

    /// Returns the projects' volumes, also those of containers that were removed since the move.
    Set<String> volumes(Set<String> projects) {
        Set<String> volumes = new TreeSet<>();
        originals(projects).forEach(container -> volumes.addAll(container.volumes()));
        projects.forEach(project -> volumes.addAll(recordOf(project).texts("Volumes")));
        return volumes;
    }

    /// Returns the names of the containers that ran before the move, and that Docker no longer has.
    List<String> findRemoved(Set<String> projects) {
        return projects.stream()
                .flatMap(project -> recordOf(project).trees("Containers").stream())
                .filter(entry -> entry.isTrue("State.Running"))
                .map(entry -> entry.text("Name"))
                .filter(name -> containers.stream().noneMatch(container -> container.hasIdOrName(name)))
                .toList();
    }

    /// Writes the project's record. Docker leaves an existing volume as it is, so the first record stays.
    void writeRecord(EngineClient docker, String project) throws IOException {
        List<Object> entries = new ArrayList<>();
        for (PlainContainer container : originals(Set.of(project))) {
            JsonObject json = container.json();
            json.tree("State.Health").map().remove("Log");
            entries.add(JsonObject.empty()
                    .put("Name", container.name())
                    .put("State", json.at("State"))
                    .put("NetworkSettings", json.at("NetworkSettings"))
                    .put("RestartPolicy", json.at("HostConfig.RestartPolicy"))
                    .map());
        }
        String text = Json.plain(Map.of("Containers", entries, "Volumes", List.copyOf(volumes(Set.of(project)))));
        docker.post(
                Operation.VOLUME_CREATE,
                Map.of("Name", RECORD_PREFIX + project, "Labels", Map.of(DockerService.LABEL, text)));
    }

    static void removeRecord(EngineClient docker, String project) throws IOException {
        docker.delete(Operation.VOLUME_REMOVE_LOCAL, RECORD_PREFIX + project);
    }
}
