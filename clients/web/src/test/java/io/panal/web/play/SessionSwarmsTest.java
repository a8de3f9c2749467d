package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.machines.model.MachineName;
import io.panal.web.play.SessionSwarms.Node;
import io.panal.web.play.SessionSwarms.Standing;
import io.panal.web.play.SessionSwarms.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which swarm a session shows. In each test, `one` has led a swarm with the worker `two`.
class SessionSwarmsTest {
    private static final Node MANAGER = new Node("a", "one", "manager");
    private static final Node WORKER = new Node("b", "two", "worker");
    private static final Node OTHER_MANAGER = new Node("c", "three", "manager");

    private MachineName one;
    private MachineName two;
    private MachineName three;
    private Swarm other;
    private SessionSwarms swarms;

    @BeforeEach
    void pollOnce() throws IOException {
        one = MachineName.of("one");
        two = MachineName.of("two");
        three = MachineName.of("three");
        other = new Swarm(three, List.of(OTHER_MANAGER), "c", Set.of());
        var first = new Swarm(one, List.of(MANAGER, WORKER), "a", Set.of(80));
        swarms = SessionSwarms.NONE.afterPoll(Map.of(one, MANAGER.standing()), List.of(first));
    }

    @Test
    void aMachineThatHasNeverRespondedHasTheRoleThatItsManagerLists() {
        assertThat(swarms.roleOf(two)).isEqualTo("worker");
        assertThat(swarms.isShown(two)).isTrue();
    }

    @Test
    void aSwarmWhoseManagerIsOffStaysShownBesideAnother() {
        SessionSwarms later =
                swarms.afterPoll(Map.of(two, WORKER.standing(), three, OTHER_MANAGER.standing()), List.of(other));

        assertThat(later.changeCount()).isZero();
        assertThat(later.manager()).isEmpty();
        assertThat(later.otherManagers()).containsExactly(three);
        assertThat(later.portsOf(two)).containsExactly(80);
        assertThat(later.isShownManager(three)).isFalse();
    }

    @Test
    void workersWithoutAManagerAreShownUntilAnotherSwarmBegins() {
        SessionSwarms orphaned = swarms.afterPoll(Map.of(one, Standing.UNKNOWN, two, WORKER.standing()), List.of());
        SessionSwarms later = orphaned.afterPoll(Map.of(three, OTHER_MANAGER.standing()), List.of(other));

        assertThat(orphaned.isShown(two)).isTrue();
        assertThat(later.manager()).contains(three);
        assertThat(later.changeCount()).isOne();
    }

    @Test
    void aSwarmEndsWithItsLastMachine() {
        SessionSwarms later = swarms.without(two).without(one);

        assertThat(later.selected()).isEmpty();
        assertThat(later.changeCount()).isOne();
    }
}
