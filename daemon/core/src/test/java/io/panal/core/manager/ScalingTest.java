package io.panal.core.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.agent.LoadReport;
import io.panal.core.engine.ClusterEvents;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.sharing.NeededImages;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies autoscaling: how the replica count follows the load, and how scaling interacts with updates, rollbacks
/// and volumes.
class ScalingTest {
    private static final String ROUTE = "io.panal.https=a.test:80 ";
    private static final String DEFAULT_LABELS = ROUTE + "min=0 max=10 requests=20 idle=60s cooldown=30s";

    private final FakeCluster cluster = FakeCluster.of(2);
    private Id<Service> web = new Id<>("none");

    /// Returns the spec of the autoscaled service `web`.
    ///
    /// @param labels the labels as `key=value`, separated by spaces; a key without a dot gets the prefix of the
    ///     scaling labels
    /// @param container the additional JSON fields of the container spec
    /// @param more the additional JSON fields of the service spec
    private static ServiceSpec spec(String labels, String image, String container, String more) {
        String named = Stream.of(labels.split(" +"))
                .map(label -> label.split("=", 2))
                .map(pair ->
                        "'%s%s': '%s'".formatted(pair[0].contains(".") ? "" : ScalePolicy.PREFIX, pair[0], pair[1]))
                .collect(Collectors.joining(","));
        String json = "{'Name': 'web', 'Labels': {%s}, %s 'TaskTemplate': {'ContainerSpec': {%s 'Image': '%s'}}}"
                .formatted(named, more, container, image);
        return Codec.JSON.read(json.replace('\'', '"').getBytes(UTF_8), ServiceSpec.class);
    }

    private static ServiceSpec defaultSpec(String image) {
        return spec(DEFAULT_LABELS, image, "", "");
    }

    private void create() {
        web = cluster.create(defaultSpec("web:1"));
        cluster.settle();
    }

    /// Lets the nodes report a constant load for `seconds` seconds. All load is on the first node.
    ///
    /// @param silent the IDs of the nodes that send no reports
    private void reportLoad(int amount, int seconds, String... silent) {
        for (Instant end = cluster.now.plusSeconds(seconds); cluster.now.isBefore(end); ) {
            for (FakeNode node : cluster.nodes.values()) {
                Map<String, Integer> load =
                        amount > 0 && node.id.equals(cluster.nodes.firstKey()) ? Map.of(web.value(), amount) : Map.of();
                if (!List.of(silent).contains(node.id.value())) {
                    cluster.deliver(new ManagerEvent.LoadReported(node.id, node.session, new LoadReport(load, load)));
                }
            }
            cluster.advance(Duration.ofMillis(1));
        }
    }

    private long replicaCount() {
        return cluster.service(web).spec().replicas();
    }

    private long version() {
        return cluster.service(web).meta().version().index();
    }

    private List<String> problems() {
        return Problems.of(new Observation(cluster.view, cluster.nodes.firstKey(), cluster.now, Duration.ZERO)).stream()
                .map(Problem::toString)
                .filter(text -> text.contains("service web"))
                .toList();
    }

