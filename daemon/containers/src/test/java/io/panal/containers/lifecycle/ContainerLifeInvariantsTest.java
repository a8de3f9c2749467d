package io.panal.containers.lifecycle;

import static io.panal.containers.lifecycle.SimulatedContainerHost.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.host.RestartPolicy;
import io.panal.containers.lifecycle.LifeEffect.Done;
import io.panal.containers.lifecycle.LifeEffect.Ended;
import io.panal.containers.lifecycle.LifeEffect.Refused;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.RestartCount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the state machine [ContainerLife] in a simulated host, which checks the invariants at each step.
class ContainerLifeInvariantsTest {
    private static final int SEEDS = Integer.getInteger("panal.life.seeds", 20_000);
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final LifePolicy AUTO_REMOVE = new LifePolicy(new RestartPolicy("", 0), true);

    private static LifePolicy policy(String text) {
        String[] parts = (text + ":0").split(":");
        return new LifePolicy(new RestartPolicy(parts[0], Integer.parseInt(parts[1])), false);
    }

    private static SimulatedContainerHost startContainer(LifePolicy policy) {
        var host = new SimulatedContainerHost(policy);
        host.submit(new LifeRequest.Start());
        return host;
    }

    private static void crash(SimulatedContainerHost host, int code) {
        host.exit(code);
        host.deliverReports();
    }

