package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the list of problems, and the scheduling around impaired nodes, with a running leader.
class HealthTest {
    private final FakeCluster cluster = FakeCluster.of(2);

    private List<Problem> problemsIncludingNotes() {
        return Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO));
    }

    private List<Problem> problems() {
        return problemsIncludingNotes().stream()
                .filter(problem -> problem.severity() != Condition.Severity.NOTE)
                .toList();
    }

    private void assertNoProblemsFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertThat(problems()).isEmpty();
            cluster.advance(Duration.ofSeconds(1));
        }
    }

    private void reportRuntimeFailure(FakeNode node) {
        var report = new Membership.Report(
                "",
                Optional.empty(),
                Optional.empty(),
                "",
                "",
                List.of(Condition.critical(Kind.RUNTIME, "it hangs", "")));
        cluster.deliver(new ManagerEvent.MembershipReported(node.id, node.session, report));
        cluster.settle();
    }

    private static ServiceSpec spec(String template, String mode) {
        return spec(template, mode, "");
    }

    private static ServiceSpec spec(String template, String mode, String labels) {
        String json = "{`Name`: `web`, `Labels`: {%s}, `Mode`: {%s}, `TaskTemplate`: {%s}}"
                .formatted(
                        labels,
                        mode.matches("[0-9]+")
                                ? "`Replicated`: {`Replicas`: %s}".formatted(mode)
                                : "`%s`: {}".formatted(mode),
                        template);
        return Codec.JSON.read(json.replace('`', '"').getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    @Test
    void anUpdateADrainAndANewLeaderAreNoProblem() {
        String template = "`Placement`: {`MaxReplicas`: 2}, `ContainerSpec`: {`Image`: `web:%d`}";
        Id<Service> web = cluster.create(spec(template.formatted(1), "4"));
        cluster.create(FakeCluster.globalSpec("agent", "agent"));
        assertNoProblemsFor(20);
        cluster.update(web, spec(template.formatted(2), "4"));
        assertNoProblemsFor(60);
        cluster.updateNode(cluster.nodes.lastKey(), Node.Availability.DRAIN);
        assertNoProblemsFor(40);
        cluster.nodes.lastEntry().getValue().isUp = false;
        assertNoProblemsFor(60);
        cluster.changeLeader();
        assertNoProblemsFor(60);
        assertThat(cluster.runningTasks(web)).hasSize(4);
    }

    @ParameterizedTest(name = "{0} {1} {2}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
            bad  | 3             | ''                                            | 30  | its tasks end again and again
            bad  | 1             | ,`RestartPolicy`: {`Condition`: `none`}       | 10  | restart policy allows no other
            bad  | ReplicatedJob | ,`RestartPolicy`: {`Condition`: `none`}       | 10  | restart policy allows no other
            bad  | 1             | ,`RestartPolicy`: {`Delay`: 3600000000000}    | 30  | a task has failed
            done | ReplicatedJob | ''                                            | 400 | ''
            done | 1             | ,`RestartPolicy`: {`Delay`: 60000000000}      | 400 | ''
            slow | 1             | ''                                            | 28  | ''
            slow | 1             | ''                                            | 31  | no task is ready
            web  | 3             | ,`Placement`: {`Constraints`: [`node.id==x`]} | 15  | is not placed: no suitable node
            web  | Global        | ,`Placement`: {`Constraints`: [`node.id==x`]} | 1   | no node suits it
            web  | 0             | ''                                            | 400 | ''
            """)
    void aServiceHasOneProblemHoweverManyTasksHaveIt(
            String image, String mode, String more, int seconds, String cause) {
        cluster.create(spec("`ContainerSpec`: {`Image`: `%s`}%s".formatted(image, more), mode));
        cluster.advance(Duration.ofSeconds(seconds));

        assertThat(problems())
                .hasSize(cause.isEmpty() ? 0 : 1)
                .allMatch(problem -> problem.cause().contains(cause));
    }

    @ParameterizedTest
    @CsvSource({"true, non-zero exit (1)", "false, status 0"})
    void tasksThatExitEverySeventySecondsAreARestartLoopUntilOneIsStable(boolean crashes, String cause) {
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 1, "web"));
        for (int ends = 0; ends < 2; ends++) {
            assertNoProblemsFor(75);
            Task task = cluster.runningTasks(web).getFirst();
            FakeNode node = cluster.nodes.get(task.nodeId().orElseThrow());
            if (crashes) {
                node.crashTask(task.id(), cluster.now);
            } else {
                node.completeTask(task.id(), cluster.now);
            }
            cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
            cluster.advance(Duration.ofSeconds(1));
            assertThat(problemsIncludingNotes()).singleElement().asString().contains(cause);
        }
        cluster.advance(Duration.ofSeconds(70));

        assertThat(problems()).singleElement().asString().contains("again and again");
        cluster.advance(Duration.ofMinutes(2));
        assertThat(problemsIncludingNotes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"done, any, false", "bad, on-failure, true", "slow, any, true"})
    void withoutHistoryARepeatedCommandIsNoOutage(String image, String condition, boolean isOutage) {
        cluster.keepNoTaskHistory();
        String template = "`ContainerSpec`: {`Image`: `%s`}, `RestartPolicy`: {`Condition`: `%s`, `Delay`: %d}";
        cluster.create(
                spec(template.formatted(image, condition, Duration.ofMinutes(1).toNanos()), "1"));

        cluster.advance(Duration.ofSeconds(45));

        assertThat(problems()).hasSize(isOutage ? 1 : 0);
        assertNoProblemsFor(isOutage ? 0 : 200);
    }

    @Test
    void anOutageCountsFromTheLastReadyTaskAndOutlastsUpdatesAndLeaders() {
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 1, "web"));
        assertNoProblemsFor(100);
        String nowhere = "`ContainerSpec`: {`Image`: `web`}, `Placement`: {`Constraints`: [`node.id==x%d`]}";

        for (int update = 0; update < 5; update++) {
            cluster.update(web, spec(nowhere.formatted(update), "1"));
            assertNoProblemsFor(5);
        }
        cluster.advance(Duration.ofSeconds(35));
        cluster.changeLeader();

        assertThat(problems()).singleElement().asString().contains("CRITICAL", "no suitable node", "no task is ready");
    }

    @Test
    void aDeadNodeIsListedBeforeServiceOutagesAndAnUnusedVolumeIsANote() {
        FakeNode dead = cluster.nodes.lastEntry().getValue();
        String template =
                "`ContainerSpec`: {`Image`: `web`, `Mounts`: [{`Type`: `volume`, `Source`: `%s`, `Target`: `/d`}]},"
                        + "`Placement`: {`Constraints`: [`node.id==%s`]}";
        Id<Service> web = cluster.create(spec(template.formatted("unused", dead.id), "1"));
        assertNoProblemsFor(10);
        cluster.submit(new Command.RemoveService(web));
        cluster.create(spec(template.formatted("db", dead.id), "1"));
        assertNoProblemsFor(10);

        dead.isUp = false;
        cluster.advance(Duration.ofSeconds(55));

        assertThat(problemsIncludingNotes().stream().skip(1))
                .allMatch(effect -> effect.follows().equals(dead.id.value()))
                .map(effect -> effect.severity() + " " + effect.object().displayName())
                .containsExactly("CRITICAL volume/db", "CRITICAL service/web", "NOTE volume/unused");
    }

    @Test
    void aHangingScheduledJobIsReportedUntilAForcedUpdate() {
        String template = "`ContainerSpec`: {`Image`: `%s`}, `ForceUpdate`: %d";
        String labels = "`io.panal.schedule`: `{\\`cron\\`: \\`* * * * *\\`}`";
        Id<Service> job = cluster.create(spec(template.formatted("web", 0), "ReplicatedJob", labels));
        cluster.advance(Duration.ofSeconds(135));
        assertThat(problems()).singleElement().asString().contains("its last run has not ended", "--force");

        cluster.update(job, spec(template.formatted("done", 1), "ReplicatedJob", labels));

        assertNoProblemsFor(200);
    }

    @Test
    void aNodesHealthReportDoesNotPutANodeUpdateOutOfSequence() {
        Node read = cluster.view.nodes().require(cluster.nodes.lastKey());
        reportRuntimeFailure(cluster.nodes.lastEntry().getValue());
        var update = new Command.UpdateNode(
                read.id(),
                read.meta().version().index(),
                read.withRole(Node.Role.MANAGER).spec());
        assertThat(cluster.submitConcurrently(List.of(update, update)))
                .hasExactlyElementsOfTypes(Response.Done.class, Response.OutOfSequence.class);
        assertThat(cluster.submit(update)).isInstanceOf(Response.OutOfSequence.class);
    }

    @Test
    void aRemovedServiceThatKeepsRunningIsAProblem() {
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 1, "web"));
        cluster.advance(Duration.ofSeconds(10));
        cluster.nodes.values().forEach(node -> node.stopsTasks = false);
        cluster.submit(new Command.RemoveService(web));
        cluster.advance(Duration.ofSeconds(30));

        assertThat(problems()).singleElement().asString().contains("of a removed service should have stopped");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ",`Placement`: {`Preferences`: [{`Spread`: {`SpreadDescriptor`: `node.labels.zone`}}]}"})
    void anImpairedNodeKeepsItsTasksAndGetsNewOnesOnlyAsALastResort(String more) {
        String template = "`ContainerSpec`: {`Image`: `web`}" + more;
        reportRuntimeFailure(cluster.nodes.lastEntry().getValue());
        Id<Service> web = cluster.create(spec(template, "6"));
        cluster.advance(Duration.ofSeconds(10));
        List<Task> before = cluster.runningTasks(web);
        assertThat(before).hasSize(6).noneMatch(task -> task.nodeId().equals(Optional.of(cluster.nodes.lastKey())));

        cluster.nodes.values().forEach(this::reportRuntimeFailure);
        cluster.update(web, spec(template, "9"));
        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.runningTasks(web)).hasSize(9).containsAll(before);
    }

    /// Verifies that 2,000 replicas each get a separate pinned volume without any reported problem.
    /// `bench/turn.sh features` measures the time.
    @Test
    void twoThousandSlotsGetTheirVolumesWithoutAProblem() {
        Id<Service> web = cluster.create(spec(
                "`ContainerSpec`: {`Image`: `web`, `Mounts`: [{`Type`: `volume`, `Source`: `d{{.Task.Slot}}`, `Target`: `/d`}]}",
                "2000"));
        assertNoProblemsFor(8);

        assertThat(cluster.runningTasks(web))
                .hasSize(2000)
                .allMatch(task -> cluster.view
                        .volumeNamed("d" + task.origin().slot())
                        .orElseThrow()
                        .owner()
                        .equals(task.nodeId()));
    }
}
