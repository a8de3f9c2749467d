package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A snapshot of the compose projects in this server's Docker, with the migration record of each project whose
/// move to Panal has begun.
///
/// A migration record preserves the state that stopping the project erases: which containers ran, with which ports
/// and restart policies. Container labels are immutable, so the record is stored in a label of an empty Docker
/// volume.
///
/// @param containers the current state of all containers outside swarm services
/// @param records the migration records by project name
record ComposeProjects(List<PlainContainer> containers, Map<String, JsonObject> records) {
    /// The name prefix of the empty Docker volume whose label saves a compose project's state during a migration.
    private static final String RECORD_PREFIX = "panal-migration.";

    /// Reads the standalone containers and the compose projects' migration records from Docker.
    static ComposeProjects read(EngineClient docker) throws IOException {
        Map<String, JsonObject> records = new TreeMap<>();
        RequestPath path = RequestPath.of(Operation.VOLUME_LIST_LOCAL).filter("label", DockerService.LABEL);
        for (VolumeView volume : VolumeView.listOf(docker.get(path).trees("Volumes"))) {
            if (volume.name().startsWith(RECORD_PREFIX)) {
                String text = volume.labels().getOrDefault(DockerService.LABEL, "{}");
                records.put(
                        volume.name().substring(RECORD_PREFIX.length()),
                        JsonObject.of(Json.read(text.getBytes(StandardCharsets.UTF_8))));
            }
        }
        return new ComposeProjects(PlainContainer.list(docker), records);
    }

    /// Returns the sorted names of all compose projects that have a container or a migration record.
    Set<String> names() {
        Set<String> names = new TreeSet<>(records.keySet());
        containers.forEach(container -> names.add(container.project()));
        names.remove("");
        return names;
    }

    /// Returns whether the project's move to Panal has begun, and has not been undone.
    boolean hasLeftDocker(String project) {
        return records.containsKey(project);
    }

    /// Returns whether Docker has started a container of the project since its move began.
    boolean hasRestarted(String project) {
        return containers.stream()
                .filter(container -> container.project().equals(project))
                .anyMatch(container -> !container
                        .json()
                        .state()
                        .startedAt()
                        .equals(withRecordedState(container).json().state().startedAt()));
    }

    /// Returns the projects' Docker containers, with the state that each container had before the move to Panal.
    List<PlainContainer> originals(Set<String> projects) {
        return containers.stream()
                .filter(container -> projects.contains(container.project()))
                .map(this::withRecordedState)
                .toList();
    }

    /// Returns the container's description as it was saved for the project's migration to Panal. Only the state,
    /// network settings and restart policy come from the saved record, if there is a record.
    private PlainContainer withRecordedState(PlainContainer container) {
        ContainerView json = new ContainerView(container.json().copy());
        for (JsonObject entry : recordOf(container.project()).trees("Containers")) {
            if (entry.text("Name").equals(container.name())) {
                json.put("State", entry.at("State")).put("NetworkSettings", entry.at("NetworkSettings"));
                json.make("HostConfig").put("RestartPolicy", entry.at("RestartPolicy"));
            }
        }
        return new PlainContainer(json);
    }

    /// Returns the project's migration record; an empty object if no move has begun.
    private JsonObject recordOf(String project) {
        return records.getOrDefault(project, JsonObject.empty());
    }

    /// Returns the names of the projects' volumes, including the volumes of containers that were removed from
    /// Docker since the move.
    Set<String> volumes(Set<String> projects) {
        Set<String> volumes = new TreeSet<>();
        originals(projects).forEach(container -> volumes.addAll(container.volumes()));
        projects.forEach(project -> volumes.addAll(recordOf(project).texts("Volumes")));
        return volumes;
    }

    /// Returns the names of the containers that cannot move back to Docker. These containers ran before the
    /// migration to Panal, and have since been removed from Docker.
    List<String> findRemoved(Set<String> projects) {
        return projects.stream()
                .flatMap(project -> recordOf(project).trees("Containers").stream())
                .filter(entry -> entry.isTrue("State.Running"))
                .map(entry -> entry.text("Name"))
                .filter(name -> containers.stream().noneMatch(container -> container.hasIdOrName(name)))
                .toList();
    }

    /// Saves the project's container states and volume names as a migration record, in a label of an empty Docker
    /// volume.
    ///
    /// Idempotent: Docker leaves an existing volume unchanged, so the first record is kept.
    void writeRecord(EngineClient docker, String project) throws IOException {
        List<Object> entries = new ArrayList<>();
        for (PlainContainer container : originals(Set.of(project))) {
            ContainerView json = container.json();
            json.state().health().map().remove("Log");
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

    /// Removes the Docker volume that stores the project's migration record.
    static void removeRecord(EngineClient docker, String project) throws IOException {
        docker.delete(Operation.VOLUME_REMOVE_LOCAL, RECORD_PREFIX + project);
    }
}
