package io.panal.web.cluster;

import static io.panal.web.cluster.FakeEngine.node;
import static io.panal.web.cluster.FakeEngine.service;
import static io.panal.web.cluster.FakeEngine.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.engine.DaemonAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests how [ClusterWatch] reads a swarm from fake managers, and sends snapshots and changes to the dashboard's
/// subscribers.
@Timeout(30)
class ClusterWatchTest {
    private final List<DaemonAddress> managers = new CopyOnWriteArrayList<>();
    private final BlockingQueue<ObjectNode> messages = new LinkedBlockingQueue<>();
    private FakeEngine engine;
    private ClusterWatch watch;

    @BeforeEach
    void setUp() throws Exception {
        engine = new FakeEngine();
        engine.set("nodes", List.of(node("a", "ready", true), node("b", "ready", false)));
        engine.set("services", List.of(service("web", 2)));
        engine.set("tasks", List.of(task("1", 1, "a", "running"), task("2", 2, "b", "running")));
        managers.add(engine.endpoint());
        watch = new ClusterWatch(new ManagerSelector(() -> managers));
    }

    @AfterEach
    void tearDown() throws Exception {
        watch.close();
        engine.close();
    }

    /// Waits for a message whose field `key` matches the predicate, and returns the field's value. Discards all
    /// earlier messages.
    private JsonNode awaitMessage(String key, Predicate<JsonNode> matches) throws InterruptedException {
        while (true) {
            JsonNode value = messages.take().path(key);
            if (!value.isMissingNode() && matches.test(value)) {
                return value;
            }
        }
    }

    @Test
    void aSubscriberGetsASnapshotTheHistoryAndThenChanges() throws Exception {
        Runnable _ = watch.subscribe(messages::add);

        JsonNode picture = awaitMessage("picture", _ -> true);
        assertThat(picture.path("reachable").asBoolean()).isTrue();
        assertThat(picture.path("nodes")).hasSize(2);
        assertThat(picture.path("services").get(0).toString())
                .contains("\"wanted\":2", "\"running\":2", "\"image\":\"nginx:1\"");
        assertThat(awaitMessage("history", _ -> true).path("pictures")).hasSize(1);

        engine.set(
                "tasks",
                List.of(task("1", 1, "a", "running"), task("2", 2, "b", "failed"), task("3", 2, "a", "ready")));
        JsonNode changes = awaitMessage("changes", _ -> true);
        assertThat(changes.path("tasks").get(0).path("id").asString()).isEqualTo("3");
        assertThat(changes.path("gone").path("tasks").get(0).asString()).isEqualTo("2");
        JsonNode event = awaitMessage("event", _ -> true);
        assertThat(event.path("text").path("en").asString()).isEqualTo("web.2 failed on b");
        assertThat(event.path("reason").path("Text").asString()).isEqualTo("exit 1");
    }

    @Test
    void anotherManagerIsAskedWhenTheFirstIsGone() throws Exception {
        Runnable _ = watch.subscribe(messages::add);
        awaitMessage("picture", _ -> true);
        try (var other = new FakeEngine()) {
            other.set("nodes", List.of(node("a", "down", false), node("b", "ready", true)));
            managers.add(other.endpoint());
            engine.close();

            assertThat(awaitMessage(
                                    "event",
                                    event -> event.path("kind").asString().equals("leader"))
                            .path("subject")
                            .asString())
                    .isEqualTo("b");
        }
        JsonNode lost = awaitMessage("changes", changes -> changes.has("reachable"));
        assertThat(lost.path("reachable").asBoolean()).isFalse();
        assertThat(lost.path("message").asString()).contains("Cannot connect");
    }

    /// Verifies that an event triggers a read of only the affected service. The watch does not poll an engine that
    /// emits task events.
    @Test
    void onlyTheServiceThatAnEventNamesIsRead() throws Exception {
        Runnable _ = watch.subscribe(messages::add);
        awaitMessage("picture", _ -> true);
        engine.set("tasks", List.of(task("1", 1, "a", "running")));
        engine.emitEvent("task", "web");
        awaitMessage("changes", changes -> changes.path("gone").has("tasks"));
        engine.set("nodes", List.of(node("a", "ready", false), node("b", "ready", true)));
        awaitMessage("event", event -> event.path("kind").asString().equals("leader"));
        engine.listRequests.clear();

        engine.set("services", List.of(service("web", 2), service("db", 1)));
        engine.emitEvent("service", "db");
        awaitMessage("changes", changes -> changes.has("services"));
        engine.set("tasks", List.of());
        engine.emitEvent("task", "web");
        awaitMessage("changes", changes -> changes.path("gone").has("tasks"));
        engine.set("services", List.of(service("db", 1)));
        engine.emitEvent("service", "web");

        assertThat(awaitMessage("changes", changes -> changes.has("gone"))
                        .path("gone")
                        .toString())
                .isEqualTo("{\"services\":[\"id-web\"]}");
        assertThat(engine.listRequests).doesNotContain("nodes", "services", "tasks", "networks");
    }

    @Test
    void slowResponsesStillGiveASnapshotWithItsAge() throws Exception {
        engine.delay = Duration.ofMillis(1200);
        Runnable _ = watch.subscribe(messages::add);

        JsonNode fresh = awaitMessage("fresh", freshness -> freshness.hasNonNull("age"));
        JsonNode picture = awaitMessage("picture", _ -> true);

        assertThat(fresh.path("age").asLong()).isGreaterThanOrEqualTo(1200);
        assertThat(fresh.path("took").asLong()).isGreaterThanOrEqualTo(1200);
        assertThat(picture.path("reachable").asBoolean()).isTrue();
        assertThat(picture.path("tasks")).hasSize(2);
    }

    @Test
    void theSnapshotAgesWhileAManagerHangsUntilAnotherResponds() throws Exception {
        Runnable _ = watch.subscribe(messages::add);
        awaitMessage("picture", _ -> true);
        engine.delay = Duration.ofHours(1);

        awaitMessage("fresh", fresh -> fresh.path("age").asLong() > 3000);
        try (var other = new FakeEngine()) {
            other.set("nodes", List.of(node("a", "down", false), node("b", "ready", true)));
            managers.add(other.endpoint());

            awaitMessage(
                    "event", event -> event.path("text").path("en").asString().equals("b is the new leader"));
            awaitMessage("fresh", fresh -> fresh.path("age").asLong() < 2000);
        }
    }
}
