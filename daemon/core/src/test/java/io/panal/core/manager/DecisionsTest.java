package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.core.ClockJumps;
import io.panal.core.access.Visibility;
import io.panal.core.decision.Decision;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionTexts;
import io.panal.core.decision.ReplacementReason;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which decisions the leader logs and records in the decision history, and which users may see the
/// entries.
class DecisionsTest {
    private static final Id<Node> WORKER = new Id<>("node1");

    private final FakeCluster cluster = FakeCluster.of(1);

    private List<DecisionEntry> history() {
        return cluster.view.decisions().entries();
    }

    private Id<Service> createOnWorker(int replicas) {
        cluster.updateNode(FakeCluster.MANAGER, Node.Availability.PAUSE);
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", replicas, "web"));
        cluster.settle();
        return web;
    }

    private void loseWorker() {
        cluster.nodes.get(WORKER).isUp = false;
        cluster.advance(Duration.ofSeconds(40));
    }

    private void reconnectWorker() {
        cluster.reconnect(cluster.nodes.get(WORKER));
        cluster.settle();
    }

    @Test
    void aNodeWithAThousandTasksLogsOneLineForItselfAndOneForTheService() {
        createOnWorker(1000);
        loseWorker();

        assertThat(cluster.decisionLines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("node down node=host-node1 reason="),
                        line -> assertThat(line)
                                .matches(
                                        "service tasks replaced service=web node=host-node1 tasks=\\d+ reason=their node is down"));
        assertThat(history()).map(DecisionEntry::count).containsExactly(1L, 1000L);
    }

    @Test
    void eachOutageHasItsOwnEntries() {
        createOnWorker(2);
        loseWorker();
        reconnectWorker();
        loseWorker();

        assertThat(history())
                .map(entry -> entry.summary().action())
                .containsExactly("down", "tasks replaced", "back", "down", "tasks replaced");
    }

    @Test
    void aCrashLoopIsOneLineAndOneEntryAlsoUnderANewLeader() {
        cluster.create(FakeCluster.replicatedSpec("web", 3, "bad"));
        cluster.advance(Duration.ofMinutes(10));
        long before = history().getFirst().count();
        cluster.changeLeader();
        cluster.advance(Duration.ofMinutes(10));

        assertThat(cluster.decisionLines()).singleElement().asString().endsWith("reason=they failed");
        assertThat(history()).hasSize(1);
        assertThat(history().getFirst().count()).isGreaterThan(before + 20);
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, 1", "UNHEARD, 1", "LOST, 0"})
    void aDecisionIsLoggedIfAndOnlyIfItsBatchIsCommitted(FakeCluster.CommitOutcome fate, int lines) {
        createOnWorker(2);
        cluster.nextCommitOutcome = fate;
        cluster.updateNode(WORKER, Node.Availability.DRAIN);
        cluster.advance(Duration.ofSeconds(5));

        assertThat(cluster.decisionLines()).hasSize(lines).allMatch(line -> line.endsWith("their node is drained"));
        assertThat(history()).hasSize(lines);
    }

    @Test
    void aBatchThatWasTooLargeDoesNotCountTwice() {
        createOnWorker(40);
        cluster.batchChangesMax = 20;
        loseWorker();

        assertThat(history()).map(DecisionEntry::count).containsExactly(1L, 40L);
        assertThat(cluster.decisionLines()).hasSize(2);
    }

    @Test
    void aProjectionRecordsNothing() {
        Id<Service> web = createOnWorker(2);
        View projected = Projection.ofDeath(cluster.view.nodes().require(WORKER), cluster.view, cluster.now);

        assertThat(projected.tasksOf(web)).hasSize(4);
        assertThat(projected.decisions().entries()).isEmpty();
    }

    /// Commits a turn that postpones the failover of `volumes` volumes, and returns the number of recorded
    /// decision entries.
    private int postponeFailovers(int volumes, String reason) {
        var turn = new Turn(cluster.view, new Moment(cluster.now, ClockJumps.NONE), new IdGenerator(0), Limits.DEFAULT);
        IntStream.range(0, volumes)
                .mapToObj(number -> Volume.create(new Id<>("v" + number), "v" + number, Map.of()))
                .forEach(volume -> turn.decide(new Decision.FailoverPostponed(volume, "host-node1", reason)));
        List<DecisionEntry> entries = new DecisionRecorder().record(turn);
        cluster.view = cluster.view.after(turn.draft().batch().withDecisions(entries));
        return entries.size();
    }

    @Test
    void aPostponementIsRecordedOnceForEachOutageAndReason() {
        loseWorker();
        assertThat(postponeFailovers(1, "it reboots")).isOne();
        assertThat(postponeFailovers(1, "it reboots")).isZero();
        assertThat(postponeFailovers(1, "the copy is too old")).isOne();
        reconnectWorker();
        loseWorker();
        assertThat(postponeFailovers(1, "it reboots")).isOne();
    }

    @Test
    void manyPostponementsAreSpreadOverMinutes() {
        assertThat(postponeFailovers(150, "it reboots")).isEqualTo(100);
        assertThat(postponeFailovers(150, "it reboots")).isZero();
        cluster.now = cluster.now.plusSeconds(60);
        assertThat(postponeFailovers(150, "it reboots")).isEqualTo(50);
    }

    @ParameterizedTest(name = "a service of stack ''{0}''")
    @CsvSource({"deployed, secret", "viewed, ''", "other, hidden", "'', hidden"})
    void onlyADeployerSeesATasksError(String stack, String expected) {
        String labels = ", \"Labels\": {\"com.docker.stack.namespace\": \"%s\"}".formatted(stack);
        Service service = cluster.service(cluster.create(FakeCluster.replicatedSpec("deployed_web", 0, "web", labels)));
        var decision = new Decision.Replacement(service, 1, ReplacementReason.FAILED, "", "secret");
        var rights = new User.Rights(false, List.of("viewed"), List.of("deployed"), null, 10);
        var user = new User(new Id<>("ana"), Meta.UNSTAMPED, "ana", rights, new User.Key("", cluster.now), false);

        assertThat(new Visibility(user, rights, cluster.view)
                        .restrict(DecisionEntry.of(decision, cluster.now))
                        .map(DecisionEntry::error)
                        .orElse("hidden"))
                .isEqualTo(expected);
        assertThat(DecisionTexts.formatLogLine(decision)).doesNotContain("secret");
    }
}
