package io.panal.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Stored;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.Volume;
import io.panal.core.member.Candidacy;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the rules that detect the swarm's problems, on constructed cluster states. `manager/HealthTest`
/// covers the states that a leader produces.
class ProblemsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private final List<Stored<?>> objects = new ArrayList<>();

    private static Node.Description description(String name, String release) {
        return new Node.Description(
                name,
                new TaskSpec.Platform("", ""),
                TaskSpec.Resources.NONE,
                new Node.Engine(release, Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
    }

    private static Node node(String name, Phase phase, boolean responds, Condition... conditions) {
        var report = new Membership.Report("", Optional.empty(), Optional.empty(), "", "", List.of(conditions));
        return Node.create(new Id<>(name), phase.shouldBeVoter() ? Node.Role.MANAGER : Node.Role.WORKER, "")
                .markReady(description(name, ""), "")
                .withMembership(
                        new Membership(phase, Optional.empty(), responds, Optional.empty(), Optional.of(report)));
    }

    private List<Problem> problemsAfter(int seconds, Kind kind) {
        View view = View.EMPTY.after(
                new Batch(NOW, objects.stream().<Change>map(Change.Put::new).toList()));
        return Problems.of(new Observation(view, new Id<>("a"), NOW.plusSeconds(seconds), Duration.ZERO)).stream()
                .filter(problem -> problem.kind() == kind)
                .toList();
    }

    private static String describe(List<Problem> problems) {
        return problems.stream()
                .map(problem -> "%s %s > %s".formatted(problem.severity(), problem.cause(), problem.cure()))
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.3.0 | CRITICAL node w runs Panal 0.3.0, .* > stop Panal there, and upgrade it to 0.5.0
            0.4.0 | ''
            """)
    void aNodeOfAnUnsupportedReleaseIsReported(String release, String expected) {
        objects.add(node("w", Phase.WORKER, true).markReady(description("w", release), ""));

        assertThat(describe(problemsAfter(0, Kind.NODES))).matches(expected);
    }

    @ParameterizedTest(name = "{1} of {0} answer for {2} s: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            1 | 1 | 60 | ''
            2 | 2 | 60 | NOTE with two managers.*
            3 | 2 | 10 | ''
            3 | 2 | 20 | WARNING only 2 of 3 managers respond: if one more fails.*
            5 | 4 | 20 | WARNING only 4 of 5 managers respond > repair m5
            """)
    void anUnreachableManagerIsReportedAfterTheRestartGracePeriod(
            int managers, int responding, int seconds, String expected) {
        IntStream.rangeClosed(1, managers)
                .forEach(number -> objects.add(node("m" + number, Phase.VOTER, number <= responding)));

        assertThat(describe(problemsAfter(seconds, Kind.QUORUM))).matches(expected);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            ready       | ''
            down        | NOTE volume db is on w, which is down > start the node[^`]*
            removed     | WARNING .* was removed from the swarm > `panal volume forget db`.*
            missing     | WARNING volume db is missing on w, or has become empty > .*
            move failed | WARNING the last move or restore of volume db failed: full.*
            long ago    | ''
            no backup   | WARNING the last backup of volume db failed, and there is no good one: full.*
            late        | WARNING the backup of volume db is overdue: there is no good one.*
            """)
    void volumeRisksAreReportedAndDiscardingIsAdvisedOnlyForLostData(String state, String expected) {
        Node node = node("w", Phase.WORKER, false);
        Volume volume = Volume.create(
                        new Id<>("v"), "db", Map.of("io.panal.backup.to", "r", "io.panal.backup.schedule", "0 * * * *"))
                .pinnedTo(node);
        var failure =
                new Volume.Outcome("", state.equals("long ago") ? NOW.minus(Duration.ofDays(2)) : NOW, "full", "");
        if (!state.equals("removed")) {
            objects.add(state.equals("down") ? node.withState(Node.State.DOWN, "") : node);
        }
        objects.add(
                switch (state) {
                    case "missing" -> volume.withCondition(new Volume.Condition(Volume.State.MISSING, 0, ""));
                    case "move failed", "long ago" -> volume.withTransferEnded(failure);
                    case "no backup" -> volume.withBackups(volume.backups().withRunEnded(failure));
                    case "late" ->
                        volume.withBackups(
                                volume.backups().withSettledUntil(Optional.of(NOW.minus(Duration.ofHours(3)))));
                    default -> volume;
                });

        assertThat(describe(problemsAfter(1, Kind.VOLUMES))).matches(expected);
        assertThat(describe(problemsAfter(1, Kind.NODES))).doesNotContain("node rm");
    }

    @Test
    void aNodeThatNoPeerReachesIsReportedOnce() {
        Condition lost = Condition.warning(Kind.PEERS, "", "");
        objects.add(node("a", Phase.VOTER, true, lost.withSubject("c")));
        objects.add(node("b", Phase.WORKER, false, lost.withSubject("c"), lost.withSubject("d")));
        objects.add(node("c", Phase.WORKER, false, lost.withSubject("a")));
        objects.add(node("d", Phase.WORKER, false).withState(Node.State.DOWN, ""));

        assertThat(problemsAfter(1, Kind.PEERS))
                .extracting(Problem::cause)
                .containsExactly("node c: packets of overlay networks are lost between it and a, b");
    }

    @Test
    void ifMostClocksDifferTheLeadersIsWrong() {
        Condition clock = Condition.warning(Kind.CLOCK, "", "");
        objects.addAll(List.of(
                node("a", Phase.VOTER, true),
                node("b", Phase.WORKER, false, clock),
                node("c", Phase.WORKER, false, clock)));

        assertThat(problemsAfter(1, Kind.CLOCK))
                .extracting(problem -> problem.object().name())
                .containsExactly("a");
    }

    @Test
    void delayedHeartbeatsDoNotCountAsClockSkew() {
        var skew = new ClockSkew();

        assertThat(IntStream.of(0, 5, 10).mapToObj(sent -> skew.measure(NOW.plusSeconds(sent), NOW.plusSeconds(40))))
                .containsOnly(Duration.ZERO);
        assertThat(skew.measure(NOW.plusSeconds(15), NOW.plusSeconds(45))).hasSeconds(-30);
    }

    @ParameterizedTest(name = "managers {0} and {1}: {2}")
    @CsvSource({"SILENT,REFUSES,true", "SILENT,SILENT,false", "SILENT,LISTENS,false", "REFUSES,REFUSES,false"})
    void forceNewClusterIsAdvisedOnlyToAManagerThatIsNotIsolated(
            Candidacy.ProbeResult one, Candidacy.ProbeResult other, boolean isAdvised) {
        assertThat(LostLeader.of(Map.of("b", one, "c", other)).cure().contains("--force-new-cluster"))
                .isEqualTo(isAdvised);
    }

    @Test
    void aSlowLeaderIsAttributedToCpuStarvationOfItsHost() {
        objects.add(node(
                "a",
                Phase.VOTER,
                true,
                Condition.critical(Kind.LEADER, "slow", ""),
                Condition.warning(Kind.PROCESSES, "starved", "limit").withSubject(Condition.STALL)));

        assertThat(describe(problemsAfter(0, Kind.PROCESSES))).isEqualTo("CRITICAL node a: starved > limit");
        assertThat(problemsAfter(0, Kind.LEADER)).extracting(Problem::follows).containsExactly("a");
    }
}
