package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A new unlock key requires a new data key, and everything encrypted with the old one disappears from every
/// manager's disk.
class KeyChangeTest {
    private static final Duration SHORTEST_DELAY = Duration.ofSeconds(10);

    private final World world = new World(3);
    private final SimulatedSwarm swarm = SimulatedSwarm.voting(world, 3, 1);

    private void lock(String key) {
        SimulatedManagerRole leader = swarm.log().leader().orElseThrow();
        assertThat(swarm.await(
                        leader, LockSettings.locked(swarm.view().cluster().orElseThrow(), Optional.of(key))))
                .isInstanceOf(Response.Done.class);
        assertThat(swarm.log().open()).isNotEmpty();
    }

    private boolean isSettledSoon() {
        return world.until(() -> swarm.log().open().isEmpty(), SHORTEST_DELAY);
    }

    @Test
    void whatFormerKeysOpenIsSoonGone() {
        lock("one");
        assertThat(isSettledSoon()).isTrue();
        lock("two");
        assertThat(isSettledSoon()).isTrue();
    }

    @Test
    void aManagerThatIsDownHoldsTheNextKeyUp() {
        SimulatedMachine down = swarm.managers().getLast().machine();
        swarm.stopDaemon(down);
        lock("one");
        assertThat(isSettledSoon()).isFalse();

        swarm.restart(down);
        assertThat(isSettledSoon()).isTrue();
    }

    /// While it is unreachable, the new key must not be used: the manager might get only a snapshot that it cannot
    /// read.
    @Test
    void aManagerThatWasIntroducedBeforeTheKeyWasMadeHoldsItUpAndReadsTheLog() {
        SimulatedManagerRole joining = swarm.managers().getLast();
        Replica leader = ((RaftGroup) swarm.log())
                .of(swarm.machine("leader").orElseThrow().id())
                .orElseThrow();
        swarm.damageLog(joining.machine());
        assertThat(world.until(
                        () -> !leader.leaderState().replacement().staged().isEmpty(), Duration.ofMinutes(1)))
                .isTrue();
        swarm.partition(List.of(List.of(joining.machine())));
        lock("one");
        assertThat(isSettledSoon()).isFalse();

        swarm.heal();
        assertThat(world.until(() -> joining.index() == swarm.log().length(), Duration.ofMinutes(2)))
                .isTrue();
        assertThat(isSettledSoon()).isTrue();
    }
}
