package io.panal.containers.lifecycle;

import io.panal.containerd.containers.GetContainerRequest;
import io.panal.containerd.snapshots.MountsRequest;
import io.panal.containerd.tasks.CreateTaskRequest;
import io.panal.containerd.tasks.KillRequest;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.specification.Capabilities;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.RuntimeProcess;
import io.panal.containers.specification.RuntimeSpecification;
import io.panal.containers.store.Accounts;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/// Loads and links the classes that the first container needs, without creating a container. Class loading takes
/// several times as long as the work, and should not delay the first container.
final class ContainerWarmUp {
    private static final System.Logger LOG = System.getLogger(ContainerWarmUp.class.getName());
    /// The ID of the fictitious container used to preload classes.
    private static final String DUMMY_ID = "0".repeat(64);

    private final ContainersSettings settings;
    /// The reader of containers' output pipes, which a test line warms up.
    private final StreamPump pump;
    /// The host's kernel features, for building a sample OCI specification.
    private final HostFeatures host;

    ContainerWarmUp(ContainersSettings settings, StreamPump pump, HostFeatures host) {
        this.settings = settings;
        this.pump = pump;
        this.host = host;
    }

    /// Preloads the JSON, protobuf and pipe code that the first container start needs. Only logs failures.
    void run() {
        try {
            warmUpSerialization();
            encodeRequests();
            warmUpPipes();
        } catch (IOException | UncheckedIOException | InterruptedException failed) {
            LOG.log(Level.DEBUG, "cannot finish warm-up", failed);
        }
    }

    /// Serializes a dummy container's specification, settings and state, to preload the JSON classes.
    private void warmUpSerialization() throws IOException {
        var plan = ContainerPlan.of(DUMMY_ID, "nobody", "none").withProcess(ProcessPlan.ofCommand("true"));
        var process = new RuntimeProcess(
                List.of("true"),
                RuntimeProcess.environment("nobody", false, List.of()),
                "/",
                Accounts.none().resolve("", List.of()),
                Capabilities.of(SecurityPlan.standard(), host.capabilities()),
                List.of(),
                false,
                false,
                Optional.empty());
        var specification = new RuntimeSpecification(
                        plan, process, host, settings.directory(DUMMY_ID), settings.cgroup(plan))
                .json();
        var kept = ContainerRecords.JSON.writeValueAsBytes(new ContainerRecords.StoredPlan(plan, DUMMY_ID));
        var _ = ContainerRecords.JSON.readValue(kept, ContainerRecords.StoredPlan.class);
        var state = JsonMapper.shared()
                .writeValueAsBytes(LifeRecord.NEW.withNewProcess(new ContainerState.Running(Instant.EPOCH, 1, false)));
        LOG.log(Level.DEBUG, () -> "warm-up bytes=%d".formatted(specification.length + kept.length + state.length));
    }

    /// Warms up protobuf by encoding the requests that start a container, without sending anything.
    private static void encodeRequests() {
        int bytes = Stream.of(
                        GetContainerRequest.newBuilder().setId(DUMMY_ID).build().toByteArray(),
                        MountsRequest.newBuilder().setKey(DUMMY_ID).build().toByteArray(),
                        KillRequest.newBuilder()
                                .setContainerId(DUMMY_ID)
                                .build()
                                .toByteArray(),
                        CreateTaskRequest.newBuilder()
                                .setContainerId(DUMMY_ID)
                                .build()
                                .toByteArray())
                .mapToInt(request -> request.length)
                .sum();
        LOG.log(Level.DEBUG, () -> "warm-up request_bytes=%d".formatted(bytes));
    }

    /// Warms up the stream pump by sending one line through a temporary named pipe.
    private void warmUpPipes() throws IOException, InterruptedException {
        var directory = settings.pipes(DUMMY_ID);
        // A daemon may have died during its rehearsal.
        FileTrees.delete(directory);
        Files.createDirectories(directory);
        var streams = ProcessStreams.in(directory, "", true, false);
        streams.createPipes();
        var received = new CountDownLatch(1);
        var source = pump.read(Path.of(streams.output()), new StreamPump.Sink() {
            @Override
            public boolean onBytes(byte[] bytes, int length) {
                received.countDown();
                return true;
            }

            @Override
            public void onEnd() {
                received.countDown();
            }
        });
        try (var pipe = new InputPipe(pump, Path.of(streams.output()), () -> {})) {
            pipe.write("rehearsal\n".getBytes(StandardCharsets.UTF_8));
            received.await();
        }
        source.finish();
        source.endLatch().await();
        streams.remove();
        Files.delete(directory);
    }
}
