package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containerd.containers.DeleteContainerRequest;
import io.panal.containerd.process.Process;
import io.panal.containerd.tasks.ListTasksRequest;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.HealthPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.store.ContainerdProcess;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies recovery after the daemon or containerd is killed: containers must keep running, and the next daemon
/// must find the output and the exits that occurred meanwhile.
@RequiresRoot
class CrashTest {
    private Host host;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        host = new Host();
    }

    @AfterEach
    void stop() throws IOException {
        host.close();
    }

    @Test
    void aDaemonRecoversRunningContainersWithoutLostOrDuplicateLogLines() throws Exception {
        var plan = Host.shell("for i in $(seq 1 300); do echo line $i; sleep 0.01; done; exit 7")
                .withOrigin(new ContainerOrigin(
                        new Owner.Build(false, ""),
                        ContainerOrigin.PLAIN.config(),
                        ContainerOrigin.PLAIN.hostConfig(),
                        Map.of()));
        var id = host.run(plan);
        var before = (ContainerState.Running) host.state(id);
        Host.await("it prints", () -> logOf(id).contains("line 20\n"));

        host.killDaemon();
        host.startDaemon();

        assertThat(host.state(id)).isEqualTo(before);
        var found = host.containers.find(id).orElseThrow().plan();
        assertThat(found)
                .as("with what its image brings")
                .isEqualTo(
                        plan.withHost(plan.host().withHealthCheck(found.host().health()))
                                .withLabels(Map.of("maker", "us")));
        assertThat(host.awaitExit(id).code()).isEqualTo(7);
        assertThat(logOf(id).lines())
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, 300).mapToObj(i -> "line " + i).toList());
    }

    @Test
    void theNextDaemonDeletesTheBlobsOfAnUnfinishedImport() throws Exception {
        byte[] content = {1, 2, 3};
        var unfinished = host.containers.images().beginImport();
        String digest = unfinished.addLayer(out -> out.write(content)).digest();

        host.killDaemon();
        host.startDaemon();

        Host.await("the layer is deleted", () -> !hasBlob(digest));
    }

    @Test
    void aContainerStartsDespiteAStaleBundleOfAPreviousTask() throws Exception {
        var plan = Host.shell("exit 7");
        host.containers.create(plan);
        Path files = Files.createDirectory(host.directory.resolve("files"));
        Path kept = Files.writeString(files.resolve("kept"), "a row");
        Path root = Files.createDirectories(host.containerd.taskRoot(plan.id()));
        Files.writeString(root.resolveSibling("config.json"), "{}");
        Files.createSymbolicLink(root.resolveSibling("work"), files);
        HostMounts.bindBelow(host.directory, "files", root);

        host.containers.start(plan.id());

        assertThat(host.awaitExit(plan.id()).code()).isEqualTo(7);
        assertThat(kept).hasContent("a row");
    }

    private boolean hasBlob(String digest) {
        try {
            return host.containers.images().size(digest).isPresent();
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private String logOf(String id) {
        try {
            return host.log(id);
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    @Test
    void theNextDaemonRestoresTheHealthStatusAndResumesProbing() throws Exception {
        var every = Duration.ofMillis(200);
        var check = new HealthPlan(
                List.of("CMD-SHELL", "test ! -e /ill"), every, Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);
        var plan = Host.shell("sleep 100");
        var id = host.run(plan.withHost(plan.host().withHealthCheck(Optional.of(check))));
        Host.await("it is well", () -> health(id) == Health.Status.HEALTHY);

        host.killDaemon();
        host.startDaemon();

        assertThat(health(id)).isEqualTo(Health.Status.HEALTHY);
        var _ = host.containers.exec(id, ExecPlan.of("touch", "/ill")).await();
        Host.await("it is found ill", () -> health(id) == Health.Status.UNHEALTHY);
    }

    private Health.Status health(String id) {
        return host.containers.find(id).orElseThrow().health().orElseThrow().status();
    }

    @Test
    void anExitWhileTheDaemonIsDownIsReportedByTheNextDaemon() throws Exception {
        var quick = host.run(Host.shell("trap 'exit 9' TERM; while true; do sleep 0.05; done"));
        var over = host.run(Host.shell("exit 4"));
        var never = Host.plan("true");
        host.containers.create(never);
        host.awaitExit(over);
        var pid = ((ContainerState.Running) host.state(quick)).pid();

        host.killDaemon();
        ProcessHandle.of(pid).orElseThrow().destroy();
        Host.await("its process is gone", () -> ProcessHandle.of(pid).isEmpty());
        host.events.clear();
        host.startDaemon();

        assertThat(host.awaitExit(quick).code()).isEqualTo(9);
        assertThat(host.awaitExit(over).code()).isEqualTo(4);
        assertThat(host.state(never.id())).isEqualTo(new ContainerState.Created(0, ""));
        Host.await(
                "the end is told",
                () -> host.events.stream()
                        .anyMatch(event -> event instanceof ContainerEvent.Exited exited
                                && exited.id().equals(quick)));
        assertThat(host.events).noneMatch(event -> event.id().equals(over));
        host.containers.start(quick);
        assertThat(host.state(quick).isRunning()).isTrue();
    }

    @Test
    void containersSurviveAContainerdCrashAndTheirExitsAreDetected() throws Exception {
        var first = host.process.pid();
        var stays = host.run(Host.shell("i=0; while true; do i=$((i+1)); echo tick $i; sleep 0.02; done"));
        var ends = host.run(Host.shell("sleep 0.2; exit 11"));
        var pid = ((ContainerState.Running) host.state(ends)).pid();

        ProcessHandle.of(first).orElseThrow().destroyForcibly();
        Host.await("its process is gone", () -> ProcessHandle.of(pid).isEmpty());
        Host.await("containerd is there again", () -> host.process.pid() != first);

        assertThat(host.awaitExit(ends).code()).isEqualTo(11);
        assertThat(host.state(stays).isRunning()).isTrue();
        var ticks = logOf(stays).lines().count();
        Host.await("it goes on printing", () -> logOf(stays).lines().count() > ticks);
        host.containers.kill(stays, Signals.KILL);
        assertThat(host.awaitExit(stays).code()).isEqualTo(137);
        assertThat(logOf(stays).lines().toList())
                .isEqualTo(tickLines(logOf(stays).lines().count()));
    }

    private static List<String> tickLines(long count) {
        var lines = new ArrayList<String>();
        for (long i = 1; i <= count; i++) {
            lines.add("tick " + i);
        }
        return lines;
    }

    @Test
    void aContainerdThatRunsIsAdoptedNotStartedTwice() throws Exception {
        host.process.stopSupervising();

        var again = ContainerdProcess.start(host.directory.resolve("data"), host.directory.resolve("run"));

        assertThat(again.pid()).isEqualTo(host.process.pid());
        again.stopSupervising();
    }

    @Test
    void afterAPowerFailureContainersAreExitedAndCanBeStarted() throws Exception {
        var id = host.run(Host.shell("echo once; sleep 1000"));
        Host.await("it prints", () -> logOf(id).equals("once\n"));
        var pid = ((ContainerState.Running) host.state(id)).pid();

        host.simulatePowerFailure(pid);

        assertThat(host.awaitExit(id).code()).isEqualTo(255);
        host.containers.start(id);
        Host.await("it prints again", () -> logOf(id).equals("once\nonce\n"));
    }

    @Test
    void leftoversOfAnInterruptedRemovalAreDeleted() throws Exception {
        var orphan = host.directory.resolve("data/containers").resolve(Host.randomId());
        host.killDaemon();
        Files.createDirectories(orphan.resolve("below"));
        Files.writeString(orphan.resolve("below/file"), "x");
        var marks = Files.createDirectories(host.directory.resolve("data/unfinished"));
        Files.createFile(marks.resolve(orphan.getFileName()));

        host.startDaemon();

        assertThat(orphan).doesNotExist();
        assertThat(marks).isEmptyDirectory();
    }

    @Test
    void aDirectoryWithoutARecordStaysUnlessItsRemovalHadBegun() throws Exception {
        var dockers = Files.createDirectories(host.directory.resolve("data/containers/" + Host.randomId()));
        Files.writeString(dockers.resolve("config.v2.json"), "{}");
        var lost = host.containers.create(Host.plan("true")).id();
        var request = DeleteContainerRequest.newBuilder().setId(lost).build();
        var _ = host.containerd.containers().delete(request);
        host.killDaemon();

        host.startDaemon();

        assertThat(dockers.resolve("config.v2.json")).hasContent("{}");
        assertThat(host.directory.resolve("data/containers/" + lost)).isNotEmptyDirectory();
    }

    @Test
    void onlyAnOrphanedShimIsKilled() throws Exception {
        var id = host.run(Host.plan("sleep", "1000"));
        var socket = host.process.socket().toString();
        var stray = new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec 3<&0; read line",
                        "containerd-shim-runc-v2",
                        "-namespace",
                        "panal",
                        "-id",
                        Host.randomId(),
                        "-address",
                        socket)
                .start();
        host.killDaemon();

        host.startDaemon();

        assertThat(stray.waitFor()).isEqualTo(137);
        assertThat(host.state(id).isRunning()).isTrue();
        stray.descendants().forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void aContainerWhoseShimWasKilledCountsAsExited() throws Exception {
        var id = host.run(Host.plan("sleep", "1000"));
        var pid = ((ContainerState.Running) host.state(id)).pid();
        var shim = ProcessHandle.of(pid).flatMap(ProcessHandle::parent).orElseThrow();

        shim.destroyForcibly();

        assertThat(host.awaitExit(id).code()).isIn(137, 255);
        host.containers.start(id);
        assertThat(host.state(id).isRunning()).isTrue();
    }

    @Test
    void startsInterruptedByAContainerdCrashLeakNothingAndTheOthersRun() throws Exception {
        for (int round = 1; round <= 3; round++) {
            var plans = IntStream.range(0, 12)
                    .mapToObj(_ -> Host.plan("sleep", "1000"))
                    .toList();
            for (var plan : plans) {
                var _ = host.containers.create(plan);
            }
            var first = host.process.pid();
            try (var starts = Executors.newVirtualThreadPerTaskExecutor()) {
                plans.forEach(plan -> starts.submit(() -> host.containers.start(plan.id())));
                Host.await("some run", () -> !runningIds(plans).isEmpty());
                ProcessHandle.of(first).orElseThrow().destroyForcibly();
            }

            Host.await("each runs or does not", () -> runningIds(plans).equals(containerdTaskIds()));
            for (var plan : plans) {
                host.containers.remove(plan.id(), true);
            }
            assertThat(containerdTaskIds()).isEmpty();
            assertThat(cgroups()).isEmpty();
        }
    }

    private Set<String> runningIds(List<ContainerPlan> plans) {
        return plans.stream()
                .map(ContainerPlan::id)
                .filter(id -> host.state(id).isRunning())
                .collect(Collectors.toSet());
    }

    private Set<String> containerdTaskIds() {
        return host.containerd.tasks().list(ListTasksRequest.getDefaultInstance()).getTasksList().stream()
                .map(Process::getId)
                .collect(Collectors.toSet());
    }

    private List<Path> cgroups() throws IOException {
        try (var all = Files.find(
                Path.of("/sys/fs/cgroup"),
                3,
                (path, about) -> about.isDirectory()
                        && String.valueOf(path.getParent()).endsWith("panal-test-" + host.directory.getFileName()))) {
            return all.toList();
        }
    }
}
