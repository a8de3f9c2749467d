package io.panal.client.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.SwarmView;
import io.panal.client.view.TaskView;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import io.panal.client.volume.DockerVolumes.Listing;
import io.panal.client.volume.DockerVolumes.State;
import io.panal.client.volume.DockerVolumes.User;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests which volumes migrate with a Docker service, and which conditions block the migration.
class ServicePlanTest {
    private final JsonObject service = JsonObject.empty().put("ID", "db");
    private final List<JsonObject> tasks = new ArrayList<>();
    private final List<ListedVolume> volumes = new ArrayList<>();
    private final List<String> withoutDocker = new ArrayList<>();

    private void addVolume(String node, String name, User... users) {
        volumes.add(new ListedVolume(node, node, name, State.FILLED, "", List.of(users)));
    }

    private User addTask(long slot, String node, String state) {
        String id = "task" + tasks.size();
        boolean isRunning = state.equals("running");
        tasks.add(JsonObject.empty()
                .put("ID", id)
                .put("Slot", slot)
                .put("NodeID", node)
                .put("DesiredState", isRunning ? "running" : "shutdown")
                .put("Status", Map.of("State", state, "ContainerStatus", Map.of("ContainerID", id))));
        return new User(id, "db", id, "/data", isRunning);
    }

    private Inventory swarm(Map<String, JsonObject> services) {
        List<JsonObject> nodes = Stream.of("one", "two")
                .map(name -> JsonObject.empty()
                        .put("ID", name)
                        .put("Description", Map.of("Hostname", name))
                        .put("Status", Map.of("State", "ready")))
                .toList();
        JsonObject swarm = JsonObject.empty();
        swarm.make("Spec.Orchestration").put("TaskHistoryRetentionLimit", 5L);
        Map<String, ServiceView> views = new TreeMap<>();
        services.forEach((name, service) -> views.put(name, new ServiceView(service)));
        return new Inventory(
                new SwarmView(swarm),
                NodeView.listOf(nodes),
                views,
                Map.of("db", TaskView.listOf(tasks)),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of());
    }

    /// Plans and checks the migration of a service `db` that mounts the volume `source`.
    ///
    /// @return the obstacles, or else the volumes to hand over, each as `name@node`
    private String plan(long replicas, String source) throws IOException {
        service.make("Spec").put("Name", "db").make("Mode.Replicated").put("Replicas", replicas);
        service.make("Spec.TaskTemplate.ContainerSpec")
                .put("Mounts", List.of(Map.of("Type", "volume", "Source", source, "Target", "/data")));
        var listing = new Listing(volumes, List.of(), withoutDocker, List.of(), List.of());
        var survey = new MigrationSnapshot(swarm(Map.of("db", service)), swarm(Map.of()), listing);
        var findings = new Findings();
        List<String> carried = new ArrayList<>();
        for (ServicePlan plan : ServicePlan.of(survey.services(), survey, findings)) {
            new ServiceChecks(survey, findings).check(plan, Set.of("db"));
            plan.locations()
                    .volumes()
                    .forEach(held -> carried.add(held.toPanal(listing).name() + "@" + held.node()));
        }
        return String.join(" ", findings.obstacles().isEmpty() ? carried : findings.obstacles());
    }

    @Test
    void aMoveWithoutTraefikNamesTheTrustedProxySubnet() throws IOException {
        service.make("Spec")
                .put("Name", "edge")
                .make("TaskTemplate.ContainerSpec")
                .put("Image", "traefik:v3");
        JsonObject ingress = JsonObject.empty().put("Ingress", true);
        ingress.make("IPAM").put("Config", List.of(Map.of("Subnet", "10.7.0.0/24"), Map.of("Subnet", "10.7.4.0/24")));
        var panal = new Inventory(
                SwarmView.none(),
                List.of(),
                Map.of(),
                Map.of(),
                Map.of("mesh", new NetworkView(ingress)),
                Map.of(),
                Map.of(),
                Map.of());
        var survey = new MigrationSnapshot(
                swarm(Map.of("edge", service)),
                panal,
                new Listing(volumes, List.of(), List.of(), List.of(), List.of()));
        var checks = new ServiceChecks(survey, new Findings());

        checks.checkProxies(List.of(), new MoveRequest(Set.of(), Set.of(), false, Duration.ZERO));
        assertThat(checks.findings().notes()).isEmpty();

        checks.checkProxies(List.of(), new MoveRequest(Set.of(), Set.of("edge"), false, Duration.ZERO));
        assertThat(checks.findings().notes()).anyMatch(note -> note.endsWith("add 10.7.0.0/24 and 10.7.4.0/24"));
    }

    @Test
    void anAnonymousVolumeIsNotMistakenForAnOldOneWithItsNewName() throws IOException {
        addVolume("one", "db_data");
        addVolume("one", "a".repeat(64), addTask(1, "one", "running"));
        assertThat(plan(1, "")).isEqualTo("a".repeat(64) + "@one");
    }

    @Test
    void anOldTaskDoesNotChooseTheCopyOfAServiceWithoutReplicas() throws IOException {
        addVolume("one", "data", addTask(1, "one", "shutdown"));
        addVolume("two", "data");
        assertThat(plan(0, "data")).contains("no task shows which one counts");
    }

    @Test
    void theCopyOfAnAbandonedSlotStays() throws IOException {
        addVolume("one", "data", addTask(1, "one", "failed"));
        addVolume("two", "data", addTask(2, "two", "running"));
        assertThat(plan(1, "data")).isEqualTo("data@two");
    }

    @Test
    void volumesOfIdleSlotsAreMigratedToo() throws IOException {
        addVolume("one", "db-1", addTask(1, "one", "running"));
        addVolume("two", "db-1");
        addVolume("two", "db-2");
        addVolume("two", "db-2024");
        assertThat(plan(1, "{{.Service.Name}}-{{.Task.Slot}}")).isEqualTo("db-1@one db-2@two");
    }

    @Test
    void aMountMustMeanTheSameVolumeInPanal() throws IOException {
        addVolume("one", "data2", addTask(2, "one", "running"));
        assertThat(plan(1, "data{{.Task.Slot}}")).contains("would not run slot 2");
        assertThat(plan(1, "data{{.Node.ID}}")).contains("an id that differs");
    }

    @Test
    void aFailedOneOffDoesNotRunAgain() throws IOException {
        addVolume("one", "data", addTask(1, "one", "failed"));
        assertThat(plan(1, "data")).isEqualTo("data@one");
        service.make("Spec.TaskTemplate.RestartPolicy").put("Condition", "none");
        assertThat(plan(1, "data")).isEmpty();
    }

    @Test
    void oldTasksAreNotStoppedAfterAFailedUpdate() throws IOException {
        addVolume("one", "data", addTask(1, "one", "running"));
        service.make("UpdateStatus").put("State", "paused");
        assertThat(plan(1, "data")).contains("docker service rollback db");
    }

    @Test
    void aNodeMustFindItsDocker() throws IOException {
        withoutDocker.add("two");
        assertThat(plan(0, "data")).contains("node two: Panal does not find Docker");
    }
}
