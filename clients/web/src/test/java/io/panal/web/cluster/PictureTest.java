package io.panal.web.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests the dashboard's cluster snapshot: computing and applying diffs, and selecting the task to show for each
/// slot.
class PictureTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<String> STATES = List.of("pending", "running", "failed", "shutdown");

    private static Picture snapshotOf(List<Map<String, Object>> tasks) {
        return new Picture(
                Map.of(
                        PicturePart.TASKS,
                        PictureJson.tasks(
                                ServiceView.none(),
                                tasks.stream()
                                        .map(JsonObject::of)
                                        .map(TaskView::new)
                                        .map(ListedTask::of)
                                        .toList(),
                                DownNodes.NONE)),
                Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void applyingTheDiffReproducesTheNextSnapshot(long seed) {
        var random = new Random(seed);
        Picture before = Picture.NONE;
        for (int step = 0; step < 100; step++) {
            List<Map<String, Object>> tasks = new ArrayList<>();
            for (int slot = 1; slot <= 5; slot++) {
                String id = String.valueOf(10 * slot + random.nextInt(3));
                tasks.add(FakeEngine.task(id, slot, "n" + random.nextInt(3), STATES.get(random.nextInt(4))));
            }
            Picture next = random.nextInt(5) == 0 ? before.withReadError("cut off " + step) : snapshotOf(tasks);

            Optional<ObjectNode> changes = next.changesSince(before, NOW);
            Picture followed = changes.map(before::withChanges).orElse(before);

            assertThat(followed.part(PicturePart.TASKS)).isEqualTo(next.part(PicturePart.TASKS));
            assertThat(followed.readError()).isEqualTo(next.readError());
            before = next;
        }
    }

    @Test
    void theDiffOmitsUnchangedObjects() {
        Picture before =
                snapshotOf(List.of(FakeEngine.task("1", 1, "a", "running"), FakeEngine.task("2", 2, "a", "running")));
        Picture after =
                snapshotOf(List.of(FakeEngine.task("1", 1, "a", "running"), FakeEngine.task("3", 2, "b", "running")));

        assertThat(before.changesSince(before, NOW)).isEmpty();
        assertThat(after.changesSince(before, NOW).orElseThrow().path("tasks")).hasSize(1);
        assertThat(after.changesSince(before, NOW).orElseThrow().path("gone").toString())
                .isEqualTo("{\"tasks\":[\"2\"]}");
    }

    @Test
    void aTaskThatWasReplacedBeforeItGotANodeNoLongerWaits() {
        var replaced = new HashMap<>(FakeEngine.task("1", 1, "", "pending"));
        replaced.put("DesiredState", "shutdown");
        replaced.remove("NodeID");

        Picture picture = snapshotOf(
                List.of(replaced, FakeEngine.task("2", 1, "a", "running"), FakeEngine.task("3", 2, "", "pending")));

        assertThat(picture.part(PicturePart.TASKS)).containsOnlyKeys("2", "3");
    }

    @Test
    void aSlotShowsItsLiveTaskOrTheLastTaskThatExitedByItself() {
        Picture picture = snapshotOf(List.of(
                FakeEngine.task("1", 1, "a", "failed"),
                FakeEngine.task("2", 1, "a", "running"),
                FakeEngine.task("3", 2, "a", "failed"),
                FakeEngine.task("4", 2, "a", "failed"),
                FakeEngine.task("5", 3, "a", "shutdown")));

        assertThat(picture.part(PicturePart.TASKS)).containsOnlyKeys("2", "4");
    }
}
