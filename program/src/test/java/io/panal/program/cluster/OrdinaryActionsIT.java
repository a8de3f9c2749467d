package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs random everyday commands of both clients against a PostgreSQL service. Each command must keep every
/// acknowledged row, be rejected, or warn about the data left behind.
///
/// `-Dpanal.actions=200 -Dpanal.seed=N` runs a longer history.
class OrdinaryActionsIT {
    private static final String DATA = "/var/lib/postgresql/data";
    private static final String DATA_PARENT = "/var/lib/postgresql";
    private static final String DATA_WARNING = "its data behind";
    private static final int ACTION_KINDS = 11;

    private final SplittableRandom random = new SplittableRandom(Long.getLong("panal.seed", 1));

    /// The acknowledged rows, keyed by the volume name and mount path that the database used for the write.
    private final Map<List<String>, Set<String>> rows = new HashMap<>();

    private ThreeManagers swarm;
    private MachineFixture place;
    private String service = "db";
    private List<String> mount = List.of("shop_db", DATA_PARENT);
    private boolean hasExtra;

    @Test
    @Timeout(3600)
    void eachActionKeepsAllRowsOrIsRejectedOrWarnsOfDataLeftBehind() throws Exception {
        try (ThreeManagers made = ThreeManagers.create(ImageRegistry.postgres())) {
            swarm = made;
            place = made.place();
            deploy(service, mount).requireSuccess();
            insertAndVerifyRows(-1, "");
            List<Integer> deck = new ArrayList<>();
            for (int action = 0; action < Integer.getInteger("panal.actions", ACTION_KINDS); action++) {
                if (deck.isEmpty()) {
                    IntStream.range(0, ACTION_KINDS).forEach(deck::add);
                    Collections.shuffle(deck, random);
                }
                ProcessResult ran = performAction(deck.removeLast());
                System.err.printf(
                        "%d: %s: status %d %s%n",
                        action, ran.line(), ran.status(), ran.err().strip());
                insertAndVerifyRows(action, ran.output());
            }
        }
    }

