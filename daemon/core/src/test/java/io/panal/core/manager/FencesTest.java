package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.agent.NodeLeases;
import io.panal.core.agent.VolumeReports;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.dispatcher.LivenessLedger;
import io.panal.core.manager.turn.Limits;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the leader's side of fencing: granting leases, and starting a fenced task's replacement only after the
/// task has stopped or the lease has expired.
class FencesTest {
    private static final String FENCED = "\"io.panal.fence\": \"true\"";

    private static final String NFS_MOUNT = """
            {"Type": "volume", "Source": "rows", "Target": "/rows", "VolumeOptions":
             {"DriverConfig": {"Options": {"type": "nfs", "device": ":/rows"}}}}""";

    private Duration uptime = Duration.ZERO;
    private final LivenessLedger liveness = new LivenessLedger(() -> uptime);
    private final FakeCluster cluster = FakeCluster.of(2, new Manager(Limits.DEFAULT, liveness));

    private static ServiceSpec spec(String labels, String constraint, String mounts) {
        String json = """
                {"Name": "db", "Labels": {%s}, "UpdateConfig": {"Order": "start-first"}, "TaskTemplate": {
                 "ContainerSpec": {"Image": "db", "Mounts": [%s]}, "Placement": {"Constraints": ["%s"]}}}
                """.formatted(labels, mounts, constraint);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private static ServiceSpec spec(String labels) {
        return spec(labels, "node.role==worker", "");
    }

    private Task startTask(String labels) {
        Id<Service> service = cluster.create(spec(labels));
        return advanceSeconds(3).runningTasks(service).getFirst();
    }

    private FakeCluster advanceSeconds(int seconds) {
        return cluster.advance(Duration.ofSeconds(seconds));
    }

    private FakeNode nodeOf(Task task) {
        return cluster.nodes.get(task.nodeId().orElseThrow());
    }

    private String problems() {
        return Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO))
                .toString();
    }

    @Test
    void theReplacementAndTheLostTaskBothReportTheFenceAsTheReason() {
        Task old = startTask(FENCED);
        nodeOf(old).isUp = false;
        assertThat(advanceSeconds(28).liveTasks(old.serviceId())).noneMatch(Task::isAssigned);
        assertThat(Fences.isCertainlyStopped(old, cluster.view)).isFalse();
        assertThat(problems()).contains("waits for the fence to end the previous task on host-node");
        assertThat(advanceSeconds(7).runningTasks(old.serviceId())).hasSize(1);
        assertThat(Fences.isCertainlyStopped(old, cluster.view)).isTrue();
        assertThat(problems()).contains("its fence has ended a task");
    }

    @Test
    void aStacksNewFenceShowsAQuorumWarningForAnHour() {
        startTask(FENCED + ", \"com.docker.stack.namespace\": \"till\"");
        assertThat(problems()).contains("without a quorum of managers, its tasks stop");
        advanceSeconds(3600);
        assertThat(problems()).doesNotContain("is fenced");
    }

    @Test
    void removingTheNodeTheServiceAndTheHistoryShortensNoLease() {
        cluster.keepNoTaskHistory();
        Task old = startTask(FENCED);
        nodeOf(old).isUp = false;
        cluster.submit(new Command.RemoveNode(nodeOf(old).id, true));
        cluster.submit(new Command.RemoveService(old.serviceId()));
        Id<Service> again = cluster.create(spec(FENCED));
        assertThat(advanceSeconds(28).runningTasks(again)).isEmpty();
        assertThat(advanceSeconds(7).runningTasks(again)).hasSize(1);
        assertThat(cluster.view.tasks().size()).isEqualTo(1);
    }

    @Test
    void theFenceLabelCanBeAddedAndRemovedWithoutARestart() {
        Task task = startTask("");
        cluster.update(task.serviceId(), spec(FENCED));
        assertThat(Fences.isFenced(task, advanceSeconds(3).view)).isTrue();
        cluster.update(task.serviceId(), spec(""));
        assertThat(Fences.isFenced(task, advanceSeconds(3).view)).isFalse();
        int entries = cluster.log.size();
        assertThat(advanceSeconds(60).runningTasks(task.serviceId()))
                .extracting(Task::id)
                .containsExactly(task.id());
        assertThat(cluster.log).hasSize(entries);
    }

    @Test
    void aFenceThatItsNodeHasNotConfirmedHoldsTheSlotUntilTheNodeIsRemoved() {
        Task old = startTask("");
        nodeOf(old).isUp = false;
        cluster.update(old.serviceId(), spec(FENCED));
        assertThat(advanceSeconds(90).runningTasks(old.serviceId())).isEmpty();
        assertThat(Fences.isFenced(old, cluster.view)).isFalse();
        assertThat(problems()).contains("has not confirmed the fence", "docker node rm");
        cluster.submit(new Command.RemoveNode(nodeOf(old).id, false));
        assertThat(advanceSeconds(3).runningTasks(old.serviceId())).hasSize(1);
    }

    @Test
    void anUpdateWaitsForATaskThatDoesNotStop() {
        Task old = startTask(FENCED);
        nodeOf(old).stopsTasks = false;
        cluster.update(
                old.serviceId(), spec(FENCED, "node.role!=manager", "{\"Type\": \"tmpfs\", \"Target\": \"/t\"}"));
        assertThat(advanceSeconds(200).runningTasks(old.serviceId())).isEmpty();
        nodeOf(old).stopsTasks = true;
        assertThat(advanceSeconds(3).runningTasks(old.serviceId())).hasSize(1);
    }

    @Test
    void theSuccessorOfAWriterOnAShareWaitsLongerThanADay() {
        Id<Service> service = cluster.create(spec("", "node.role==worker", NFS_MOUNT));
        Task old = advanceSeconds(3).runningTasks(service).getFirst();

        nodeOf(old).isUp = false;
        advanceSeconds(30);
        cluster.now = cluster.now.plus(Limits.DEFAULT.orphanedAfter());

        assertThat(advanceSeconds(60).liveTasks(service)).hasSize(1).noneMatch(Task::isAssigned);
        assertThat(problems()).contains("may still write to its share", "docker node rm");
    }

    @Test
    void aWriterOfThePreviousReleaseIsProtectedAfterTheUpgradeWithoutARestart() {
        Id<Node> last = new Id<>("node2");
        Node.Description current = cluster.nodes.get(last).description;
        cluster.reconnectWithDescription(
                last,
                new Node.Description(
                        current.hostname(),
                        current.platform(),
                        current.resources(),
                        new Node.Engine("0.4.0", Map.of(), List.of()),
                        current.tlsInfo(),
                        List.of()));
        Id<Service> service = cluster.create(
                spec("", "node.id!=node2", "{\"Type\": \"bind\", \"Source\": \"/nas/db\", \"Target\": \"/db\"}"));
        Task task = advanceSeconds(3).runningTasks(service).getFirst();
        var storage = new NodeStorage(Map.of(), List.of("/nas"), List.of());
        cluster.deliver(new ManagerEvent.VolumesReported(
                nodeOf(task).id,
                nodeOf(task).session,
                new VolumeReports(List.of(), Map.of(), Optional.empty(), List.of(), Optional.of(storage))));
        assertThat(advanceSeconds(5).view.nodesWithStorage()).isEmpty();

        cluster.reconnectWithDescription(last, current);

        assertThat(advanceSeconds(5).runningTasks(service))
                .singleElement()
                .matches(same -> same.id().equals(task.id()) && same.isHeld());
    }

    private List<ManagerEffect.Grant> renewOutsideTheTurn(Id<Node> node, LeaseRequest request, View committed) {
        liveness.onRequest(new ManagerEvent.LeasesRequested(node, "session", request), committed);
        uptime = uptime.plusSeconds(1);
        return liveness.renewOverdue(committed);
    }

    @Test
    void theTurnWaitsForAnInterimRenewalThatItHasNoEventFor() {
        Task task = startTask(FENCED);
        LeaseRequest request = nodeOf(task).leaseRequest().orElseThrow();
        nodeOf(task).isUp = false;

        assertThat(renewOutsideTheTurn(FakeCluster.MANAGER, request, cluster.view))
                .isEmpty();
        assertThat(renewOutsideTheTurn(nodeOf(task).id, request, cluster.view)).hasSize(1);

        uptime = uptime.plusSeconds(32);
        assertThat(Fences.isCertainlyStopped(task, advanceSeconds(60).view)).isFalse();
        uptime = uptime.plusSeconds(1);
        assertThat(Fences.isCertainlyStopped(task, advanceSeconds(2).view)).isTrue();
    }

    @Test
    void theLateGrantOfASlowTurnShortensNoLease() {
        var node = new NodeLeases();
        Id<Task> task = new Id<>("task");
        node.adopt(task, 1, Fences.LEASE);

        for (Duration sentAt : List.of(Duration.ofSeconds(74), Duration.ZERO)) {
            var leases = new LeaseGrant(sentAt, List.of(task), List.of(), List.of());
            node.onGrant(liveness.prepareToSend(new ManagerEffect.Grant("session", leases)));
        }

        assertThat(node.mayContinueStart(task, Duration.ofSeconds(75))).isTrue();
    }

    @Test
    void aLeaseThatAnUncommittedTurnEndsGetsNoInterimRenewal() {
        Task task = startTask(FENCED);
        LeaseRequest request = nodeOf(task).leaseRequest().orElseThrow();
        View beforeTheTurn = cluster.view;
        nodeOf(task).isUp = false;

        assertThat(Fences.isCertainlyStopped(task, advanceSeconds(35).view)).isTrue();

        assertThat(renewOutsideTheTurn(nodeOf(task).id, request, beforeTheTurn)).isEmpty();
    }

    @Test
    void noLeaseIsGrantedWithoutACommitOrToAnotherNode() {
        Task task = startTask(FENCED);
        LeaseRequest request = nodeOf(task).leaseRequest().orElseThrow();
        nodeOf(task).isUp = false;
        advanceSeconds(2).effects.clear();
        cluster.nextCommitOutcome = FakeCluster.CommitOutcome.LOST;
        for (FakeNode node : List.of(nodeOf(task), cluster.nodes.get(FakeCluster.MANAGER))) {
            cluster.deliver(new ManagerEvent.LeasesRequested(node.id, node.session, request));
            assertThat(advanceSeconds(2).effects).noneMatch(ManagerEffect.Grant.class::isInstance);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nfs   | rw   | ''    | node.role==worker | it waits for a lost node until you remove that
            nfs   | rw   | true  | node.role==worker | without a quorum of managers, its tasks stop
            nfs   | rw   | false | node.role==worker | ''
            nfs   | ro   | ''    | node.role==worker | ''
            nfs   | rw   | ''    | node.id == node1  | it is updated stop-first
            tmpfs | rw   | ''    | node.role==worker | ''
            none  | bind | ''    | node.role==worker | ''
            """)
    void aDeploymentWarnsOfTheCostOfAFence(
            String type, String options, String label, String constraint, String expected) {
        String mount = """
                {"Type": "volume", "Source": "rows", "Target": "/rows", "VolumeOptions":
                 {"DriverConfig": {"Options": {"type": "%s", "o": "%s", "device": "/rows"}}}}""".formatted(type, options);
        ServiceSpec spec = spec(label.isEmpty() ? "" : FENCED.replace("true", label), constraint, mount);
        assertThat(((Response.Done) cluster.tryCreate(spec)).warnings())
                .hasSize(expected.isEmpty() ? 0 : 1)
                .allMatch(warning -> warning.contains(expected));
    }
}
