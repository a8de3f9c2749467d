package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.engine.ClusterEvent;
import io.panal.core.engine.ClusterEvents;
import io.panal.core.manager.control.Command;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Verifies the task events that [ClusterEvents] derives from committed batches.
class TaskEventsTest {
    /// Verifies that a client that receives all task events can rebuild the set of tasks and the state of each
    /// task.
    @Test
    void taskEventsSufficeToRebuildAllTaskStates() {
        FakeCluster cluster = FakeCluster.of(2);
        cluster.create(replicatedSpec("web", 3, "web:1", ""));
        Id<Service> gone = cluster.create(replicatedSpec("gone", 2, "web:1", ""));
        cluster.settle();
        cluster.submit(new Command.RemoveService(gone));
        cluster.settle();

        View view = View.EMPTY;
        var statesFromEvents = new TreeMap<String, String>();
        for (Batch batch : cluster.log) {
            for (ClusterEvent event : ClusterEvents.ofTasks(view, batch)) {
                switch (event.action()) {
                    case "create" ->
                        assertThat(statesFromEvents.put(event.id(), state(event)))
                                .isNull();
                    case "update" ->
                        assertThat(statesFromEvents.put(event.id(), state(event)))
                                .isNotNull();
                    default -> assertThat(statesFromEvents.remove(event.id())).isNotNull();
                }
            }
            view = view.after(batch);
        }

        var statesInView = new TreeMap<String, String>();
        view.tasks()
                .all()
                .forEach(task -> statesInView.put(
                        task.id().value(), task.status().state().word()));
        assertThat(statesFromEvents).isEqualTo(statesInView).hasSizeGreaterThanOrEqualTo(3);
    }

    private static String state(ClusterEvent event) {
        return String.valueOf(event.attributes().get("state"));
    }
}