    private <T> T pickRandom(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private ProcessResult runRandomClient(String... words) {
        if (random.nextBoolean()) {
            return place.docker("one", words);
        }
        ProcessResult ran = place.panal("one", words);
        List<String> names = Pattern.compile("--leave-data (\\S+)")
                .matcher(ran.isSuccess() ? "" : ran.output())
                .results()
                .map(option -> "--leave-data=" + option.group(1))
                .toList();
        // The user means it, and follows the refusal's advice.
        return names.isEmpty()
                ? ran
                : place.panal(
                        "one", Stream.concat(Stream.of(words), names.stream()).toArray(String[]::new));
    }

    private ProcessResult performAction(int kind) throws IOException {
        String name = "shop_" + service;
        return switch (kind) {
            case 0 -> renameService();
            case 1 -> {
                ProcessResult two = runRandomClient("service", "scale", "-d", name + "=2");
                assertThat(two.output()).contains("io.panal.volume.writers");
                runRandomClient("service", "scale", "-d", name + "=0").requireSuccess();
                yield runRandomClient("service", "scale", "-d", name + "=1");
            }
            case 2 ->
                deploy(
                        service,
                        List.of(mount.getFirst().replace("2", "") + pickRandom(List.of("", "2")), mount.getLast()));
            case 3 ->
                deploy(
                        service,
                        mount.getLast().equals(DATA) ? List.of("shop_db", DATA_PARENT) : List.of("shop_flat", DATA));
            case 4 -> {
                ProcessResult back = runRandomClient("service", "rollback", "-d", name);
                // The last change may have been the one from 0 replicas to 1.
                if (inspectJson("service", "inspect", name).number("Spec.Mode.Replicated.Replicas") == 0) {
                    runRandomClient("service", "scale", "-d", name + "=1").requireSuccess();
                }
                yield back;
            }
            case 5 -> {
                String node = awaitRunningTask().text("NodeID");
                ProcessResult drain = runRandomClient("node", "update", "--availability", "drain", node);
                Eventually.awaitMatch(
                        "the move",
                        this::awaitRunningTask,
                        task -> !task.text("NodeID").equals(node));
                runRandomClient("node", "update", "--availability", "active", node)
                        .requireSuccess();
                yield drain;
            }
            case 6 -> place.panal("one", "volume", "move", mount.getFirst(), pickRandom(ThreeManagers.MACHINES));
            case 7 -> {
                runRandomClient("service", "scale", "-d", name + "=0").requireSuccess();
                for (String machine : ThreeManagers.MACHINES) {
                    place.docker(machine, "container", "prune", "-f").requireSuccess();
                    // The prune explicitly deletes the volumes that no service mounts any more, and prints the
                    // names.
                    List<String> deleted = place.docker(machine, "volume", "prune", "-af")
                            .requireSuccess()
                            .lines()
                            .toList();
                    assertThat(deleted).doesNotContain(mount.getFirst());
                    rows.keySet().removeIf(data -> deleted.contains(data.getFirst()));
                }
                yield runRandomClient("service", "scale", "-d", name + "=1");
            }
            case 8 -> {
                runRandomClient("service", "rm", name).requireSuccess();
                yield deploy(service, mount);
            }
            case 9 -> mountAtTheOtherPathAndBack();
            default -> {
                hasExtra = !hasExtra;
                yield deploy(service, mount);
            }
        };
    }

    /// Remounts the volume between the data directory and the parent directory, asserts a warning, and restores
    /// the previous path, where every row must reappear.
    ///
    /// PostgreSQL rejects a volume that was initialized at the parent directory, and starts empty on a volume that
    /// was initialized at the data directory.
    private ProcessResult mountAtTheOtherPathAndBack() throws IOException {
        String name = "shop_" + service;
        String other = mount.getLast().equals(DATA) ? DATA_PARENT : DATA;
        List<String> before = taskIds();
        ProcessResult moved = deploy(service, List.of(mount.getFirst(), other));
        moved.requireSuccess();
        assertThat(moved.output()).contains(DATA_WARNING);
        Eventually.untilAsserted(() -> assertThat(taskIds())
                .filteredOn(id -> !before.contains(id))
                .map(id -> inspectJson("inspect", id).text("Status.State"))
                .containsAnyOf("running", "failed"));
        deploy(service, mount).requireSuccess();
        // A later rollback must not return to the path that PostgreSQL refuses.
        return runRandomClient("service", "update", "-d", "--label-add", "turn=" + random.nextInt(), name);
    }

    private List<String> taskIds() {
        return place.panal("one", "service", "ps", "-q", "--no-trunc", "shop_" + service)
                .requireSuccess()
                .lines()
                .toList();
    }

    /// Renames the database service in the stack. Without `--prune`, removes the previous service as the rejection
    /// or the waiting task advises.
    private ProcessResult renameService() throws IOException {
        String previous = "shop_" + service;
        service = service.equals("db") ? "database" : "db";
        if (random.nextInt(3) == 0) {
            return deploy(service, mount, "--prune");
        }
        ProcessResult ran = deploy(service, mount);
        Eventually.untilAsserted(() -> assertThat(ran.output()
                        + place.panal("one", "service", "ps", "--no-trunc", "shop_" + service)
                                .output())
                .contains("docker service rm " + previous));
        runRandomClient("service", "rm", previous).requireSuccess();
        return ran.isSuccess() ? ran : deploy(service, mount);
    }

    private ProcessResult deploy(String name, List<String> data, String... options) throws IOException {
        Path file = Files.writeString(place.storage().resolve("compose.yaml"), """
                services:
                  %s:
                    image: %s
                    environment: {POSTGRES_HOST_AUTH_METHOD: trust, TURN: "%d"}
                    volumes: ["data:%s"%s]
                volumes:
                  data: {name: %s, labels: {io.panal.volume.move: drain}}
                  extra: {name: %6$s_extra, labels: {io.panal.volume.move: drain}}
                """.formatted(
                        name,
                        swarm.image(),
                        random.nextInt(2),
                        data.getLast(),
                        hasExtra ? ", extra:/extra" : "",
                        data.getFirst()));
        return runRandomClient(Stream.of(
                        Stream.of("stack", "deploy", "--detach", "-c", file.toString()),
                        Stream.of(options),
                        Stream.of("shop"))
                .flatMap(words -> words)
                .toArray(String[]::new));
    }

    private JsonObject inspectJson(String... words) {
        try {
            return JsonObject.list(Json.read(
                            place.docker("one", words).requireSuccess().getBytes(StandardCharsets.UTF_8)))
                    .getFirst();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// Waits until a task runs with the service's current spec, and returns the task.
    private JsonObject awaitRunningTask() {
        List<JsonObject> found = new ArrayList<>();
        Eventually.untilAsserted(() -> {
            String name = "shop_" + service;
            String ids = place.panal("one", "service", "ps", "-q", "--no-trunc", "-f", "desired-state=running", name)
                    .requireSuccess();
            assertThat(ids)
                    .as(() -> place.panal("one", "service", "why", name).output())
                    .matches("\\w+");
            JsonObject task = inspectJson("inspect", ids);
            assertThat(task.text("Status.State")).as(task.text("Status.Err")).isEqualTo("running");
            JsonObject desired = inspectJson("service", "inspect", name).tree("Spec.TaskTemplate.ContainerSpec");
            List.of("Mounts", "Env")
                    .forEach(field ->
                            assertThat(task.at("Spec.ContainerSpec." + field)).isEqualTo(desired.at(field)));
            found.add(task);
        });
        return found.getLast();
    }

    /// Inserts a row, and asserts that all rows written to the same volume and path are present.
    ///
    /// @param actionOutput the last action's output, which must contain a warning if the mount has changed
    private void insertAndVerifyRows(int row, String actionOutput) {
        Eventually.untilAsserted(() -> {
            JsonObject task = awaitRunningTask();
            JsonObject data = task.trees("Spec.ContainerSpec.Mounts").stream()
                    .filter(mount -> mount.text("Target").startsWith(DATA_PARENT))
                    .findFirst()
                    .orElseThrow();
            List<String> now = List.of(data.text("Source"), data.text("Target"));
            String sql =
                    "create table if not exists orders (id int); insert into orders values (%d); select id from orders"
                            .formatted(row);
            String found = place.docker(
                            "one",
                            "exec",
                            task.text("Status.ContainerStatus.ContainerID"),
                            "psql",
                            "-h",
                            "127.0.0.1",
                            "-U",
                            "postgres",
                            "-qAtc",
                            sql)
                    .requireSuccess();
            Set<String> acknowledged = rows.computeIfAbsent(now, _ -> new TreeSet<>());
            acknowledged.add(Integer.toString(row));
            // Not an AssertionError, so that data loss fails the test without a retry.
            if (!found.lines().toList().containsAll(acknowledged)
                    || !(now.equals(mount) || actionOutput.contains(DATA_WARNING))) {
                throw new IllegalStateException("%s, formerly %s, has the rows %s of %s after: %s"
                        .formatted(now, mount, found.lines().toList(), acknowledged, actionOutput));
            }
            mount = now;
            hasExtra = task.trees("Spec.ContainerSpec.Mounts").size() > 1;
        });
    }
}
