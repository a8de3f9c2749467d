package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.Remedy;
import io.panal.api.request.ServiceRules;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Upward;
import io.panal.core.expansion.ExpansionBudget;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that faulty or hostile input from a single service, request or worker does not stop the leader.
class ContainmentTest {
    private static final Id<Node> WORKER = new Id<>("node2");

    private final FakeCluster cluster = FakeCluster.of(2);
    private final List<Quarantine.Fault> faults = new ArrayList<>();

    @BeforeEach
    void createConfigs() {
        createConfig("large", "x".repeat(500_000), "");
        createConfig("once", "{{config \"large\"}}", "golang");
        createConfig("often", "{{config \"large\"}}".repeat(600), "golang");
    }

    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }

    private void createConfig(String name, String text, String driver) {
        String data = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        String json = "{'Name': '%s', 'Data': '%s', 'Templating': {'Name': '%s'}}".formatted(name, data, driver);
        cluster.submit(new Command.CreateConfig(new Id<>(name), read(json, Config.ConfigSpec.class)));
    }

    private static ServiceSpec spec(String name, int replicas, String task) {
        return read(
                "{'Name': '%s', 'Mode': {'Replicated': {'Replicas': %d}}, 'TaskTemplate': {%s}}"
                        .formatted(name, replicas, task),
                ServiceSpec.class);
    }

    private static String containerSpecWithTemplate(String template) {
        String file = "{'ConfigID': '%1$s', 'ConfigName': '%1$s', 'File': {'Name': '%1$s'}}";
        return "'ContainerSpec': {'Image': 'web:1', 'Configs': [%s, %s]}"
                .formatted(file.formatted("large"), file.formatted(template));
    }

    private List<Problem> problems() {
        return Problems.of(new Observation(
                cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO, cluster.quarantined, Map.of()));
    }

    @Test
    void templatesHaveABudgetForATaskForTheReplicasAndForTheSwarm() {
        assertThat(cluster.tryCreate(spec("a", 1, containerSpecWithTemplate("often")))
                        .toString())
                .contains("more than 4 MiB");
        assertThat(cluster.tryCreate(spec("a", 100, containerSpecWithTemplate("once")))
                        .toString())
                .contains("more than 48 MiB");
        Id<Service> first = cluster.create(spec("a", 2, containerSpecWithTemplate("once")));

        assertThat(cluster.update(first, spec("a", 100, containerSpecWithTemplate("once"))))
                .isInstanceOf(Response.Refused.class);
        assertThat(ExpansionBudget.refusal(spec("a", 75, containerSpecWithTemplate("once")), cluster.view))
                .isEmpty();
        assertThat(ExpansionBudget.refusal(spec("b", 75, containerSpecWithTemplate("once")), cluster.view))
                .isPresent();
        assertThat(ExpansionBudget.excessOfStack(
                        spec("b", 13, containerSpecWithTemplate("once")), "shop", cluster.view))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"200,false", "210,true"})
    void plainFilesOfAStackCountForEachTask(int replicas, boolean isTooMuch) {
        createConfig("small", "x", "");

        assertThat(ExpansionBudget.excessOfStack(
                                spec("a", replicas, containerSpecWithTemplate("small")), "shop", cluster.view)
                        .isPresent())
                .isEqualTo(isTooMuch);
    }

    @Test
    void aHostNameAndAllVariablesTogetherHaveABudget() {
        String wide = "{{printf `%60000s` `x`}}";
        String many = String.join("','", Collections.nCopies(100, "A=" + wide));

        assertThat(Stream.of(
                                "'Hostname': '%s'".formatted(wide),
                                "'Env': ['%s']".formatted(many),
                                "'Env': ['A=%s']".formatted(wide))
                        .map(field -> ServiceRules.refusal(
                                        spec("a", 1, "'ContainerSpec': {'Image': 'web', %s}".formatted(field)))
                                .isPresent()))
                .containsExactly(true, true, false);
    }

    static List<String> taskSpecsThatMakeTheLeaderThrow() {
        return List.of(
                containerSpecWithTemplate("often"),
                "'ContainerSpec': {'Image': 'web:1'}, 'Placement': {'Constraints': ['nonsense']}");
    }

    /// Verifies that the leader quarantines a stored service that causes an exception, and keeps serving other
    /// services. The first case fails while the nodes' orders are computed, the second case in the scheduler.
    @ParameterizedTest
    @MethodSource("taskSpecsThatMakeTheLeaderThrow")
    void aStoredServiceThatMakesTheLeaderThrowIsQuarantinedAndCanBeRemoved(String task) {
        cluster.onContainedFault = faults::add;
        ServiceSpec spec = spec("bad", 2, task);
        Service bad = Service.create(new Id<>("bad"), spec, new Id<>("first"), cluster.now);
        var revision = new Revision(bad.revision(), Meta.UNSTAMPED, bad.id(), spec.taskTemplate(), List.of(), "");
        cluster.view = cluster.settle()
                .view
                .after(new Batch(cluster.now, List.of(new Change.Put(revision), new Change.Put(bad))));
        cluster.startNewTerm();
        cluster.changeLeader();

        Id<Service> good = cluster.create(FakeCluster.replicatedSpec("good", 3, "web:1"));
        cluster.advance(Duration.ofSeconds(150));

        assertThat(cluster.runningTasks(good)).hasSize(3);
        assertThat(problems()).extracting(Problem::cause).anyMatch(cause -> cause.contains("bad is set aside"));
        assertThat(faults)
                .extracting(Quarantine.Fault::subject)
                .containsOnly("service=bad")
                .hasSizeLessThan(6);

        assertThat(cluster.submit(new Command.RemoveService(bad.id()))).isInstanceOf(Response.Done.class);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.view.tasksOf(bad.id())).isEmpty();
        assertThat(cluster.quarantined).isEmpty();
    }

    @Test
    void aRequestThatMakesTheLeaderThrowDoesNotFailOtherRequestsOfItsTurn() {
        cluster.onContainedFault = faults::add;

        List<Response> responses = cluster.submitConcurrently(List.of(
                cluster.createServiceCommand(FakeCluster.replicatedSpec("a", 1, "web:1")),
                cluster.createServiceCommand(FakeCluster.replicatedSpec("b", 1, "web:1")),
                cluster.createServiceCommand(read("{'Name': 'without-a-task'}", ServiceSpec.class)),
                cluster.createServiceCommand(FakeCluster.replicatedSpec("c", 1, "web:1"))));

        assertThat(responses).extracting(Response.Done.class::isInstance).containsExactly(true, true, false, true);
        assertThat(cluster.view.services().all()).hasSize(3);
    }

    @Test
    void aLoadReportWithoutAServiceIdIsMalformed() {
        assertThatThrownBy(() -> read("{'OfLoad': {'Report': {'Requests': {'': 1}}}}", Upward.class))
                .isInstanceOf(Codec.Malformed.class);
    }

    /// Verifies that a node's message that causes an exception ends only that node's session. The first message
    /// fails on arrival, the second message during the leader's turn.
    @Test
    void anExceptionCausedByAMessageEndsOnlyTheSendersSession() {
        cluster.onContainedFault = faults::add;
        cluster.deliver(new ManagerEvent.LoadReported(WORKER, cluster.nodes.get(WORKER).session, null));
        cluster.deliver(new ManagerEvent.SessionOpened(WORKER, "next", null, "10.0.0.2"));

        assertThat(cluster.effects)
                .filteredOn(ManagerEffect.EndSession.class::isInstance)
                .extracting("node")
                .containsExactly(WORKER, WORKER);
        assertThat(cluster.tryCreate(FakeCluster.replicatedSpec("a", 1, "web:1")))
                .isInstanceOf(Response.Done.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run `echo marker` on a manager                                             | false
            unless a backup is copying its volume, run on that node: `docker unpause a; echo marker` | false
            set a limit: `docker service update --limit-pids 1 elsewhere`               | false
            unless a backup is copying its volume, run on that node: `docker unpause web.1.x` | true
            """)
    void aWorkersRemedyIsShownOnlyIfItIsPredefined(String remedy, boolean isShown) {
        Condition condition = Condition.warning(Condition.Kind.RUNTIME, "run `echo marker`", remedy);
        var report = new Membership.Report("host", Optional.empty(), Optional.empty(), "", "", List.of(condition));

        cluster.deliver(new ManagerEvent.MembershipReported(WORKER, cluster.nodes.get(WORKER).session, report));

        assertThat(problems().getFirst().cure()).isEqualTo(isShown ? remedy : Remedy.ASK_NODE.text());
        assertThat(problems().getFirst().cause()).contains("marker").doesNotContain("`");
    }

    @ParameterizedTest(name = "by {0} with {1} connections: {2} tasks")
    @CsvSource({"cpu,0,1", "requests,0,1", "requests,50,3"})
    void theLoadReportedByAWorkerWithoutATaskIsCappedByTheTasksConnections(String measure, int connections, int tasks) {
        Id<Service> web = cluster.create(read("""
                {'Name': 'web', 'Labels': {'io.panal.https': 'a.test:80', 'io.panal.scale.max': '9', 'io.panal.scale.%s': '20'},
                 'TaskTemplate': {'ContainerSpec': {'Image': 'web:1'}, 'Placement': {'Constraints': ['node.id==node1']}}}
                """.formatted(measure), ServiceSpec.class));
        for (int second = 0; second < 20; second++) {
            for (FakeNode node : cluster.nodes.values()) {
                Map<String, Integer> load = node.id.equals(WORKER) ? Map.of(web.value(), 1_000_000) : Map.of();
                var report = new LoadReport(
                        load, load, List.of(), Optional.of(Map.of(web.value(), connections)), Optional.empty());
                cluster.deliver(new ManagerEvent.LoadReported(node.id, node.session, report));
            }
            cluster.advance(Duration.ofSeconds(1));
        }

        assertThat(cluster.service(web).spec().replicas()).isEqualTo(tasks);
    }

    @Test
    void aWorkersReportedAddressDoesNotBlockOtherJoins() {
        cluster.deliver(
                new ManagerEvent.SessionOpened(WORKER, "next", cluster.nodes.get(WORKER).description, "fd00::2"));

        assertThat(cluster.submit(
                        new Command.AdmitNode(new Id<>("new"), Node.Role.WORKER, "192.168.0.9", Optional.empty())))
                .isInstanceOf(Response.Done.class);
    }
}
