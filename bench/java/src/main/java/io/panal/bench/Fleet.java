package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Builds converged cluster states for benchmarks: ready nodes, and services whose tasks all run.
final class Fleet {
    static final Instant START_TIME = Instant.parse("2026-01-01T00:00:00Z");
    static final Id<Node> MANAGER = new Id<>("manager00000000000000000a");
    private static final int CHANGES_PER_BATCH = 1_000;
    private static final long GIB = 1L << 30;
    private static final long NANO_CPUS_PER_CORE = 1_000_000_000L;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Change> changes = new ArrayList<>();
    private final List<Id<Node>> nodes = new ArrayList<>();
    private View view = View.EMPTY;

    /// Creates a cluster state with one manager and ready workers.
    ///
    /// @param workers the number of workers, each with 64 cores and 256 GiB
    Fleet(int workers) {
        put(new Cluster(
                id("cluster"),
                Meta.UNSTAMPED,
                Cluster.ClusterSpec.DEFAULT,
                new Cluster.RootCa(
                        "", "", new Cluster.JoinTokens("w", "m"), new Node.TlsInfo("", "", ""), Optional.empty(), ""),
                new Cluster.Addressing(List.of(), 24, 4789),
                Optional.empty()));
        put(readyNode(MANAGER, Node.Role.MANAGER, "192.168.0.1").withManagerAddress("192.168.0.1:2377"));
        for (int i = 0; i < workers; i++) {
            Id<Node> id = randomId();
            nodes.add(id);
            put(readyNode(id, Node.Role.WORKER, "10.%d.%d.1".formatted(i >> 8, i & 255)));
        }
    }

    private static <T> Id<T> id(String text) {
        return new Id<>(text);
    }

    /// Returns a random id of 25 base-36 characters, in the format of real ids.
    private <T> Id<T> randomId() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        String text = new BigInteger(1, bytes).toString(36);
        return new Id<>("0".repeat(25 - text.length()) + text);
    }

    static Node.Description description(String hostname) {
        return new Node.Description(
                hostname,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(64 * NANO_CPUS_PER_CORE, 256 * GIB, List.of()),
                new Node.Engine("29.0.0", Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
    }

    private static Node readyNode(Id<Node> id, Node.Role role, String address) {
        return Node.create(id, role, address).markReady(description("host-" + id), address);
    }

    static ServiceSpec spec(String name, long replicas) {
        return spec(name, replicas, "");
    }

    /// Returns the spec of a replicated nginx service with small reservations.
    ///
    /// @param extraFields further JSON fields of the task template, each followed by a comma
    static ServiceSpec spec(String name, long replicas, String extraFields) {
        String json = """
                {"Name": "%s", "TaskTemplate": {%s "ContainerSpec": {"Image": "nginx:1.27"}, "Resources": {"Reservations":
                {"NanoCPUs": 10000000, "MemoryBytes": 1048576}}}, "Mode": {"Replicated": {"Replicas": %d}}}
                """.formatted(name, extraFields, replicas);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Adds services whose tasks all run, distributed round-robin over the workers.
    Fleet addRunningServices(int services, int tasksPerService) {
        int nodeIndex = 0;
        for (int i = 0; i < services; i++) {
            ServiceSpec spec = spec("service-" + i, tasksPerService);
            Id<Service> id = randomId();
            Revision revision = new Revision(randomId(), Meta.UNSTAMPED, id, spec.taskTemplate(), spec.hostPorts(), "");
            put(revision);
            put(Service.create(id, spec, revision.id(), START_TIME));
            for (int slot = 1; slot <= tasksPerService; slot++) {
                Id<Node> node = nodes.get(nodeIndex++ % nodes.size());
                put(Task.create(randomId(), new Task.Origin(id, slot, revision.id(), 0), TaskState.RUNNING, START_TIME)
                        .withAllocation(List.of(), START_TIME)
                        .assignedTo(node, START_TIME)
                        .withReportedStatus(TaskStatus.of(START_TIME, TaskState.RUNNING, "started")
                                .withContainer(new TaskStatus.ContainerStatus(randomContainerId(), 4711, 0))));
            }
        }
        return this;
    }

    private String randomContainerId() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return "%064x".formatted(new BigInteger(1, bytes));
    }

    private void put(Stored<?> object) {
        changes.add(new Change.Put(object));
        if (changes.size() == CHANGES_PER_BATCH) {
            commit();
        }
    }

    /// Applies the pending changes to the view after a round trip through the Raft log's encoding. As on a real
    /// manager, the view then shares no objects with the proposer.
    private void commit() {
        Batch batch = new Batch(START_TIME, changes);
        view = view.after(Codec.BINARY.read(Codec.BINARY.write(batch), Batch.class));
        changes.clear();
    }

    View view() {
        commit();
        return view;
    }
}
