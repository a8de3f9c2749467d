package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests how quickly simulated managers elect a leader, with many seeds and slow messages.
class ElectionTest {
    private static final int SEEDS = 25;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private static Duration timeUntilLeader(SimulatedSwarm swarm) {
        Instant begin = swarm.world().now();
        assertThat(swarm.world().runUntil(() -> swarm.log().leader().isPresent(), LIMIT))
                .as("a leader of %s", swarm.log())
                .isTrue();
        return Duration.between(begin, swarm.world().now());
    }

    @ParameterizedTest(name = "a message takes up to {0} ms: a leader after {1} s at most")
    @CsvSource({"4, 3", "250, 6", "1000, 25"})
    void managersThatStartTogetherElectALeaderAtAnyMessageLatency(long slowest, long limitSeconds) {
        List<Duration> durations = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(seed), 3, 1);
            swarm.network().degrade(slowest, 0);
            List<SimulatedManagerRole> managers = swarm.managers();
            managers.forEach(manager -> swarm.stopDaemon(manager.machine()));
            managers.forEach(manager -> swarm.restart(manager.machine()));
            durations.add(timeUntilLeader(swarm));
        }
        assertThat(durations).allMatch(duration -> duration.compareTo(Duration.ofSeconds(limitSeconds)) <= 0);
    }

    @ParameterizedTest
    @EnumSource(HostFault.class)
    void aMinorityOfFollowersNeverDeposesTheLeader(HostFault fault) {
        for (int seed = 1; seed <= 8; seed++) {
            SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(seed), seed % 4 == 0 ? 5 : 3, 1);
            MajorityInvariant invariant = new MajorityInvariant(swarm);
            for (int time = 0; time < 2; time++) {
                invariant.minority(seed + time).forEach(follower -> fault.apply(swarm, follower));
                invariant.checkDuringAndAfterFaults(Duration.ofSeconds(3L * seed));
            }
        }
    }

    @Test
    void aLeaderWithoutPowerIsReplacedBeforeRaftsElectionTimeout() {
        List<Duration> durations = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(seed), 3, 1);
            swarm.world().advance(Duration.ofMillis(100 * seed));
            swarm.crash(swarm.log().leader().orElseThrow().machine());
            durations.add(timeUntilLeader(swarm));
        }
        assertThat(durations).allMatch(duration -> duration.compareTo(Duration.ofSeconds(6)) <= 0);
    }

    @Test
    void aLeaderThatDiesIsSucceededByOneElection() {
        List<Duration> durations = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(seed), 3, 1);
            swarm.network().degrade(300, 0);
            swarm.stopDaemon(swarm.log().leader().orElseThrow().machine());
            durations.add(timeUntilLeader(swarm));
        }
        assertThat(durations).allMatch(duration -> duration.compareTo(Duration.ofMillis(3_500)) <= 0);
    }
}
