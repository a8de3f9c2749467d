package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerState;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Verifies limits, statistics and pauses by their effects. `./test cgroups` also runs this class under cgroup v2.
@RequiresRoot
class ResourceLimitsTest {
    private static Host host;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        host = new Host();
    }

    @AfterAll
    static void stop() throws IOException {
        host.close();
    }

    @Test
    void exceedingTheMemoryLimitIsReportedAsAnOomKill() throws Exception {
        var plan = Host.plan("dd", "if=/dev/zero", "of=/dev/null", "bs=200M");
        plan = plan.withHost(plan.host().withLimits(ContainerLimits.of(500_000_000, 32 << 20, 50)));

        var id = host.run(plan);
        var ended = host.awaitExit(id);

        assertThat(ended.code()).isEqualTo(137);
        assertThat(ended.outOfMemory()).isTrue();
        Host.await(
                "the want of memory is told",
                () -> host.events.stream()
                        .anyMatch(event -> event instanceof ContainerEvent.OutOfMemory oomEvent
                                && oomEvent.id().equals(id)));
    }

    @Test
    void theStatisticsShowTheLimitsAndTheirChange() throws Exception {
        var id = runLimited("exec sleep 1000", ContainerLimits.of(250_000_000, 64 << 20, 33));

        Host.await("runc has become the command", () -> statistics(id).pids() == 1);
        assertThat(statistics(id).pidsLimit()).isEqualTo(33);
        assertThat(statistics(id).memory().limitBytes()).isEqualTo(64 << 20);
        assertThat(statistics(id).memory().bytes()).isBetween(1L, 64L << 20);
        host.containers.updateLimits(id, ContainerLimits.of(250_000_000, 128 << 20, 33));
        assertThat(statistics(id).memory().limitBytes()).isEqualTo(128 << 20);
        host.containers.remove(id, true);
    }

    @Test
    void aBusyContainerIsThrottledAtItsCpuLimit() throws Exception {
        var id = runLimited("while :; do :; done", ContainerLimits.of(50_000_000, 64 << 20, 33));
        long before = statistics(id).cpu().throttled();

        Host.await("the kernel throttles it", () -> statistics(id).cpu().throttled() >= before + 3);

        assertThat(statistics(id).cpu().nanos()).isPositive();
        assertThat(statistics(id).cpu().throttledNanos()).isPositive();
        host.containers.remove(id, true);
    }

    @Test
    void aForkBeyondTheLimitOfProcessesFails() throws Exception {
        var id = runLimited("for i in $(seq 40); do sleep 1000 & done", ContainerLimits.of(500_000_000, 64 << 20, 20));

        assertThat(host.awaitExit(id).code()).isNotZero();
        assertThat(host.log(id)).contains("can't fork");
    }

    @Test
    void pausedProcessesUseNoCpuAndCanBeResumedAndKilled() throws Exception {
        var paused = host.run(Host.shell("while :; do :; done"));
        var clock = host.run(Host.shell("while :; do :; done"));

        host.containers.pause(paused);
        long frozenNanos = statistics(paused).cpu().nanos();
        long clockNanos = statistics(clock).cpu().nanos();
        Host.await("its twin has run on", () -> statistics(clock).cpu().nanos() > clockNanos + 200_000_000);
        host.containers.remove(clock, true);
        assertThat(statistics(paused).cpu().nanos() - frozenNanos).isLessThan(20_000_000);

        host.containers.resume(paused);
        Host.await("it runs again", () -> statistics(paused).cpu().nanos() > frozenNanos + 40_000_000);
        host.containers.pause(paused);
        assertThat(host.state(paused))
                .isInstanceOfSatisfying(
                        ContainerState.Running.class,
                        running -> assertThat(running.paused()).isTrue());
        host.containers.kill(paused, Signals.KILL);
        assertThat(host.awaitExit(paused).code()).isEqualTo(137);
    }

    private static String runLimited(String script, ContainerLimits limits) throws IOException {
        var plan = Host.shell(script);
        return host.run(plan.withHost(plan.host().withLimits(limits)));
    }

    private static Statistics statistics(String id) {
        try {
            return host.containers.statistics(id);
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