    @ParameterizedTest(name = "{0}: {3}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            min=3 max=2 cpu=1 | "" | "" | below min
            min=1 max=5 | "" | "" | needs a measure
            cpu=1 | "" | "" | it needs the label io.panal.scale.max
            max=2 cpu=70% | "" | "" | such as 0.7
            max=2 cpu=0 | "" | "" | such as 0.7
            max=2 cpu=1 requests=1 | "" | "" | one measure
            max=2 cpu=1 idle=5m | "" | "" | only a service with min 0
            max=2 cpu=1 maximum=3 | "" | "" | not known
            max=999999 cpu=1 | "" | "" | more than the limit
            min=0 max=2 cpu=1 | "" | "" | needs a route
            max=2 requests=5 | "" | "" | needs a route
            max=2 cpu=1 | "" | 'Mode': {'Global': {}}, | a global service or a job
            max=2 cpu=1 | "" | 'Mode': {'ReplicatedJob': {}}, | a global service or a job
            max=2 cpu=1 | 'Mounts': [{'Type': 'volume', 'Source': 'db', 'Target': '/d'}], | "" | one writer
            a.b=c | 'Labels': {'io.panal.scale.max': '2'}, | "" | deploy.labels
            min=0 max=1 io.panal.https=a.test:80 | "" | 'EndpointSpec': {'Ports': [{'TargetPort': 80}]}, | cannot wake
            """)
    void anInvalidScalingConfigurationIsRejected(String labels, String container, String more, String reason) {
        assertThat(cluster.tryCreate(spec(labels, "web:1", container, more)))
                .isInstanceOf(Response.Refused.class)
                .asString()
                .contains(reason);
    }

    @Test
    void aServiceScalesUpQuicklyAndDownSlowlyAndEachStepIsAnEvent() {
        create();
        reportLoad(46, 6);
        assertThat(cluster.runningTasks(web)).hasSize(3);
        reportLoad(5, 28);
        assertThat(replicaCount()).isEqualTo(3);
        reportLoad(5, 10);
        assertThat(cluster.runningTasks(web)).hasSize(1);
        reportLoad(0, 58);
        assertThat(replicaCount()).isEqualTo(1);
        reportLoad(0, 4);
        assertThat(cluster.view.tasksOf(web)).isEmpty();
        assertThat(problems()).isEmpty();
        assertThat(NeededImages.of(cluster.view)).contains(NeededImages.key("web:1"));
        reportLoad(1, 1);
        assertThat(cluster.runningTasks(web)).hasSize(1);

        List<String> reasons = new ArrayList<>();
        View view = View.EMPTY;
        for (Batch batch : cluster.log) {
            ClusterEvents.of(view, batch).stream()
                    .filter(event -> event.attributes().containsKey("replicas.new"))
                    .forEach(event -> reasons.add(event.attributes().get("reason")));
            view = view.after(batch);
        }
        assertThat(reasons)
                .doesNotContainNull()
                .containsSubsequence(
                        "46 open requests, 20 for each task: 3", "no request for 1m0s: 0", "a request waits: 1");
        assertThat(cluster.decisionLines())
                .map(line -> line.replaceFirst("service scaled service=web from=\\d+ to=\\d+ reason=", ""))
                .isEqualTo(reasons);
    }

    @Test
    void cpuUsageScalesAServiceWithoutARoute() {
        web = cluster.create(spec("min=2 max=9 cpu=0.7", "web:1", "", ""));
        assertThat(replicaCount()).isEqualTo(2);
        reportLoad(2100, 7);
        assertThat(replicaCount()).isEqualTo(3);
        reportLoad(0, 310);
        assertThat(replicaCount()).isEqualTo(2);
    }

    @Test
    void aLeaderChangeAndMissingLoadReportsCauseNoScaleDown() {
        create();
        reportLoad(100, 6);
        reportLoad(1, 25);
        cluster.changeLeader();
        reportLoad(1, 25);
        assertThat(replicaCount()).isEqualTo(5);
        reportLoad(0, 100, "node2");
        assertThat(replicaCount()).isEqualTo(5);
        reportLoad(0, 2);
        assertThat(replicaCount()).isZero();
    }

    @Test
    void aRunningUpdateScalesUpAndNotDown() {
        create();
        reportLoad(60, 6);
        cluster.update(
                web, spec(DEFAULT_LABELS, "web:2", "", "'UpdateConfig': {'Parallelism': 1, 'Delay': 300000000000},"));
        reportLoad(0, 100);
        assertThat(replicaCount()).isEqualTo(3);
        reportLoad(100, 6);
        assertThat(replicaCount()).isEqualTo(5);
    }

    @Test
    void aScalingStepDisturbsNeitherAnUpdateNorItsRollback() {
        create();
        long read = version();
        reportLoad(60, 6);
        assertThat(cluster.submit(new Command.UpdateService(web, read, defaultSpec("web:2"), false, "")))
                .asString()
                .contains("its count is 3 and not 1");
        reportLoad(100, 30);
        assertThat(cluster.submit(new Command.UpdateService(web, read, defaultSpec("web:3"), false, "")))
                .isInstanceOf(Response.OutOfSequence.class);
        assertThat(cluster.update(web, defaultSpec("web:2").withScaledCount(9)))
                .asString()
                .contains("5 and not 9");

        cluster.submit(new Command.UpdateService(web, version(), defaultSpec("web:2"), true, ""));

        assertThat(cluster.service(web).spec()).isEqualTo(defaultSpec("web:1").withScaledCount(5));
    }

    @ParameterizedTest
    @CsvSource({"60, 3", "0, 0"})
    void theStockClientLearnsThatZeroReplicasStopNeitherARunningNorASleepingService(int requests, int tasks) {
        create();
        reportLoad(requests, 70);
        var update =
                new Command.UpdateService(web, version(), defaultSpec("web:1").withScaledCount(0), false, "");

        Response response = cluster.submit(update.withDeployment(new Deployment("run", List.of(), List.of(), false)));

        assertThat(response).asString().contains("does not stop it: `docker service scale web=0`");
        assertThat(replicaCount()).isEqualTo(tasks);
    }

    @Test
    void aLoadBeyondTheMaximumIsAProblemWhileItLasts() {
        create();
        reportLoad(300, 15);
        assertThat(problems()).isEmpty();
        reportLoad(300, 12);
        assertThat(problems()).singleElement().asString().contains("its maximum of 10", "io.panal.scale.max=15 web");
        reportLoad(100, 27);
        assertThat(problems()).isEmpty();
    }

    @Test
    void anUnschedulableServiceIsAProblemAndIsNotScaledToZero() {
        cluster.nodes.keySet().forEach(node -> cluster.updateNode(node, Node.Availability.PAUSE));
        create();
        reportLoad(0, 100);
        assertThat(problems()).singleElement().asString().contains("is not placed");
    }

    @Test
    void aServiceScaledToZeroIsStillItsVolumesWriter() {
        String mount = "'Mounts': [{'Type': 'volume', 'Source': 'db', 'Target': '/d'}],";
        var by = new Deployment("", List.of(), List.of(), false);
        web = cluster.create(spec(ROUTE + "min=0 max=1 idle=5s", "web:1", mount, ""));
        reportLoad(0, 10);
        assertThat(replicaCount()).isZero();
        ServiceSpec other = Codec.JSON.bind(
                ((ObjectNode) Codec.JSON.tree(spec("a.b=c", "db:1", mount, ""))).put("Name", "other"),
                ServiceSpec.class);

        assertThat(cluster.submit(new Command.CreateService(new Id<>("other"), other, "").withDeployment(by)))
                .asString()
                .contains("has a writer, service web");
    }

    @ParameterizedTest
    @CsvSource({"web:2, web:2, COMPLETED", "bad, web:1, ROLLBACK_COMPLETED"})
    void anUpdateOfAServiceScaledToZeroIsTestedWithATask(String image, String kept, Service.UpdateState end) {
        create();
        reportLoad(0, 70);
        assertThat(replicaCount()).isZero();
        cluster.update(web, spec(DEFAULT_LABELS, image, "", "'UpdateConfig': {'FailureAction': 'rollback'},"));
        reportLoad(0, 100);
        assertThat(cluster.service(web).updateStatus().orElseThrow().state()).isEqualTo(end);
        assertThat(cluster.service(web).spec().taskTemplate())
                .isEqualTo(defaultSpec(kept).taskTemplate());
        assertThat(replicaCount()).isZero();
    }

    @Test
    void aServiceScalesUpFromZeroAlthoughALaterRunOfItsJobHasFailed() {
        Id<Service> job = cluster.create(migration("done:1"));
        String labels = DEFAULT_LABELS
                + " io.panal.depends-on={\\'job\\':{\\'condition\\':\\'service_completed_successfully\\'}}";
        web = cluster.create(spec(labels, "web:1", "", ""));
        reportLoad(0, 70);
        assertThat(cluster.view.tasksOf(web)).isEmpty();
        cluster.update(job, migration("bad:1"));
        reportLoad(0, 5);

        reportLoad(1, 3);
        assertThat(cluster.runningTasks(web)).hasSize(1);

        reportLoad(0, 70);
        cluster.update(web, spec(labels, "web:2", "", ""));
        reportLoad(1, 3);
        assertThat(cluster.runningTasks(web)).as("a new version still waits").isEmpty();
    }

    private static ServiceSpec migration(String image) {
        String json = """
                {"Name": "job", "Mode": {"ReplicatedJob": {}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "RestartPolicy": {"Condition": "none"}}}
                """.formatted(image);
        return Codec.JSON.read(json.getBytes(UTF_8), ServiceSpec.class);
    }
}
