package io.panal.web.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import io.panal.web.cluster.Event.Text;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests the age and memory limits of the dashboard's history of cluster snapshots.
class HistoryTest {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void expiredChangesAreMergedIntoTheFirstSnapshot() {
        var history = new History(History.CHANGE_CHARACTERS_MAX);
        history.reset(Picture.NONE, BEGIN);
        history.add(new Event(BEGIN, "node", "a", new Text("a is back", "a ha vuelto")));
        Picture last = Picture.NONE;
        for (int minute = 1; minute <= 30; minute++) {
            JsonObject task = JsonObject.of(FakeEngine.task("10", 1, "node" + minute, "running"));
            Picture next = new Picture(
                    Map.of(
                            PicturePart.TASKS,
                            PictureJson.tasks(
                                    ServiceView.none(), List.of(ListedTask.of(new TaskView(task))), DownNodes.NONE)),
                    Optional.empty());
            Instant at = BEGIN.plusSeconds(60L * minute);
            history.add(next.changesSince(last, at).orElseThrow(), at);
            last = next;
        }

        JsonNode json = history.json();

        assertThat(json.path("events")).isEmpty();
        assertThat(json.path("pictures")).hasSize(12);
        JsonNode first = json.path("pictures").get(0);
        assertThat(first.path("at").asString()).isEqualTo("2026-01-01T00:19:00Z");
        assertThat(first.path("tasks").get(0).path("node").asString()).isEqualTo("id-node19");
    }

    @Test
    void aHistoryTakesNoMoreThanItsShareOfMemory() {
        var history = new History(History.CHANGE_CHARACTERS_MAX);
        history.reset(Picture.NONE, BEGIN);
        String text = "x".repeat(100_000);
        for (int i = 0; i < 100; i++) {
            ObjectNode changes = Picture.NONE
                    .withReadError(text + i)
                    .changesSince(Picture.NONE, BEGIN)
                    .orElseThrow();
            history.add(changes, BEGIN);
        }

        assertThat(history.json().toString().length()).isBetween(800_000, 1_200_000);
    }
}
