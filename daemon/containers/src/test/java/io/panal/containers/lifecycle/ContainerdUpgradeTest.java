package io.panal.containers.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.ServiceExtensions;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Owner;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replaces Debian's containerd 1.7 by its containerd 2 under running containers.
@RequiresRoot
class ContainerdUpgradeTest {
    private static Path version1;
    private static Path version2;

    @TempDir
    Path programs;

    private Host host;

    @BeforeAll
    static void fetchPrograms() throws Exception {
        version1 = fetch("trixie");
        version2 = fetch("forky");
    }

    private static Path fetch(String suite) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", ". ../../setup/host.sh && panal_containerd_programs " + suite)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String directory = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(shell.waitFor()).isZero();
        return Path.of(directory);
    }

    private void startWith(Path version) throws Exception {
        install(version);
        host = new Host(programs + ":" + System.getenv("PATH"));
    }

    /// Installs as dpkg does: writes each file beside its place, and then renames all.
    private void install(Path version) throws IOException {
        List<String> names = List.of("containerd", "containerd-shim-runc-v2");
        for (String name : names) {
            Files.copy(version.resolve(name), programs.resolve(name + ".dpkg-new"));
        }
        for (String name : names) {
            Files.move(programs.resolve(name + ".dpkg-new"), programs.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @AfterEach
    void stop() throws IOException {
        host.close();
    }

    /// Returns a task that shares its shim with the other tasks of this test.
    private ContainerPlan task() {
        ContainerPlan plan = Host.shell("trap 'exit 9' TERM; sleep 1000 & wait");
        var owner = new Owner.OfTask(
                new Id<>(plan.name()),
                new Id<>("web"),
                List.of(),
                ServiceExtensions.Hooks.NONE,
                List.of(),
                host.containers.sharedShim("shop", 1),
                false,
                "shop");
        return plan.withOrigin(
                new ContainerOrigin(owner, plan.origin().config(), plan.origin().hostConfig(), Map.of()));
    }

    private void assertStillManaged(String id, ContainerState before) throws Exception {
        assertThat(host.state(id)).isInstanceOf(ContainerState.Running.class).isEqualTo(before);
        assertThat(host.containers.exec(id, ExecPlan.of("sh", "-c", "exit 5")).await())
                .isEqualTo(5);
        host.containers.kill(id, 15);
        assertThat(host.awaitExit(id).code()).isEqualTo(9);
    }

    private void assertContainersStart() throws Exception {
        assertThat(host.awaitExit(host.run(Host.shell("exit 3"))).code()).isEqualTo(3);
    }

    @Test
    void aContainerStartsRightAfterTheUpgradeAndRunningOnesSurvive() throws Exception {
        startWith(version1);
        assertThat(host.containerd.version()).startsWith("1.7");
        String old = host.run(task());
        ContainerState before = host.state(old);
        ContainerPlan inOldShim = task();
        host.containers.create(inOldShim);

        install(version2);

        assertContainersStart();
        assertThat(host.containerd.version()).startsWith("2.");
        host.containers.start(inOldShim.id());
        String fresh = host.run(task());
        var shim = ProcessHandle.of(((ContainerState.Running) host.state(fresh)).pid())
                .flatMap(ProcessHandle::parent)
                .orElseThrow();
        assertThat(Files.isSameFile(
                        Path.of("/proc/" + shim.pid() + "/exe"), programs.resolve("containerd-shim-runc-v2")))
                .isTrue();
        assertStillManaged(old, before);
        assertStillManaged(inOldShim.id(), host.state(inOldShim.id()));
    }

    @Test
    void anIdleHostIsUpgradedWithoutAFailedCall() throws Exception {
        startWith(version1);
        String old = host.run(task());
        long pid = host.process.pid();
        var isDone = new AtomicBoolean();
        var calls = new AtomicInteger();

        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            var caller = scope.submit(() -> {
                for (; !isDone.get(); calls.incrementAndGet()) {
                    assertThat(host.containers.exec(old, ExecPlan.of("true")).await())
                            .isZero();
                }
                return true;
            });
            try {
                install(version2);
                Host.await("containerd is replaced", () -> host.process.pid() != pid);
                int sofar = calls.get();
                Host.await("calls go on", () -> caller.isDone() || calls.get() > sofar + 3);
            } finally {
                isDone.set(true);
            }
            assertThat(caller.get()).isTrue();
        }
    }

    @Test
    void theNextDaemonReplacesAContainerdThatWasUpgradedMeanwhile() throws Exception {
        startWith(version1);
        String old = host.run(task());
        ContainerState before = host.state(old);
        host.killDaemon();
        host.process.stopSupervising();

        install(version2);
        host.startContainerdAndDaemon();

        assertThat(host.containerd.version()).startsWith("2.");
        assertContainersStart();
        assertStillManaged(old, before);
    }

    @Test
    void aDowngradeOrABrokenProgramLeavesTheRunningContainerdAlone() throws Exception {
        startWith(version2);
        String old = host.run(task());
        ContainerState before = host.state(old);
        long pid = host.process.pid();

        install(version1);
        assertContainersStart();
        Files.delete(programs.resolve("containerd"));
        Files.copy(Path.of("/usr/bin/false"), programs.resolve("containerd"));
        assertContainersStart();

        assertThat(host.process.pid()).isEqualTo(pid);
        assertStillManaged(old, before);
    }
}
