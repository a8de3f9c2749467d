package io.panal.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/// Verifies the versions, the indexes and the serialization of a [View], the immutable cluster state.
class ViewTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05.678901234Z");
    private static final Id<Service> SERVICE = new Id<>("service1");

    private static Task task(String id, int slot) {
        return Task.create(
                new Id<>(id), new Task.Origin(SERVICE, slot, new Id<Revision>("r1"), 0), TaskState.RUNNING, NOW);
    }

    private static View viewOf(Change... changes) {
        return View.EMPTY.after(new Batch(NOW, List.of(changes)));
    }

    @Test
    void eachChangeIncrementsTheClusterWideVersion() {
        View view = viewOf(new Change.Put(task("a", 1)), new Change.Put(task("b", 2)));

        assertThat(view.version()).isEqualTo(2);
        assertThat(view.tasks().require(new Id<>("b")).meta().version().index()).isEqualTo(2);
        assertThat(view.tasks().require(new Id<>("b")).meta().createdAt()).isEqualTo(NOW);
    }

    @Test
    void anIndexIsUpdatedWithEachChange() {
        Id<Node> node = new Id<>("node1");
        View before = viewOf(new Change.Put(task("a", 1)));
        View after =
                before.after(new Batch(NOW, List.of(new Change.Put(task("a", 1).assignedTo(node, NOW)))));

        assertThat(before.tasksOn(node)).isEmpty();
        assertThat(after.tasksOn(node)).hasSize(1);
        assertThat(after.tasksOf(SERVICE)).hasSize(1);
        assertThat(after.after(new Batch(NOW, List.of(new Change.Delete("task", "a"))))
                        .tasksOf(SERVICE))
                .isEmpty();
    }

    @Test
    void batchesAndSnapshotsSurviveASerializationRoundTrip() {
        Batch batch = new Batch(
                NOW,
                List.of(new Change.Put(task("a", 1)), new Change.Put(task("b", 2)), new Change.Delete("task", "a")));
        View view = View.EMPTY.after(Codec.BINARY.read(Codec.BINARY.write(batch), Batch.class));

        View restored = Snapshot.read(Snapshot.write(view));

        assertThat(restored.version()).isEqualTo(3);
        assertThat(restored.tasks().all())
                .containsExactlyElementsOf(view.tasks().all());
        assertThat(Snapshot.write(restored)).isEqualTo(Snapshot.write(view));
    }

    @Test
    void theFieldsOfASnapshotMayFollowItsObjects() {
        View view = View.EMPTY.after(new Batch(NOW, List.of(new Change.Put(task("a", 1)))));
        ObjectNode fields = (ObjectNode) Codec.BINARY.parse(Snapshot.write(view));
        for (String name : List.of("Latest", "Removed", "Needs")) {
            fields.set(name, fields.remove(name));
        }

        assertThat(Snapshot.write(Snapshot.read(Codec.BINARY.write(fields)))).isEqualTo(Snapshot.write(view));
        assertThatThrownBy(() -> Snapshot.read(Codec.BINARY.write(fields.put("Needs", "99.0.0"))))
                .hasMessageContaining("install 99.0.0");
    }
}
