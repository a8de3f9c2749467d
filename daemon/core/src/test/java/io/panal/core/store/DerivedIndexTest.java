package io.panal.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.PortConfig.Protocol;
import io.panal.api.model.PortConfig.PublishMode;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.StreamSupport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that, after any sequence of batches, the incrementally maintained indexes and totals of a [View] equal
/// the results of a full scan.
class DerivedIndexTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final int IDS_PER_KIND = 6;

    private SplittableRandom random = new SplittableRandom();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void derivedValuesMatchAFullScan(long seed) {
        random = new SplittableRandom(seed);
        View view = View.EMPTY;
        for (int step = 0; step < 400; step++) {
            Draft draft = new Draft(view, NOW.plusSeconds(step));
            for (int change = random.nextInt(8); change >= 0; change--) {
                applyRandomChange(draft);
            }
            assertDerivedValues(draft.view());
            View single = view.after(new Batch(draft.at(), List.of()));
            for (Change change : draft.changes()) {
                single = single.after(new Batch(draft.at(), List.of(change)));
            }
            view = view.after(draft.batch());
            assertDerivedValues(view);
            assertThat(Snapshot.write(view)).isEqualTo(Snapshot.write(single));
        }
        assertDerivedValues(Snapshot.read(Snapshot.write(view)));
        assertThat(view.tasks().all()).isNotEmpty();
    }

    private <T> Id<T> randomId(String kind) {
        return new Id<>(kind + random.nextInt(IDS_PER_KIND));
    }

    private void applyRandomChange(Draft draft) {
        View view = draft.view();
        switch (random.nextInt(10)) {
            case 0 -> draft.put(Node.create(randomId("node"), Node.Role.WORKER, "192.168.0.1"));
            case 1 -> draft.delete(Kind.NODE, randomId("node"));
            case 2 -> addOrDeleteRevision(draft);
            case 3, 4, 5 -> {
                List<Revision> revisions = List.copyOf(view.revisions().all());
                if (!revisions.isEmpty()) {
                    Revision revision = revisions.get(random.nextInt(revisions.size()));
                    int slot = random.nextInt(IDS_PER_KIND);
                    draft.put(Task.create(
                            new Id<>("task" + random.nextInt(1_000_000)),
                            new Task.Origin(revision.serviceId(), slot, revision.id(), 0),
                            TaskState.RUNNING,
                            NOW));
                }
            }
            default -> {
                List<Task> tasks = List.copyOf(view.tasks().all());
                if (!tasks.isEmpty()) {
                    advanceTask(tasks.get(random.nextInt(tasks.size())), draft);
                }
            }
        }
    }

    /// Creates a random revision, or deletes an unused revision. Like the leader, never changes a revision, and
    /// keeps a revision while a task uses the revision.
    private void addOrDeleteRevision(Draft draft) {
        Id<Revision> id = randomId("revision");
        boolean isUsed = draft.view().loads().isUsed(id);
        if (draft.view().revisions().find(id).isEmpty()) {
            String json = """
                {"Resources": {"Reservations": {"NanoCPUs": %d, "MemoryBytes": %d, "GenericResources":
                [{"DiscreteResourceSpec": {"Kind": "gpu", "Value": 1}}]}}}
                """.formatted(random.nextInt(3), random.nextInt(3));
            TaskSpec spec = Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), TaskSpec.class);
            PortConfig port = new PortConfig("", Protocol.TCP, 80, 80 + random.nextInt(2), PublishMode.HOST);
            draft.put(new Revision(id, Meta.UNSTAMPED, randomId("service"), spec, List.of(port), ""));
        } else if (!isUsed) {
            draft.delete(Kind.REVISION, id);
        }
    }

    private void advanceTask(Task task, Draft draft) {
        if (task.isEnded() || random.nextInt(6) == 0) {
            draft.delete(Kind.TASK, task.id());
        } else if (!task.isAssigned()) {
            draft.put(task.assignedTo(randomId("node"), NOW));
        } else if (random.nextInt(3) == 0) {
            draft.put(task.withDesiredState(task.isDesired() ? TaskState.SHUTDOWN : TaskState.REMOVE));
        } else {
            TaskState next = List.of(TaskState.RUNNING, TaskState.FAILED, TaskState.COMPLETE)
                    .get(random.nextInt(3));
            draft.put(task.withReportedStatus(TaskStatus.of(NOW, next, "")));
        }
    }

    private static void assertDerivedValues(View view) {
        List<Task> all = List.copyOf(view.tasks().all());
        assertThat(all).isSortedAccordingTo(Comparator.comparing(Task::id));
        for (int i = 0; i < IDS_PER_KIND; i++) {
            assertServiceIndexes(new Id<>("service" + i), all, view);
            assertNodeIndexes(new Id<>("node" + i), all, view);
            Id<Revision> revision = new Id<>("revision" + i);
            List<Task> made = all.stream()
                    .filter(task -> task.origin().revision().equals(revision))
                    .toList();
            assertThat(view.loads().isUsed(revision)).isEqualTo(!made.isEmpty());
            assertSameElements(
                    view.failuresOf(revision),
                    made.stream()
                            .filter(task -> task.status().state() == TaskState.FAILED)
                            .toList());
        }
        assertSameElements(
                view.queues().tasksWaiting(List.of()),
                all.stream()
                        .filter(task -> task.isDesired() && !task.isAssigned())
                        .toList());
        assertSameElements(
                view.loads().ranking(),
                view.nodes().all().stream()
                        .map(node -> view.loads().of(node.id()))
                        .sorted(Comparator.comparingInt(Load::tasks).thenComparing(Load::node))
                        .toList());
    }

    /// Asserts that both sequences have equal elements in the same order. Avoids AssertJ's `containsExactly`,
    /// which compares all pairs of elements and would take most of this test's time.
    private static <T> void assertSameElements(Iterable<T> derived, List<T> found) {
        assertThat(StreamSupport.stream(derived.spliterator(), false).toList()).isEqualTo(found);
    }

    private static void assertServiceIndexes(Id<Service> service, List<Task> all, View view) {
        List<Task> ofService =
                all.stream().filter(task -> task.serviceId().equals(service)).toList();
        assertSameElements(
                view.tasksOf(service).stream()
                        .sorted(Comparator.comparing(Task::id))
                        .toList(),
                ofService);
        List<Integer> slots = new ArrayList<>();
        for (int slot = 0; slot < IDS_PER_KIND; slot++) {
            int number = slot;
            List<Task> inSlot = ofService.stream()
                    .filter(task -> task.origin().slot() == number)
                    .toList();
            assertSameElements(view.tasksIn(service, slot, ""), inSlot);
            if (inSlot.stream().anyMatch(task -> task.desiredState() != TaskState.REMOVE)) {
                slots.add(slot);
            }
            assertThat(view.countOf(service).taken().has(slot)).isEqualTo(slots.contains(slot));
        }
        assertThat(view.countOf(service).taken().count()).isEqualTo(slots.size());
        assertThat(view.countOf(service).live())
                .isEqualTo((int) ofService.stream().filter(Task::isLive).count());
        assertThat(view.countOf(service).running()).isEqualTo((int) ofService.stream()
                .filter(task -> task.status().state() == TaskState.RUNNING)
                .count());
    }

    private static void assertNodeIndexes(Id<Node> node, List<Task> all, View view) {
        List<Task> held = all.stream()
                .filter(task -> task.nodeId().filter(node::equals).isPresent() && !task.isEnded())
                .toList();
        Load load = Load.none(node);
        for (Task task : held) {
            load = load.adjust(Reservation.of(view.revisionOf(task)), 1, task.isDesired() ? 1 : 0);
        }
        assertThat(view.loads().of(node)).isEqualTo(load);
        for (int i = 0; i < IDS_PER_KIND; i++) {
            Id<Service> service = new Id<>("service" + i);
            assertThat(view.loads().taskCount(service, node)).isEqualTo((int) held.stream()
                    .filter(task -> task.isDesired() && task.serviceId().equals(service))
                    .count());
        }
    }
}
