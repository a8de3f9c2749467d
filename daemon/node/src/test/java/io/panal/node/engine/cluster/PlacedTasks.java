package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Provides a cluster state for tests, with tasks of the services `web` and `agent` on two nodes.
public final class PlacedTasks {
    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    public static final View VIEW = view();

    private PlacedTasks() {}

    private static View view() {
        List<Change> changes = new ArrayList<>();
        for (String name : List.of("web", "agent")) {
            ServiceSpec spec = Codec.JSON.read(
                    "{\"Name\":\"%s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"}}}"
                            .formatted(name)
                            .getBytes(StandardCharsets.UTF_8),
                    ServiceSpec.class);
            changes.add(new Change.Put(Service.create(new Id<>(name), spec, new Id<>(name), NOW)));
        }
        changes.add(task("web", 1, "aaaaaaaaaaaaaaaaaaaaaaaa1", "nodeone", TaskState.FAILED));
        changes.add(task("web", 1, "aaaaaaaaaaaaaaaaaaaaaaaa2", "nodeone", TaskState.RUNNING));
        changes.add(task("web", 2, "bbbbbbbbbbbbbbbbbbbbbbbb1", "nodetwo", TaskState.RUNNING));
        changes.add(task("agent", Task.Origin.GLOBAL, "dddddddddddddddddddddddd1", "nodeone", TaskState.RUNNING));
        changes.add(task("agent", Task.Origin.GLOBAL, "dddddddddddddddddddddddd2", "nodetwo", TaskState.RUNNING));
        return View.EMPTY.after(new Batch(NOW, changes));
    }

    static Change task(String service, int slot, String id, String node, TaskState state) {
        Task created = Task.create(
                        new Id<>(id),
                        new Task.Origin(new Id<>(service), slot, new Id<Revision>(service), 0),
                        TaskState.RUNNING,
                        NOW)
                .boundTo(new Id<Node>(node));
        String container = (id.substring(0, 1) + id.substring(24)).repeat(32);
        TaskStatus status =
                TaskStatus.of(NOW, state, "").withContainer(new TaskStatus.ContainerStatus(container, 1, 0));
        return new Change.Put(created.withReportedStatus(status));
    }
}
