package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that a new unlock key rotates the Raft data encryption key, and that all data encrypted with the previous
/// key disappears from every manager's disk.
class KeyChangeTest {
    private static final Duration SHORTEST_DELAY = Duration.ofSeconds(10);

    private final World world = new World(3);
    private final SimulatedSwarm swarm = SimulatedSwarm.withRaft(world, 3, 1);

    private void setUnlockKey(String key) {
        SimulatedManagerRole leader = swarm.log().leader().orElseThrow();
        assertThat(swarm.await(
                        leader,
                        LockSettings.autolockCommand(swarm.view().cluster().orElseThrow(), Optional.of(key))))
                .isInstanceOf(Response.Done.class);
        assertThat(swarm.log().findDifferences()).isNotEmpty();
    }

    private boolean awaitKeyRotation() {
        return world.runUntil(() -> swarm.log().findDifferences().isEmpty(), SHORTEST_DELAY);
    }

    @Test
    void dataEncryptedWithPreviousKeysIsDeletedPromptly() {
        setUnlockKey("one");
        assertThat(awaitKeyRotation()).isTrue();
        setUnlockKey("two");
        assertThat(awaitKeyRotation()).isTrue();
    }

    @Test
    void aManagerThatIsDownDelaysTheKeyRotation() {
        SimulatedMachine down = swarm.managers().getLast().machine();
        swarm.stopDaemon(down);
        setUnlockKey("one");
        assertThat(awaitKeyRotation()).isFalse();

        swarm.restart(down);
        assertThat(awaitKeyRotation()).isTrue();
    }

    /// Verifies that a manager that began joining before a key change delays the rotation. The new key must not be
    /// used while that manager is unreachable, because the manager might receive only an undecryptable snapshot.
    @Test
    void aJoiningManagerDelaysTheKeyRotationAndCanReadTheLog() {
        SimulatedManagerRole joining = swarm.managers().getLast();
        Replica leader = ((RaftGroup) swarm.log())
                .of(swarm.machine("leader").orElseThrow().id())
                .orElseThrow();
        swarm.damageLog(joining.machine());
        assertThat(world.runUntil(
                        () -> !leader.leaderState().reconfiguration().staged().isEmpty(), Duration.ofMinutes(1)))
                .isTrue();
        swarm.partition(List.of(List.of(joining.machine())));
        setUnlockKey("one");
        assertThat(awaitKeyRotation()).isFalse();

        swarm.heal();
        assertThat(world.runUntil(() -> joining.index() == swarm.log().length(), Duration.ofMinutes(2)))
                .isTrue();
        assertThat(awaitKeyRotation()).isTrue();
    }
}
