package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.fail;

import io.panal.containers.logs.LogQuery;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ContainerdProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A container host for tests: a dedicated containerd in a temporary directory, with busybox in the image store.
final class Host implements AutoCloseable {
    private static final SecureRandom RANDOM = new SecureRandom();

    final Path directory;
    ContainerdProcess process;
    final List<ContainerEvent> events = new CopyOnWriteArrayList<>();
    Containerd containerd;
    Containers containers;

    private final String searchPath;

    Host() throws IOException, InterruptedException {
        this(System.getenv("PATH"));
    }

    /// Starts a host with the programs of another search path.
    ///
    /// @param searchPath the `PATH` with containerd and its shim
    Host(String searchPath) throws IOException, InterruptedException {
        this.searchPath = searchPath;
        directory = Files.createTempDirectory(Path.of("/tmp"), "panal-containers-");
        startContainerdAndDaemon();
        BusyboxImage.load(containers.images());
    }

    /// Starts or adopts containerd, as a new daemon does.
    void startContainerdAndDaemon() throws IOException {
        process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"), searchPath);
        open();
    }

    private void open() throws IOException {
        containerd = process.connect();
        var settings = new ContainersSettings(
                directory.resolve("data"), directory.resolve("run"), "/panal-test-" + directory.getFileName());
        containers = Containers.open(containerd, settings, (event, _) -> events.add(event));
    }

    /// Simulates a daemon crash: disconnects from containerd, leaves all containers and files unchanged, and sends
    /// no notification.
    void killDaemon() {
        containers.close();
        containerd.close();
    }

    void startDaemon() throws IOException {
        open();
    }

    /// Simulates a reboot: kills containerd, the shim and the container's process, empties the run directory, and
    /// starts containerd and the daemon again.
    ///
    /// @param pid the PID of the running container
    void simulatePowerFailure(int pid) throws IOException {
        killDaemon();
        process.stopSupervising();
        var shim = ProcessHandle.of(pid).flatMap(ProcessHandle::parent).orElseThrow();
        var daemon = ProcessHandle.of(process.pid()).orElseThrow();
        daemon.destroyForcibly();
        daemon.onExit().join();
        shim.destroyForcibly();
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        await("nothing runs", () -> ProcessHandle.of(pid).isEmpty() && !shim.isAlive());
        unmountAll();
        TemporaryDirectories.delete(directory.resolve("run"));
        startContainerdAndDaemon();
    }

    private void unmountAll() throws IOException {
        for (var line : Files.readAllLines(Path.of("/proc/self/mounts"))) {
            var target = line.split(" ")[1];
            if (target.startsWith(directory.resolve("run").toString())) {
                runCommand("umount", target);
            }
        }
    }

    private static void runCommand(String... words) throws IOException {
        try {
            new ProcessBuilder(words).inheritIO().start().waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static String randomId() {
        var bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    static ContainerPlan plan(String... command) {
        var id = randomId();
        return ContainerPlan.of(id, "c-" + id.substring(0, 8), BusyboxImage.NAME)
                .withProcess(ProcessPlan.ofCommand(command));
    }

    static ContainerPlan shell(String script) {
        return plan("sh", "-c", script);
    }

    /// Creates and starts a container, and returns the container's ID.
    String run(ContainerPlan plan) throws IOException {
        containers.create(plan);
        containers.start(plan.id());
        return plan.id();
    }

    ContainerState.Exited awaitExit(String id) throws IOException, InterruptedException {
        await("container " + id + " ends", () -> state(id) instanceof ContainerState.Exited);
        return (ContainerState.Exited) state(id);
    }

    ContainerState state(String id) {
        return containers.find(id).orElseThrow().state();
    }

    String log(String id) throws IOException {
        return log(id, LogQuery.all());
    }

    String log(String id, LogQuery query) throws IOException {
        var out = new ByteArrayOutputStream();
        containers.logs(
                id,
                query,
                (_, _, text) -> out.write(text.array(), text.arrayOffset() + text.position(), text.remaining()));
        return out.toString(StandardCharsets.UTF_8);
    }

    static void await(String what, BooleanSupplier condition) {
        var deadline = Instant.now().plus(Duration.ofSeconds(30));
        while (!condition.getAsBoolean()) {
            if (Instant.now().isAfter(deadline)) {
                fail("not within 30 s: " + what);
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void close() throws IOException {
        for (var container : containers.list()) {
            containers.remove(container.id(), true);
        }
        killDaemon();
        process.close();
        TemporaryDirectories.delete(directory);
        EmptyCgroups.remove("panal-test-" + directory.getFileName());
    }
}