    @Test
    void theInvariantsHoldForAnyOrderOfRequestsEventsAndFaults() {
        int starts = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                starts += runRandomScenario(new SplittableRandom(seed)).starts;
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
            }
        }
        assertThat(starts).as("the containers have lived").isGreaterThan(2 * SEEDS);
    }

    private static SimulatedContainerHost runRandomScenario(RandomGenerator random) {
        boolean isAutoRemoved = random.nextInt(6) == 0;
        var host = new SimulatedContainerHost(isAutoRemoved ? AUTO_REMOVE : randomPolicy(random));
        int faults = random.nextInt(3) * 10;
        int deaths = random.nextInt(2) * 2;
        host.actionFails = () -> random.nextInt(100) < faults;
        host.daemonCrashes = () -> random.nextInt(100) < deaths;
        for (int step = 0; step < 80 && (host.exists || host.isDaemonAlive); step++) {
            if (host.isDaemonAlive) {
                runRandomStep(host, random);
            } else {
                host.restartDaemon();
            }
        }
        host.settle();
        return host;
    }

    private static void runRandomStep(SimulatedContainerHost host, RandomGenerator random) {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> host.exit(random.nextInt(2));
            case 4 -> host.exitIfKilled();
            case 5, 6 -> host.deliverReports();
            case 7 -> misdeliver(host, random);
            case 8, 9 -> host.advanceTime(Duration.ofMillis(random.nextInt(300)));
            case 10 -> host.advanceTime(Duration.ofSeconds(random.nextInt(20)));
            case 11 -> injectRareEvent(host, random);
            default -> host.submit(randomRequest(random));
        }
    }

    /// Picks a random pending exit report, and delivers the report out of order, duplicates the report, or drops
    /// the report.
    private static void misdeliver(SimulatedContainerHost host, RandomGenerator random) {
        if (!host.exitReports.isEmpty()) {
            int which = random.nextInt(host.exitReports.size());
            switch (random.nextInt(3)) {
                case 0 -> host.deliver(host.exitReports.remove(which));
                case 1 -> host.deliver(host.exitReports.get(which));
                default -> host.exitReports.remove(which);
            }
        }
    }

    private static void injectRareEvent(SimulatedContainerHost host, RandomGenerator random) {
        switch (random.nextInt(7)) {
            case 0 -> host.isDaemonAlive = false;
            case 1 -> host.simulatePowerFailure();
            case 2 -> {
                host.deliver(new LifeEvent.Unsupervised());
                host.submit(new LifeRequest.EndWithHost(TERM, GRACE));
                host.advanceTime(GRACE);
                host.exitIfKilled();
                host.deliverReports();
                host.simulatePowerFailure();
            }
            case 3 -> host.submit(new LifeRequest.Remove(random.nextBoolean(), random.nextBoolean()));
            case 4 ->
                host.pendingRequests.entrySet().stream()
                        .filter(request -> request.getValue() instanceof LifeRequest.Wait)
                        .findFirst()
                        .ifPresent(wait -> host.withdraw(wait.getKey()));
            default -> host.update(host.policy.autoRemoved() ? AUTO_REMOVE : randomPolicy(random));
        }
    }

    private static LifePolicy randomPolicy(RandomGenerator random) {
        return policy(List.of("no", "always", "unless-stopped", "on-failure", "on-failure:2")
                .get(random.nextInt(5)));
    }

    private static LifeRequest randomRequest(RandomGenerator random) {
        Duration grace = Duration.ofSeconds(random.nextInt(-1, 5));
        return switch (random.nextInt(13)) {
            case 0, 1, 2, 3 -> new LifeRequest.Start();
            case 4, 5 -> new LifeRequest.Stop(TERM, grace);
            case 6 -> new LifeRequest.Restart(TERM, grace);
            case 7 -> new LifeRequest.Kill(Signals.KILL, true);
            case 8 -> new LifeRequest.Kill(TERM, random.nextBoolean());
            case 9 -> new LifeRequest.Pause();
            case 10 -> new LifeRequest.Unpause();
            case 11 -> new LifeRequest.Wait(WaitCondition.values()[random.nextInt(3)]);
            default -> new LifeRequest.Check();
        };
    }

    @ParameterizedTest(name = "{0}, exit code {1}: {2} starts")
    @CsvSource(delimiter = '|', textBlock = """
            no             | 1 | 1
            always         | 0 | 6
            unless-stopped | 0 | 6
            on-failure     | 0 | 1
            on-failure     | 1 | 6
            on-failure:2   | 1 | 3
            """)
    void theRestartPolicyDeterminesTheStartsAfterFiveExits(String policy, int code, int starts) {
        var host = startContainer(policy(policy));

        for (int end = 0; end < 5; end++) {
            crash(host, code);
            host.advanceTime(Duration.ofSeconds(5));
        }

        assertThat(host.starts).isEqualTo(starts);
        assertThat(host.stored.restarts()).isEqualTo(new RestartCount(starts - 1, false));
    }

    @ParameterizedTest(name = "{0}, {1}: runs {2}")
    @CsvSource(delimiter = '|', textBlock = """
            always         | stopped   | true
            unless-stopped | stopped   | false
            unless-stopped | power cut | true
            unless-stopped | shut down | true
            on-failure     | power cut | true
            on-failure:1   | used up   | false
            no             | power cut | false
            """)
    void aNewDaemonAppliesThePolicy(String policy, String end, boolean runs) {
        var host = startContainer(policy(policy));
        switch (end) {
            case "stopped" -> host.submit(new LifeRequest.Stop(TERM, GRACE));
            case "shut down" -> host.submit(new LifeRequest.EndWithHost(TERM, GRACE));
            case "used up" -> {
                crash(host, 1);
                host.advanceTime(GRACE);
            }
            default -> host.simulatePowerFailure();
        }
        crash(host, 1);

        host.restartDaemon();
        host.settle();

        assertThat(host.isRunning()).isEqualTo(runs);
    }

    @Test
    void restartBackoffDoublesFrom100MillisecondsToAMinuteAndResetsAfterTenSeconds() {
        var host = startContainer(policy("always"));
        List<Long> delays = new ArrayList<>();

        for (int end = 1; end <= 13; end++) {
            host.advanceTime(Duration.ofSeconds(end == 13 ? 10 : 9));
            crash(host, 1);
            Duration delay = Duration.between(host.now, host.wakeAt().orElseThrow());
            delays.add(delay.toMillis());
            host.advanceTime(delay);
        }

        assertThat(delays)
                .containsExactly(
                        100L, 200L, 400L, 800L, 1600L, 3200L, 6400L, 12800L, 25600L, 51200L, 60000L, 60000L, 100L);
    }

    @Test
    void aFailedRestartIsRetried() {
        var host = startContainer(policy("always"));
        crash(host, 1);

        host.actionFails = () -> true;
        host.advanceTime(Duration.ofMillis(100));
        assertThat(host.stored.restarts()).isEqualTo(new RestartCount(2, true));
        assertThat(host.isConnected).isFalse();
        host.settle();

        assertThat(host.isRunning()).isTrue();
    }

    @Test
    void theNextDaemonCompletesARestartInterruptedByACrash() {
        var host = startContainer(policy("unless-stopped"));
        crash(host, 1);

        host.daemonCrashes = () -> host.starts == 2;
        host.advanceTime(GRACE);
        assertThat(host.isRunning()).isFalse();
        host.settle();

        assertThat(host.isRunning()).isTrue();
    }

    @Test
    void aStoppingDaemonStartsNoContainers() {
        var host = startContainer(policy("always"));
        crash(host, 1);

        host.deliver(new LifeEvent.Unsupervised());
        host.settle();

        assertThat(host.starts).isEqualTo(1);
    }

    @Test
    void aStopKillsAfterItsGraceAndFailsIfTheProcessStillDoesNotEnd() {
        var host = startContainer(LifePolicy.NONE);
        long stop = host.submit(new LifeRequest.Stop(TERM, GRACE));

        host.advanceTime(GRACE.minusMillis(1));
        assertThat(signals(host)).containsExactly(TERM);
        host.advanceTime(Duration.ofMillis(1));
        assertThat(signals(host)).containsExactly(TERM, Signals.KILL);
        host.advanceTime(Duration.ofSeconds(15));

        assertThat(host.responses.get(stop)).isInstanceOf(Refused.class);
    }

    @Test
    void theMaximumGracePeriodSetsNoTimeout() {
        var host = startContainer(LifePolicy.NONE);

        host.submit(new LifeRequest.Stop(TERM, Duration.ofSeconds(Long.MAX_VALUE)));

        assertThat(host.wakeAt()).isEmpty();
    }

    private static List<Integer> signals(SimulatedContainerHost host) {
        return host.publishedEvents.stream()
                .filter(ContainerEvent.Signalled.class::isInstance)
                .map(event -> ((ContainerEvent.Signalled) event).signal())
                .toList();
    }

    @Test
    void aStopDuringARestartWinsAndTheRestartFails() {
        var host = startContainer(policy("always"));
        long restart = host.submit(new LifeRequest.Restart(TERM, GRACE));
        long stop = host.submit(new LifeRequest.Stop(TERM, GRACE));

        crash(host, 0);
        host.settle();

        assertThat(host.responses.get(restart)).isInstanceOf(Refused.class);
        assertThat(host.responses.get(stop)).isEqualTo(new Done(true));
        assertThat(host.state()).isInstanceOf(ContainerState.Exited.class);
        assertThat(host.isConnected).isFalse();
    }

    @Test
    void autoRemovalDeletesTheVolumesAndReportsTheExitCode() {
        var host = startContainer(AUTO_REMOVE);
        long wait = host.submit(new LifeRequest.Wait(WaitCondition.REMOVED));

        crash(host, 7);

        assertThat(host.responses.get(wait)).isEqualTo(new Ended(7));
        assertThat(host.exists || host.hasVolumes).isFalse();
    }
}
