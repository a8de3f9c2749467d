package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.TrafficReport;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which error rates of HTTP requests mark a route as a problem, and which error rates fail a rolling
/// update.
class TrafficTest {
    private final FakeCluster cluster = FakeCluster.of(2);
    private final Id<Service> web = cluster.create(spec("old", 1, "", "pause"));

    private static ServiceSpec spec(String image, int replicas, String limit, String action) {
        String json = """
                {"Name": "web", "Labels": {%s "io.panal.https": "a.test:80"}, "Mode": {"Replicated": {"Replicas": %d}},
                 "UpdateConfig": {"Parallelism": 1, "FailureAction": "%s", "Order": "stop-first"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}}
                """.formatted(
                limit.isEmpty() ? "" : "\"io.panal.update.max-5xx\": \"" + limit + "\",", replicas, action, image);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private void report(Id<Node> node, List<TrafficReport.OfRoute> routes, List<TrafficReport.OfTask> tasks) {
        var report = new LoadReport(
                Map.of(), Map.of(), List.of(), Optional.empty(), Optional.of(new TrafficReport(routes, tasks)));
        cluster.deliver(new ManagerEvent.LoadReported(node, cluster.nodes.get(node).session, report));
    }

    private void repeatDuring(int seconds, int periodSeconds, Runnable action) {
        for (Instant end = cluster.now.plusSeconds(seconds); cluster.now.isBefore(end); ) {
            action.run();
            for (Instant next = cluster.now.plusSeconds(periodSeconds); cluster.now.isBefore(next); ) {
                cluster.advance(Duration.ofMillis(1));
            }
        }
    }

    private void reportRouteTraffic(RequestCounts counts) {
        Id<Node> node =
                List.copyOf(cluster.nodes.keySet()).get((int) (cluster.now.getEpochSecond() % cluster.nodes.size()));
        report(
                node,
                List.of(
                        new TrafficReport.OfRoute(web, "a.test", counts),
                        new TrafficReport.OfRoute(web, "invented.test", counts)),
                List.of());
    }

    /// Reports ten requests for each running task, with `oldErrors` errors for each old task and `newErrors`
    /// errors for each updated task.
    private void reportTaskTraffic(Id<Node> node, int oldErrors, int newErrors) {
        report(
                node,
                List.of(),
                cluster.runningTasks(web).stream()
                        .map(task -> new TrafficReport.OfTask(
                                task.id(), new RequestCounts(10, isOld(task) ? oldErrors : newErrors, 0, 0, 0)))
                        .toList());
    }

    private boolean isOld(Task task) {
        return FakeCluster.image(task, cluster.view).contains("old");
    }

    private List<Problem> problems() {
        return Problems.of(new Observation(
                        cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO, Map.of(), cluster.traffic))
                .stream()
                .filter(problem -> problem.id().contains("requests"))
                .toList();
    }

    private Service.UpdateState updateState() {
        return cluster.service(web).updateStatus().orElseThrow().state();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            only 500            | 40  | 1  | 1   | 1   | 0 | 0 | [CRITICAL]
            all hang            | 40  | 1  | 1   | 0   | 1 | 0 | [CRITICAL]
            one patient client  | 50  | 10 | 1   | 0   | 1 | 0 | [CRITICAL]
            only a monitor      | 300 | 60 | 1   | 1   | 0 | 0 | [CRITICAL]
            one task of three   | 40  | 3  | 3   | 1   | 0 | 0 | [WARNING]
            one of three hangs  | 40  | 3  | 3   | 0   | 1 | 0 | [WARNING]
            a few 500           | 120 | 5  | 40  | 2   | 0 | 0 | []
            a burst             | 15  | 1  | 100 | 100 | 0 | 0 | []
            impatient clients   | 120 | 5  | 40  | 0   | 8 | 0 | []
            long polls          | 120 | 5  | 4   | 0   | 3 | 1 | []
            """)
    void aSustainedErrorRateIsAProblemUntilRequestsSucceedAndWritesNoLogEntry(ArgumentsAccessor row) {
        int entries = cluster.advance(Duration.ofMinutes(1)).log.size();
        var counts = new RequestCounts(row.getLong(3), row.getLong(4), row.getLong(5), row.getLong(6), 0);

        repeatDuring(row.getInteger(1), row.getInteger(2), () -> reportRouteTraffic(counts));
        assertThat(problems().stream().map(Problem::severity).toList()).hasToString(row.getString(7));

        repeatDuring(35, 1, () -> reportRouteTraffic(new RequestCounts(1, 0, 0, 0, 0)));
        assertThat(problems()).isEmpty();
        assertThat(cluster.log).hasSize(entries);
    }

    @Test
    void aRouteFailureIsAttributedToAnOutageAndEndsWithIt() {
        cluster.nodes.keySet().forEach(node -> cluster.updateNode(node, Node.Availability.DRAIN));
        repeatDuring(50, 1, () -> reportRouteTraffic(new RequestCounts(1, 1, 0, 0, 0)));
        assertThat(problems()).map(Problem::follows).containsExactly(web.value());

        cluster.updateNode(FakeCluster.MANAGER, Node.Availability.ACTIVE);
        cluster.advance(Duration.ofSeconds(12));
        repeatDuring(10, 1, () -> reportRouteTraffic(new RequestCounts(1, 1, 0, 0, 0)));
        assertThat(problems()).isEmpty();
    }

    @Test
    void aStoppedServiceIsNoProblem() {
        cluster.update(web, spec("old", 0, "", "pause"));
        repeatDuring(50, 1, () -> reportRouteTraffic(new RequestCounts(1, 1, 0, 0, 0)));
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 10% | rollback | 0  | 10 | ROLLBACK_COMPLETED | 1
            3 | 10% | rollback | 1  | 4  | ROLLBACK_COMPLETED | 3
            3 | 10% | pause    | 0  | 10 | PAUSED             | 2
            1 | 10% | continue | 0  | 10 | COMPLETED          | 0
            1 | ''  | rollback | 0  | 10 | COMPLETED          | 0
            3 | 10% | rollback | 0  | 1  | COMPLETED          | 0
            1 | 10% | rollback | 3  | 5  | COMPLETED          | 0
            1 | 10% | rollback | 10 | 10 | COMPLETED          | 0
            """)
    void anUpdateFailsIfItsTasksHaveAMuchHigherErrorRate(ArgumentsAccessor row) {
        Runnable clients = () -> reportTaskTraffic(FakeCluster.MANAGER, row.getInteger(3), row.getInteger(4));
        cluster.update(web, spec("old", row.getInteger(0), "", "pause"));
        repeatDuring(20, 5, clients);

        cluster.update(web, spec("new", row.getInteger(0), row.getString(1), row.getString(2)));
        repeatDuring(120, 5, clients);

        assertThat(updateState().name()).isEqualTo(row.getString(5));
        assertThat(cluster.runningTasks(web)).filteredOn(this::isOld).hasSize(row.getInteger(6));
    }

    @Test
    void otherNodesOverruleAWorkerThatDoesNotRunTheService() {
        cluster.updateNode(cluster.nodes.lastKey(), Node.Availability.DRAIN);
        cluster.settle().update(web, spec("new", 1, "10%", "rollback"));

        repeatDuring(60, 5, () -> {
            reportTaskTraffic(cluster.nodes.lastKey(), 0, 10);
            reportTaskTraffic(FakeCluster.MANAGER, 0, 0);
        });

        assertThat(updateState()).isEqualTo(Service.UpdateState.COMPLETED);
    }
}
